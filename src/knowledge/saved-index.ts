import { readFile } from 'node:fs/promises';
import MiniSearch, { type AsPlainObject } from 'minisearch';
import type { KnowledgeConfig } from '../config/knowledge.js';
import type { KnowledgeDocument } from './document.js';
import { fingerprintFolder } from './folder-files.js';
import type { KnowledgeBase } from './knowledge.js';
import { createTermFilter, SEARCH_OPTIONS } from './search-terms.js';
import { writeUserFile } from './write-user-file.js';

/*
 * Each CLI command runs in a new process, so the search index is cached in a file. The file has one JSON value per
 * line: the `Source`, the `Header`, a summary of each document, and the list of documents that contain each term. A
 * search parses only the lines for terms that it could match and for documents that it shows.
 */

interface DocumentSummary extends Pick<KnowledgeDocument, 'name' | 'title' | 'at'> {
  readonly cause: string;
  readonly outcome: string;
}

export interface SearchAnswer {
  readonly folder: string;
  /** The best matches, best first. */
  readonly found: readonly DocumentSummary[];
  readonly complaints: readonly string[];
}

export interface SavedIndexOptions {
  readonly indexFile: string;
  /** A cache key that must change whenever `open` could return a different folder. */
  readonly settings: string;
  /** Opens the knowledge base. It is called only if the index must be rebuilt. */
  readonly open: () => Promise<{
    readonly folder: string;
    readonly config?: KnowledgeConfig;
    readonly knowledge: Pick<KnowledgeBase, 'read'>;
  }>;
}

interface Source {
  readonly version: number;
  readonly settings: string;
  readonly folder: string;
  readonly folders: readonly string[];
  readonly fingerprint: string;
}

interface Header {
  readonly terms: readonly string[];
  /** The length of each line after the header. */
  readonly lineBytes: readonly number[];
  readonly statistics: Omit<AsPlainObject, 'index'>;
}

/** Increase this when the file's layout, or the way in which documents are parsed or indexed, changes. */
const INDEX_VERSION = 4;
/** With fewer documents, rebuilding the index for every search is fast enough. */
const MIN_DOCUMENTS_TO_SAVE = 100;
const MAX_RESULTS = 20;
const FIRST_DOCUMENT_LINE = 2;

/** Searches the knowledge base through a saved index, which is rebuilt if any document has changed. */
export async function searchWithSavedIndex(searchText: string, options: SavedIndexOptions): Promise<SearchAnswer> {
  // Ignore any error in the saved index, because the index is only a cache and is rebuilt below.
  const saved = await searchSaved(searchText, options).catch(() => null);
  return saved ?? searchAndSave(searchText, options);
}

async function searchSaved(
  searchText: string,
  { indexFile, settings }: SavedIndexOptions,
): Promise<SearchAnswer | null> {
  const bytes = await readFile(indexFile);
  const headerStart = bytes.indexOf('\n') + 1;
  const starts = [0, headerStart, bytes.indexOf('\n', headerStart) + 1];
  const readLine = (line: number): unknown => JSON.parse(bytes.toString('utf8', starts[line], starts[line + 1]));
  const { folder, ...source } = readLine(0) as Source;
  if (source.version !== INDEX_VERSION || source.settings !== settings) return null;
  if (source.fingerprint !== (await fingerprintAll(source.folders))) return null;
  const { terms, statistics, lineBytes } = readLine(1) as Header;
  for (const length of lineBytes) starts.push((starts[starts.length - 1] ?? 0) + length);
  const firstTermLine = FIRST_DOCUMENT_LINE + statistics.documentCount;
  if (starts.at(-1) !== bytes.length) return null;
  const mayMatch = createTermFilter(searchText);
  const index: AsPlainObject['index'] = [];
  terms.forEach((term, at) => {
    if (mayMatch(term)) index.push([term, readLine(firstTermLine + at) as AsPlainObject['index'][number][1]]);
  });
  const results = MiniSearch.loadJS({ ...statistics, index }, SEARCH_OPTIONS).search(searchText);
  const found = results
    .slice(0, MAX_RESULTS)
    .map(({ id }) => readLine(FIRST_DOCUMENT_LINE + Number(id)) as DocumentSummary);
  return { folder, found, complaints: [] };
}

async function searchAndSave(
  searchText: string,
  { indexFile, settings, open }: SavedIndexOptions,
): Promise<SearchAnswer> {
  const { folder, config, knowledge } = await open();
  const folders = [folder, ...(config?.folders ?? [])];
  // Fingerprint the folder before indexing it, so that the next search detects any edit made during indexing and
  // rebuilds the index. A wiki has no fingerprint.
  const fingerprint = config?.confluence?.runbookSpaces?.length
    ? null
    : await fingerprintAll(folders).catch(() => null);
  const { documents, search, complaints } = await knowledge.read();
  const found = search
    .find(searchText)
    .slice(0, MAX_RESULTS)
    .map(({ document }) => summarize(document));
  if (fingerprint === null || documents.length < MIN_DOCUMENTS_TO_SAVE || complaints.length > 0)
    return { folder, found, complaints };
  const { index, ...statistics } = search.serialize();
  const source: Source = { version: INDEX_VERSION, settings, folder, folders, fingerprint };
  const lines = [...documents.map(summarize), ...index.map(([, postings]) => postings)].map(toLine);
  const lineBytes = lines.map((line) => Buffer.byteLength(line));
  const header: Header = { terms: index.map(([term]) => term), lineBytes, statistics };
  try {
    await writeUserFile(indexFile, toLine(source) + toLine(header) + lines.join(''));
  } catch (error) {
    return { folder, found, complaints: [`the search index could not be saved: ${(error as Error).message}`] };
  }
  return { folder, found, complaints };
}

const fingerprintAll = async (folders: readonly string[]): Promise<string> =>
  (await Promise.all(folders.map(fingerprintFolder))).join();

const toLine = (value: unknown): string => `${JSON.stringify(value)}\n`;

const summarize = ({ name, title, at, facts: { cause = [], outcome = [] } }: KnowledgeDocument): DocumentSummary => ({
  name,
  title,
  at,
  cause: cause.join(', '),
  outcome: outcome.join(', '),
});
