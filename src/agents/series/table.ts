import Papa from 'papaparse';
import { toOneLine } from '../../domain/text/plain-text.js';
import { type DayOrder, inferDayOrder, isAmbiguousDate, isDate, parseDate } from './dates.js';
import { type DecimalSeparator, extractDigits, inferDecimalSeparator, parseLocalizedNumber } from './numbers.js';
import type { Point, Series } from './series.js';

/** The series in a table, or a message that explains why the table cannot be read. */
export type ParseTableResult = { readonly series: readonly Series[] } | { readonly gap: string };

/** Header patterns that select the right column when there are several candidates. */
const AMOUNT_HEADER = /cost|amount|charge|spend|spent|price|kosten|betrag|value/i;
const NAME_HEADER = /service|product|project|category|resource|team|account|name|sku/i;

/**
 * Parses a table that has a date column, with any delimiter and any leading rows. Each numeric column becomes a series.
 * If dates repeat, the rows are instead grouped by a name column, such as the service, with one series per name.
 *
 * @returns `null` if the text is not such a table.
 */
export function parseSeriesTable(text: string): ParseTableResult | null {
  const { data } = Papa.parse<string[]>(text, { skipEmptyLines: 'greedy' });
  const rows = data.map((row) => row.map(normalizeCell));
  const dates = findDateColumn(rows);
  if (dates === null) return null;
  const body = rows.filter((row) => isDate(row[dates] ?? ''));
  const days = body.map((row) => row[dates] ?? '');
  const columns = splitColumns(rows, body).filter(({ at }) => at !== dates);
  const names = new Set(days).size < days.length ? findNameColumn(columns) : null;
  const amounts = names ? pickAmountColumn(columns) : listAmountColumns(columns);
  const order = inferDayOrder(days);
  const decimal = inferDecimalSeparator(
    amounts.flatMap(({ cells }) => cells.flatMap((cell) => extractDigits(cell) ?? [])),
  );
  const gap = describeAmbiguity({ days, order, amounts, decimal });
  if (order === null || decimal === null || gap !== null) return { gap: gap ?? 'the table cannot be parsed' };
  const times = days.map((day) => parseDate(day, order));
  const numbers = ({ cells }: Column) => cells.map((cell) => parseLocalizedNumber(extractDigits(cell) ?? '0', decimal));
  if (names) return { series: amounts.flatMap((amount) => groupSeriesByName(names.cells, times, numbers(amount))) };
  return { series: amounts.map((amount) => buildSeries(amount.head, times, numbers(amount))) };
}

/** Trims a cell and replaces common placeholders for a missing value with an empty string. */
const normalizeCell = (cell: string): string => (/^(?:-|n\/?a|nan|null|none)$/i.test(cell.trim()) ? '' : cell.trim());

/** Returns a message that tells the user what to reformat, or `null` if the table is unambiguous. */
function describeAmbiguity({
  days,
  order,
  amounts,
  decimal,
}: {
  readonly days: readonly string[];
  readonly order: DayOrder | null;
  readonly amounts: readonly Column[];
  readonly decimal: DecimalSeparator | null;
}): string | null {
  if (order === null)
    return `${days.find(isAmbiguousDate)} is ambiguous (day or month first): write dates as 2026-12-24`;
  if (amounts.length === 0)
    return 'cannot find the amount column: no column is numeric, or several are and none is named `cost`';
  for (const { head, cells } of amounts) {
    const strange = cells.find((cell) => cell !== '' && extractDigits(cell) === null);
    if (strange !== undefined) return `\`${toOneLine(strange, 40)}\` in the ${head} column is not a number`;
  }
  const open = amounts.flatMap(({ cells }) => cells).find((cell) => /[.,]/.test(cell));
  return decimal === null ? `${open} is ambiguous: write the number without a thousands separator` : null;
}

/** Finds the column in which more than half of the rows contain a date. */
function findDateColumn(rows: readonly (readonly string[])[]): number | null {
  const width = Math.max(0, ...rows.map(({ length }) => length));
  const counts = Array.from({ length: width }, (_, at) => rows.filter((row) => isDate(row[at] ?? '')).length);
  const maxCount = Math.max(0, ...counts);
  return width > 1 && maxCount > 1 && maxCount > rows.length / 2 ? counts.indexOf(maxCount) : null;
}

interface Column {
  readonly at: number;
  readonly head: string;
  readonly cells: readonly string[];
}

/**
 * Splits the table's data rows into columns. Of the rows above the data, the one with the most distinct cells is the
 * header, which rules out title and unit rows.
 */
function splitColumns(rows: readonly (readonly string[])[], body: readonly (readonly string[])[]): Column[] {
  const above = rows.slice(0, rows.indexOf(body[0] ?? []));
  const wordy = above.filter((row) => row.slice(1).every((cell) => extractDigits(cell) === null));
  const heads = wordy.sort((a, b) => new Set(b).size - new Set(a).size)[0] ?? [];
  const width = Math.max(...body.map(({ length }) => length));
  return Array.from({ length: width }, (_, at) => ({
    at,
    head: toOneLine(heads[at] || `column ${at + 1}`, 80),
    cells: body.map((row) => row[at] ?? ''),
  }));
}

/** Returns the columns in which most non-empty cells are numbers. */
const filterNumericColumns = (columns: readonly Column[]): readonly Column[] =>
  columns.filter(({ cells }) => {
    const filled = cells.filter((cell) => cell !== '');
    return filled.filter((cell) => extractDigits(cell) !== null).length > filled.length / 2;
  });

/** Returns all numeric columns. Columns with totals are dropped as redundant if there are other numeric columns. */
function listAmountColumns(columns: readonly Column[]): readonly Column[] {
  const numbers = filterNumericColumns(columns);
  const parts = numbers.filter(({ head }) => !/total|summe/i.test(head));
  return parts.length > 0 ? parts : numbers;
}

/** Returns the amount column for a table with a name column, or no column if the choice is ambiguous. */
function pickAmountColumn(columns: readonly Column[]): readonly Column[] {
  const numbers = filterNumericColumns(columns);
  const [called] = numbers.filter(({ head }) => AMOUNT_HEADER.test(head));
  return called ? [called] : numbers.length === 1 ? numbers : [];
}

function findNameColumn(columns: readonly Column[]): Column | null {
  const textColumns = columns.filter((column) => !filterNumericColumns([column]).includes(column));
  const named = textColumns.filter(({ head, cells }) => NAME_HEADER.test(head) && new Set(cells).size > 1);
  return named[0] ?? textColumns.find(({ cells }) => new Set(cells).size > 1) ?? null;
}

function groupSeriesByName(names: readonly string[], times: readonly number[], values: readonly number[]): Series[] {
  const rows = names.map((name, at) => ({
    name: name || 'unnamed',
    at: times[at] ?? 0,
    value: values[at] ?? 0,
  }));
  return [...new Set(rows.map(({ name }) => name))].map((name) => {
    const own = rows.filter((row) => row.name === name);
    return buildSeries(
      name,
      own.map(({ at }) => at),
      own.map(({ value }) => value),
    );
  });
}

function buildSeries(name: string, times: readonly number[], values: readonly number[]): Series {
  const points = times.map((at, index): Point => ({ at, value: values[index] ?? 0 }));
  return { name: toOneLine(name, 160), points: points.sort((a, b) => a.at - b.at), kind: 'sum' };
}
