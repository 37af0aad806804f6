import { parseDocument } from 'yaml';
import type { Instant } from '../domain/ids.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { findDateInPath, parseHumanDate } from './dates.js';
import { ATTACHMENT_EXTENSIONS, DOCUMENT_EXTENSIONS, HTML_EXTENSIONS } from './folder-files.js';
import { convertHtml, toCodeBlock } from './html.js';
import { findMetadataField, type MetadataField } from './metadata-fields.js';

export interface KnowledgeDocument {
  /** Path relative to the knowledge folder, with `/` separators. */
  readonly path: string;
  /** The path without its file extension. */
  readonly name: string;
  readonly title: string;
  /** The ID of the wiki page that the document was read or exported from. */
  readonly pageId?: string;
  readonly at: Instant | null;
  /** The metadata fields, as written. Fields that the document lacks are omitted. */
  readonly facts: Partial<Record<MetadataField, readonly string[]>>;
  /** The raw front matter. Empty if there is none. */
  readonly head: string;
  /** The Markdown after the front matter. */
  readonly body: string;
  readonly complaints: readonly string[];
}

/** The page ID that ends the name of an exported file: Notion's, then Confluence's. */
export const EXPORT_ID = /[ -][\da-f]{32}(?=\.\w+$|$)|_\d{5,}(?=\.html?$)/i;

const MAX_VALUE_LENGTH = 300;
/** Leading lines are searched for metadata such as `**Date:** 2024-05-03` or `| Host | kv-1 |`. */
const METADATA_SCAN_LINES = 40;

/** Never executes content. Text that cannot be parsed is still found by full-text search. */
export function parseKnowledgeDocument(path: string, text: string): KnowledgeDocument {
  const name = path.replace(DOCUMENT_EXTENSIONS, '');
  const { head, written, body, complaints } = extractParts(path, text);
  const facts = ATTACHMENT_EXTENSIONS.test(path) ? written : { ...extractMetadataFromText(body), ...written };
  const date = facts.date?.[0];
  const read = date === undefined ? null : parseHumanDate(date);
  const title =
    facts.title?.[0] ??
    findTitle(body) ??
    path.replace(EXPORT_ID, '').replace(DOCUMENT_EXTENSIONS, '').split('/').at(-1) ??
    name;
  const pageId = EXPORT_ID.exec(path)?.[0].slice(1) ?? /(?:^|\/)(\d{5,})\.html$/.exec(path)?.[1];
  return {
    path,
    name,
    ...(pageId && { pageId }),
    title: toOneLine(title, 160),
    at: typeof read === 'object' && read !== null ? read.at : findDateInPath(name),
    facts,
    head,
    body,
    complaints: [...complaints, ...getDateWarnings(date, read)],
  };
}

function getDateWarnings(date: string | undefined, read: ReturnType<typeof parseHumanDate>): string[] {
  if (date === undefined || (read !== null && read !== 'ambiguous')) return [];
  const why = read === 'ambiguous' ? 'is ambiguous (day or month first)' : 'is not in a recognized format';
  return [`the date \`${toOneLine(date, 40)}\` ${why}: write it as 2026-12-24`];
}

interface DocumentParts extends Pick<KnowledgeDocument, 'head' | 'body' | 'complaints'> {
  readonly written: KnowledgeDocument['facts'];
}

function extractParts(path: string, text: string): DocumentParts {
  if (ATTACHMENT_EXTENSIONS.test(path))
    return { head: '', written: { title: [path] }, body: toCodeBlock(text), complaints: [] };
  // Wikis and word processors write no-break spaces, which would hide a heading or corrupt a command.
  if (!HTML_EXTENSIONS.test(path)) return extractFrontMatter(text.replaceAll('\u00a0', ' '));
  const { markdown, complaints } = convertHtml(text);
  return { head: '', written: {}, body: markdown, complaints };
}

/** Front matter that is not a YAML mapping is scanned for metadata as plain text. */
function extractFrontMatter(text: string): DocumentParts {
  const match = /^\s*---[ \t]*\n([\s\S]*?)^(?:---|\.\.\.)[ \t]*(?:\n|$)/m.exec(text);
  if (!match || text.slice(0, match.index).trim() !== '') return { head: '', written: {}, body: text, complaints: [] };
  const [all, head = ''] = match;
  const body = text.slice(match.index + all.length);
  const parsed = parseDocument(head, { logLevel: 'silent', uniqueKeys: false });
  const [error] = parsed.errors;
  const values = error ? null : toPlainValue(parsed);
  if (values !== null && typeof values === 'object' && !Array.isArray(values))
    return { head, written: extractMetadata(values as Record<string, unknown>), body, complaints: [] };
  const why = toOneLine(error?.message ?? 'expected a YAML mapping', 120);
  return {
    head,
    written: extractMetadataFromText(head),
    body,
    complaints: [`the front matter cannot be parsed: ${why}`],
  };
}

function toPlainValue(parsed: ReturnType<typeof parseDocument>): unknown {
  try {
    return parsed.toJS({ maxAliasCount: 100 });
  } catch {
    return null;
  }
}

function extractMetadata(values: Record<string, unknown>): KnowledgeDocument['facts'] {
  const found = Object.entries(values).flatMap(([key, value]) => {
    const fact = findMetadataField(key);
    const texts = flattenToStrings(value);
    return fact && texts.length > 0 ? [[fact, texts] as const] : [];
  });
  return Object.fromEntries(found.reverse());
}

function flattenToStrings(value: unknown): string[] {
  if (value === null || value === undefined || value === '' || value === false) return [];
  if (Array.isArray(value)) return value.flatMap(flattenToStrings);
  if (typeof value === 'object')
    return Object.entries(value).flatMap(([key, one]) => flattenToStrings(one).map((t) => `${key}: ${t}`));
  return [toOneLine(String(value), MAX_VALUE_LENGTH)];
}

/** The text of a section that Medic left empty in a draft post-mortem. */
export const EMPTY_SECTION = '- Nothing.';

/** Reads leading lines such as `Root cause: ...`, and the first paragraph under a matching heading. */
function extractMetadataFromText(body: string): KnowledgeDocument['facts'] {
  const lines = body.split('\n');
  const written = lines.slice(0, METADATA_SCAN_LINES).flatMap((line) => {
    const match = /^[\s>|*_+-]*([^:：|*_]{2,30})[\s*_]*[:：|][\s*_|]*(.+?)[\s|*_]*$/u.exec(line);
    const fact = match?.[1] ? findMetadataField(match[1]) : null;
    return fact && match?.[2] && /[\p{L}\p{N}]/u.test(match[2])
      ? [[fact, [toOneLine(match[2], MAX_VALUE_LENGTH)]] as const]
      : [];
  });
  const below = lines.flatMap((line, at) => {
    const heading = /^#{1,6}\s+(.*?)\s*#*$/.exec(line)?.[1];
    const fact = heading ? findMetadataField(heading) : null;
    const paragraph = fact ? getParagraphAfter(lines, at + 1) : '';
    return fact && paragraph !== '' && paragraph !== EMPTY_SECTION
      ? [[fact, [toOneLine(paragraph, MAX_VALUE_LENGTH)]] as const]
      : [];
  });
  return Object.fromEntries([...below, ...written].reverse());
}

function getParagraphAfter(lines: readonly string[], from: number): string {
  const start = lines.findIndex((line, at) => at >= from && line.trim() !== '');
  if (start === -1 || /^#/.test(lines[start] ?? '')) return '';
  const end = lines.findIndex((line, at) => at > start && (line.trim() === '' || /^#/.test(line)));
  return lines.slice(start, end === -1 ? undefined : end).join(' ');
}

/** Title patterns, most likely first: `# Title`, an underlined title, then a lower-level heading. */
const HEADINGS = [
  /^#[ \t]+(.+?)[ \t]*#*$/m,
  /^(\S.*)\n=+[ \t]*$/m,
  /^#{2,3}[ \t]+(.+?)[ \t]*#*$/m,
  /^(\S.*)\n-{3,}[ \t]*$/m,
];

function findTitle(body: string): string | undefined {
  const prose = body.replace(/^(```|~~~).*?^\1/gms, '');
  return HEADINGS.map((heading) => heading.exec(prose)?.[1]).find((title) => title !== undefined);
}

export const getMetadataText = ({ facts }: KnowledgeDocument, name: MetadataField): string =>
  (facts[name] ?? []).join(', ');
