import Papa from 'papaparse';
import { toOneLine } from '../../domain/text/plain-text.js';
import { isDate, isNumericDate } from './dates.js';
import { splitNumber } from './numbers.js';
import { max } from './series.js';

/** A CSV or TSV file that has at least one column of dates. */
export interface Table {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  readonly delimiter: string;
  /** Signs that the file is truncated or damaged. */
  readonly gaps: readonly string[];
}

export type Row = readonly string[];

export interface Column {
  readonly index: number;
  readonly head: string;
  /** What most of the column's cells contain. */
  readonly type: 'date' | 'number' | 'text' | 'empty';
}

const DELIMITERS = ['\t', ';', ',', '|'];
/** Number of leading rows in which the header is expected. */
const HEAD_ROWS = 60;
const HEAD_CHARS = 256 * 1024;
/** Number of non-empty cells that decide a column's type. */
const TYPE_SAMPLE_SIZE = 200;
const DATE_HEAD = /date|day|time|month|period|datum|zeit|monat|^(?:tag|ts)$/i;
const MISSING_VALUE = /^(?:[-–—]|#?n\/?a|nan|null|none|undefined|no data)$/i;

/** Parses CSV or TSV, skipping rows above the header. Returns `null` if there is no date column. */
export function parseTable(text: string): Table | null {
  const delimiter = detectDelimiter(text.slice(0, HEAD_CHARS));
  if (delimiter === null) return null;
  const { rows: written, errors } = splitRows(text, delimiter);
  const all = transposeIfDatesRunAcross(written);
  const headIndex = findHeader(all);
  const heads = all[headIndex] ?? [];
  const rows = all.slice(headIndex + 1);
  const width = heads.length || max(rows.slice(0, HEAD_ROWS).map(({ length }) => length));
  const columns = Array.from({ length: width }, (_, index) => {
    const head = toOneLine(heads[index] || `column ${index + 1}`, 160);
    return { index, head, type: detectType(rows, index, heads[index] ?? 'time') };
  });
  if (!columns.some(({ type }) => type === 'date')) return null;
  const overfull = rows.find((row) => row.slice(width).some((cell) => cell !== ''));
  const gaps = [
    ...(errors.length > 0 ? ['a quoted cell is not closed properly, so the file is truncated or damaged'] : []),
    ...(overfull ? [`the row ${quoteRow(overfull)} has more cells than the header`] : []),
    ...(!/[\n"]\s*$/.test(text.slice(-80)) && isLastRowCut(rows) ? ['the file is truncated within its last row'] : []),
  ];
  return { columns, rows, delimiter, gaps };
}

/** Returns a row's cell in a column. A missing value, such as `n/a`, is returned as an empty string. */
export function getCell(row: Row, { index }: Pick<Column, 'index'>): string {
  const cell = row[index] ?? '';
  return MISSING_VALUE.test(cell) ? '' : cell;
}

export const quoteRow = (row: Row): string => `\`${toOneLine(row.join(', '), 60)}\``;

function splitRows(text: string, delimiter: string, preview = 0) {
  // Excel reads a first line such as `sep=;` as the delimiter.
  const body = text.replace(/^"?sep=.*\n/, '');
  const { data, errors } = Papa.parse<string[]>(body, {
    delimiter,
    preview,
    skipEmptyLines: 'greedy',
    transform: (cell) => cell.trim(),
  });
  return { rows: data, errors };
}

/** Chooses the delimiter that produces the most rows with a date cell and at least one other cell. */
function detectDelimiter(start: string): string | null {
  const scores = DELIMITERS.map((delimiter) => {
    const dated = splitRows(start, delimiter, HEAD_ROWS).rows.filter((row) => row.length > 1 && row.some(isDate));
    return dated.length + (dated.some((row) => row.some(isNumber) || row.filter(isDate).length > 2) ? 0.5 : 0);
  });
  return max(scores) >= 1.5 ? (DELIMITERS[scores.indexOf(max(scores))] ?? null) : null;
}

const isNumber = (cell: string): boolean => splitNumber(cell) !== null;
const isWrittenDate = (cell: string): boolean => !isNumericDate(cell) && isDate(cell);

/** Transposes a table that has a column for each date, such as a pivot table, so that it has a row for each date. */
function transposeIfDatesRunAcross(rows: readonly Row[]): readonly Row[] {
  const start = rows
    .slice(0, HEAD_ROWS)
    .findIndex((row) => row.filter(isWrittenDate).length > Math.max(2, row.length / 2));
  const [dates, next] = [rows[start], rows[start + 1]];
  if (!dates || !next || next.some(isWrittenDate) || rows[start - 1]?.length === dates.length) return rows;
  const below = rows.slice(start);
  return dates.map((_, index) => below.map((row) => row[index] ?? ''));
}

/** Picks the row with the most distinct cells, which rules out titles and units. Returns -1 if none fits. */
function findHeader(rows: readonly Row[]): number {
  const isData = (row: Row) =>
    row.some((cell, at) => isDate(cell) && row.some((other, index) => index !== at && isNumber(other)));
  const top = rows.slice(0, HEAD_ROWS);
  const above = top.slice(0, top.findIndex(isData));
  const scores = above.map((row) => {
    const cells = row.filter((cell) => cell !== '');
    if (cells.length < 2 && row[0] !== '') return 0;
    if (cells.some(isDate) || (/total|summe/i.test(row[0] ?? '') && cells.some(isNumber))) return 0;
    return new Set(cells).size + (cells.some((cell) => DATE_HEAD.test(cell)) ? 0.5 : 0);
  });
  return max(scores) > 0 ? scores.lastIndexOf(max(scores)) : -1;
}

function detectType(rows: readonly Row[], index: number, head: string): Column['type'] {
  const cells: string[] = [];
  for (const row of rows) {
    const cell = getCell(row, { index });
    if (cell !== '' && cells.push(cell) === TYPE_SAMPLE_SIZE) break;
  }
  if (cells.length === 0) return 'empty';
  const mostAre = (test: (cell: string) => boolean) => cells.filter(test).length > cells.length / 2;
  if (mostAre(index === 0 || DATE_HEAD.test(head) ? isDate : isWrittenDate)) return 'date';
  return mostAre(isNumber) ? 'number' : 'text';
}

/**
 * Checks whether the last row looks truncated. Returns true if the row has fewer cells than the other rows, or if its
 * last cell lacks an ending that all the other rows share, such as two decimal places.
 */
function isLastRowCut(rows: readonly Row[]): boolean {
  const [last, earlier] = [rows.at(-1) ?? [], rows.slice(-HEAD_ROWS, -1)];
  if (earlier.length < 2 || (last.length === 1 && !/^\d/.test(last[0] ?? ''))) return false;
  if (earlier.every(({ length }) => length > last.length)) return true;
  const getEnding = (row: Row) => /^$|[.,]\d*\D*$|\D*$/.exec(row.at(-1) ?? '')?.[0].replaceAll(/\d/g, '0') ?? '';
  const [usual = '', ...others] = new Set(earlier.map(getEnding));
  if (last.at(-1) === '') return earlier.every((row) => row.at(-1) !== '');
  return others.length === 0 && usual !== getEnding(last) && usual.startsWith(getEnding(last));
}
