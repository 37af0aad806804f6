import { readFile } from 'node:fs/promises';
import MiniSearch, { type AsPlainObject } from 'minisearch';
import { getMetadataText, type KnowledgeDocument } from './document.js';
import { fingerprintFolder } from './folder.js';
import { readForgotten } from './forgotten.js';
import type { KnowledgeBase } from './knowledge.js';
import { createTermFilter, SEARCH_OPTIONS } from './search.js';
import { writeUserFile } from './write-user-file.js';

/*
 * A command runs in a new process, so it keeps the search index in a file. The first line is the folder's fingerprint,
 * the second is the `Header`, and each further line holds the postings of one term. A search parses only the lines of
 * the terms that it could match.
 */

/** What a list of search results shows about a document. */
export interface DocumentSummary extends Pick<KnowledgeDocument, 'name' | 'title' | 'at'> {
  readonly cause: string;
  readonly outcome: string;
}

export interface SearchAnswer {
  /** The matching documents, best first. */
  readonly found: readonly DocumentSummary[];
  /** Problems, such as files that were not read. */
  readonly complaints: readonly string[];
}

interface Header {
  readonly documents: readonly DocumentSummary[];
  readonly terms: readonly string[];
  readonly statistics: Omit<AsPlainObject, 'index'>;
}

/** Increase this when the file's layout, or the way in which documents are parsed or indexed, changes. */
const INDEX_VERSION = 1;
/** A smaller folder is indexed quickly enough on every search. */
const MIN_DOCUMENTS_TO_SAVE = 100;
const NEWLINE = 0x0a;

/** Searches a knowledge folder through the index in `indexFile`, which is rebuilt if any file in the folder has changed. */
export async function searchWithSavedIndex(
  searchText: string,
  {
    folder,
    knowledge,
    indexFile,
  }: { readonly folder: string; readonly knowledge: KnowledgeBase; readonly indexFile: string },
): Promise<SearchAnswer> {
  const [files, forgotten] = await Promise.all([fingerprintFolder(folder), readForgotten(folder)]);
  const fingerprint = JSON.stringify([INDEX_VERSION, files, forgotten.map(({ name }) => name)]);
  // The file is only a cache, so it is rebuilt whatever is wrong with it.
  const saved = await readFile(indexFile)
    .then((bytes) => searchSaved(bytes, fingerprint, searchText))
    .catch(() => null);
  if (saved) return saved;
  const { documents, search, complaints } = await knowledge.read();
  const found = search.find(searchText).map(({ document }) => summarize(document));
  if (documents.length < MIN_DOCUMENTS_TO_SAVE || complaints.length > 0) return { found, complaints };
  const { index, ...statistics } = search.serialize();
  const header: Header = { documents: documents.map(summarize), terms: index.map(([term]) => term), statistics };
  const lines = [fingerprint, JSON.stringify(header), ...index.map(([, postings]) => JSON.stringify(postings)), ''];
  const failure = await writeUserFile(indexFile, lines.join('\n')).then(
    () => [],
    (error: Error) => [`the search index could not be saved: ${error.message}`],
  );
  return { found, complaints: failure };
}

const summarize = (document: KnowledgeDocument): DocumentSummary => ({
  name: document.name,
  title: document.title,
  at: document.at,
  cause: getMetadataText(document, 'cause'),
  outcome: getMetadataText(document, 'outcome'),
});

function searchSaved(bytes: Buffer, fingerprint: string, searchText: string): SearchAnswer | null {
  const starts = [0];
  for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, end + 1)) starts.push(end + 1);
  const readLine = (line: number) => bytes.toString('utf8', starts[line], starts[line + 1]).trimEnd();
  if (readLine(0) !== fingerprint) return null;
  const { documents, terms, statistics } = JSON.parse(readLine(1)) as Header;
  if (starts.length !== terms.length + 3) return null;
  const mayMatch = createTermFilter(searchText);
  const index: AsPlainObject['index'] = [];
  for (const [at, term] of terms.entries()) if (mayMatch(term)) index.push([term, JSON.parse(readLine(at + 2))]);
  const results = MiniSearch.loadJS({ ...statistics, index }, SEARCH_OPTIONS).search(searchText);
  return { found: results.flatMap(({ id }) => documents[id as number] ?? []), complaints: [] };
}
