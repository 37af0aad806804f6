import { unescape as decodePercents } from 'node:querystring';
import { EXPORT_ID, type KnowledgeDocument } from './document.js';
import { DOCUMENT_EXTENSIONS, HTML_EXTENSIONS } from './folder-files.js';
import { normalizeName } from './metadata-fields.js';
import { splitSections } from './sections.js';

export interface FoundRunbook {
  readonly document: KnowledgeDocument;
  /** The title of the section that the reference's fragment names, if the document has it. */
  readonly section?: string;
}

const MAX_REFERENCE_LENGTH = 2048;
/** These pages are named after their folder. */
const INDEX_PAGES = ['readme', 'index', 'skill'];

/**
 * Finds the document that a URL, path, title or alert name refers to. A URL is only compared, never fetched.
 *
 * @returns `null` if no document fits, or if several fit equally well.
 */
export function findRunbook(documents: readonly KnowledgeDocument[], reference: string): FoundRunbook | null {
  if (reference.length > MAX_REFERENCE_LENGTH) return null;
  const { path, pageId, fragment } = parseReference(reference.trim());
  const wanted = toSegments(path);
  const titles = [wanted[0], normalizeName(reference)].filter(Boolean);
  const runbooks = documents.filter(({ facts }) => !facts.ticket);
  const candidates =
    [
      runbooks.filter((one) => one.path === path || one.name === path),
      runbooks.filter((one) => pageId !== undefined && one.pageId === pageId),
      findByPath(runbooks, wanted),
      runbooks.filter((one) => titles.includes(getKeys(one).title)),
      // The top index page has no folder to be named after, so only its sections identify it.
      runbooks.filter((one) => wanted.length > 0 && getKeys(one).segments.length === 0 && findSection(one, fragment)),
    ].find((found) => found.length > 0) ?? [];
  // A page that was built or published from a Markdown file is no rival to that file.
  const isRendered = (one: KnowledgeDocument) => one.pageId !== undefined || HTML_EXTENSIONS.test(one.path);
  const written = new Set(candidates.filter((one) => !isRendered(one)).map(({ title }) => title));
  const [document, rival] = candidates.filter((one) => !isRendered(one) || !written.has(one.title));
  if (!document || rival) return null;
  const section = findSection(document, fragment);
  return { document, ...(section && { section }) };
}

function parseReference(reference: string) {
  // Single-page sites put the path after `#/`.
  const [address = '', fragment] = reference.replace(/#!?\//, '/').split('#');
  const [location = '', search] = address.replace(/^\w+:\/\/[^/?]*/, '').split('?');
  const query = new URLSearchParams(search);
  const shortCode = query.get('urlIdentifier') ?? /\/x\/([\w-]{1,11})\/?$/.exec(location)?.[1];
  const path = query.get('title') ?? query.get('pagePath') ?? query.get('path') ?? decodePercents(location);
  return {
    path,
    pageId:
      query.get('pageId') ??
      /\/pages\/(\d+)(?:\/|$)/.exec(path)?.[1] ??
      /[\da-f]{32}$/.exec(path)?.[0] ??
      (shortCode && decodeShortLink(shortCode)),
    fragment: decodePercents(fragment ?? query.get('id') ?? ''),
  };
}

/** Confluence writes the page ID in little-endian base64 without trailing zeros. Unlike in base64url, `-` stands for `/`. */
function decodeShortLink(code: string): string {
  const bytes = Buffer.alloc(8);
  bytes.write(code.replaceAll('-', '/').replaceAll('_', '+').padEnd(12, 'A'), 'base64');
  return String(bytes.readBigUInt64LE());
}

/** Returns the parts of a path from last to first, without case, punctuation or extension. */
function toSegments(path: string): string[] {
  const parts = path.split(/[/\\]/).map((part) => part.replace(EXPORT_ID, '').replace(DOCUMENT_EXTENSIONS, ''));
  const segments = parts.map(normalizeName).filter(Boolean).reverse();
  return INDEX_PAGES.includes(segments[0] ?? '') ? segments.slice(1) : segments;
}

const KEYS = new WeakMap<KnowledgeDocument, { readonly segments: readonly string[]; readonly title: string }>();

function getKeys(document: KnowledgeDocument) {
  const keys = KEYS.get(document) ?? { segments: toSegments(document.path), title: normalizeName(document.title) };
  KEYS.set(document, keys);
  return keys;
}

/** Returns the documents whose paths share the longest ending with `wanted`. A path that matches whole wins a tie. */
function findByPath(documents: readonly KnowledgeDocument[], wanted: readonly string[]): KnowledgeDocument[] {
  const named = documents.filter((one) => wanted.length > 0 && getKeys(one).segments[0] === wanted[0]);
  const scores = named.map((one) => {
    const { segments } = getKeys(one);
    const shared = segments.findIndex((segment, at) => segment !== wanted[at]);
    return shared === -1 ? segments.length + 0.5 : shared;
  });
  const best = Math.max(...scores);
  return named.filter((_, at) => scores[at] === best);
}

/** GitHub, Bitbucket and Confluence each put a prefix of their own before the heading. */
function findSection({ body, title: page }: KnowledgeDocument, fragment: string): string | undefined {
  const wanted = normalizeName(fragment.replace(/^(user-content|markdown-header)-/, ''));
  if (wanted === '') return undefined;
  return splitSections(body).find(
    ({ title, text }) => [title, page + title].map(normalizeName).includes(wanted) || text.includes(`{#${fragment}}`),
  )?.title;
}
