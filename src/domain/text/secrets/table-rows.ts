/* Splits the tables in a text into cells. The text may be cut off, and may hold anything between its tables. */
import type { Span } from './values.js';

export type Row = readonly Span[];

export interface Table {
  readonly rows: readonly Row[];
  /** True if borders, rules or tags show that this is a table. Otherwise its lines only have a separator in common. */
  readonly isDrawn: boolean;
}

interface Line {
  readonly start: number;
  readonly text: string;
}

export function listTables(text: string): readonly Table[] {
  const lines = Array.from(text.matchAll(/^.*$/gm), ({ 0: line, index }) => ({ start: index, text: line })).filter(
    ({ start }) => !(text[start] === '\n' && text[start - 1] === '\r'),
  );
  return [listPipeTables(lines), listPlainTables(lines), listHtmlTables(text)].flat();
}

const isRule = (line: Line | undefined): boolean =>
  line !== undefined &&
  /^(?:-\[ RECORD \d+ \])?[\s|+:=>\u2500-\u257f-]*$/.test(line.text) &&
  /--|:-|\|-|[=─━═]/.test(line.text);

/** A match of `separator` that starts with a quote is a quoted cell, in which separators do not count. */
function split({ start, text }: Line, separator: RegExp): Span[] {
  const cells: Span[] = [];
  let from = 0;
  for (const { 0: found, index } of text.matchAll(separator)) {
    if (found.startsWith('"')) continue;
    cells.push([start + from, start + index]);
    from = index + found.length;
  }
  return [...cells, [start + from, start + text.length]];
}

const PIPE = /(?<!\\)[|│┃║]/g;
const PADDED_PIPE = /(?<!\S)\||(?<!\\)\|(?!\S)|[│┃║]/g;
/** Confluence and Jira double the pipes around a heading. */
const WIKI_PIPE = /\|\|?/g;
/** Allows for a quotation, a comment, a diff and the line numbers of `grep -n`. */
const LEFT_BORDER = /^(?:\d{1,9}[:-])?[\s>#+-]{0,40}[|│┃║]/;

function splitAtPipes(line: Line, width: number | undefined): Row {
  const [first, last] = [LEFT_BORDER.test(line.text) ? 1 : 0, /[|│┃║]$/.test(line.text.trimEnd()) ? -1 : undefined];
  if (line.text.trimStart().startsWith('||') && line.text.includes('||', 2))
    return split(line, WIKI_PIPE).slice(first, last);
  const [padded, all] = [split(line, PADDED_PIPE), split(line, PIPE)];
  if (width === undefined) return all.slice(first, last);
  // A pipe without a space beside it may be part of a value. In psql, an empty first cell looks like a border.
  const readings = [all.slice(first, last), padded.slice(first, last), all];
  return readings.find(({ length }) => length === width) ?? all.slice(first, last);
}

/** Reads Markdown, wiki markup, and the output of clients such as psql and mysql. */
function listPipeTables(lines: readonly Line[]): Table[] {
  const tables: Table[] = [];
  let rows: Row[] = [];
  for (const [at, line] of lines.entries()) {
    if (isRule(line)) {
      if (isRule(lines[at - 1]) && !line.text.includes('|')) rows = [];
    } else if (line.text.search(PIPE) < 0) {
      // AsciiDoc marks its headings with an empty line after them.
      if (line.text !== '' || lines[at - 2]?.text !== '|===') rows = [];
    } else {
      // A table can follow the command that printed it, which may have a pipe too.
      if (tables.at(-1)?.isDrawn === false && (LEFT_BORDER.test(line.text) || isRule(lines[at + 1]))) rows = [];
      if (rows.length === 0)
        tables.push({ rows, isDrawn: LEFT_BORDER.test(line.text) || isRule(lines[at - 1]) || isRule(lines[at + 1]) });
      rows.push(splitAtPipes(line, rows[0]?.length));
    }
  }
  return tables;
}

const MAX_HEADER_LENGTH = 4_096;
const SEPARATED_HEADER = /^\ufeff?"?[A-Za-z_][\w .()-]*"?([,;\t])(?:"?[A-Za-z_][\w .()-]*"?(?:\1|$))+(?<![,;])$/;
const SPACED_HEADER = /^ *[A-Z][\w-]*(?: [\w-]+)?(?: {2,}[A-Z][\w-]*(?: [\w-]+)?)+ *$/;

/** Returns how to split the lines of the table that starts with `header`, if one does. */
function chooseSplitter(header: Line, next: Line | undefined): ((line: Line) => Row) | null {
  if (!next || header.text.length > MAX_HEADER_LENGTH || next.text === '') return null;
  const separator = SEPARATED_HEADER.exec(header.text)?.[1];
  if (separator) {
    const pattern = new RegExp(`(?<![^${separator}])"(?:[^"]|""){0,4096}"|${separator}`, 'g');
    return (line) => split(line, pattern);
  }
  if (/^ {0,40}[-=]{2}[-= ]{2,4096}$/.test(next.text)) {
    const starts = Array.from(next.text.matchAll(/[-=]+/g), ({ index }) => index);
    return ({ start, text }) =>
      starts
        .slice(0, text.length)
        .filter((from) => from < text.length)
        .map((from, at) => [start + from, start + Math.min(text.length, starts[at + 1] ?? text.length)]);
  }
  return SPACED_HEADER.test(header.text) ? (line) => split(line, /(?<=\S) {2,}(?=\S)/g) : null;
}

/** Reads CSV, tab-separated values, and columns that are aligned with spaces. */
function listPlainTables(lines: readonly Line[]): Table[] {
  const tables: Table[] = [];
  let open: { readonly rows: Row[]; readonly splitLine: (line: Line) => Row; readonly isDrawn: boolean } | null = null;
  for (const [at, line] of lines.entries()) {
    if (isRule(line)) continue;
    const isEnd = /^\s*(?:$|\(?\d+ rows?\b|```)/.test(line.text);
    const cells: Row = open && !isEnd ? open.splitLine(line) : [];
    if (open && cells.length > (open.isDrawn ? 0 : 1)) open.rows.push(cells);
    else {
      const splitLine = isEnd ? null : chooseSplitter(line, lines[at + 1]);
      open = splitLine && { rows: [splitLine(line)], splitLine, isDrawn: isRule(lines[at + 1]) };
      if (open) tables.push(open);
    }
  }
  return tables;
}

const TABLE_TAG = /<(\/?)(table|tr|t[dh])(\s[^<>]{0,1000})?>/gi;

/** A cell ends at the next tag of a table, because HTML allows its closing tag to be left out. */
function listHtmlTables(text: string): Table[] {
  const tables: Span[][][] = [[[]]];
  const tags = Array.from(text.matchAll(TABLE_TAG));
  for (const [at, { 0: tag, 1: slash, 2: name = '', 3: attributes = '', index }] of tags.entries()) {
    if (slash) continue;
    const end = tags[at + 1]?.index ?? text.length;
    const covered = Array.from(
      { length: Number(/colspan=\W{0,2}(\d)/i.exec(attributes)?.[1] ?? 1) - 1 },
      (): Span => [end, end],
    );
    if (/table/i.test(name)) tables.push([[]]);
    else if (/tr/i.test(name)) tables.at(-1)?.push([]);
    else
      tables
        .at(-1)
        ?.at(-1)
        ?.push([index + tag.length, end], ...covered);
  }
  return tables.map((rows) => ({ rows: rows.filter((row) => row.length > 0), isDrawn: true }));
}
