import { toOneLine } from '../../domain/text/plain-text.js';
import { sum } from '../series/series.js';
import { type Column, getCell, quoteRow, type Row, type Table } from '../series/table.js';
import type { DatedRows, NumberColumn } from '../series/table-values.js';
import { isProperPrefix } from '../truncation.js';
import type { BillColumns } from './bill-columns.js';

export const TOTAL_NAME =
  /^(?:(?:grand |sub|daily )?total[set]?|totaal|sum|summe|somme|gesamt(?:summe|kosten|betrag)?|all services)(?: costs?)?\W*$/i;

/** Looks for signs that some of a bill's costs are missing or were not read. */
export const checkBill = (
  table: Table,
  columns: BillColumns,
  dated: DatedRows,
  amounts: readonly NumberColumn[],
): string[] => [
  ...checkTotals(columns, dated, amounts),
  ...findEmptyCost(columns, dated.rows),
  ...listUnreadColumns(table, columns),
  ...findMissingEnd(columns, dated),
  ...findDoubtfulColumns(columns, dated.rows, amounts),
];

/**
 * Detects a bill whose last rows may have been cut off. For example, the last day lists only the first few of the
 * services that the two previous days listed. In a bill that is sorted by service, the sign is that the last service
 * lacks the final days.
 */
function findMissingEnd({ date, service }: BillColumns, { rows, times }: DatedRows): string[] {
  const isOldestFirst = (times[0]?.local ?? 0) < (times.at(-1)?.local ?? 0);
  if (!service || !isOldestFirst) return [];
  const sortOrders = [
    [date, service],
    [service, date],
  ] as const;
  return sortOrders.flatMap(([outer, inner]) => {
    const blocks = listLastBlocks(rows, outer, 3).map((block) => block.map((row) => getCell(row, inner)));
    const [last = [], ...before] = blocks;
    if (before.length < 2 || !before.every((block) => isProperPrefix(last, block))) return [];
    const [name, next] = [getCell(rows.at(-1) ?? [], outer), before[0]?.[last.length] ?? ''];
    return `the file may be truncated: its rows for \`${toOneLine(name, 80)}\` end before \`${toOneLine(next, 80)}\``;
  });
}

/** Returns the last `count` blocks of consecutive rows that share a value in `column`, last block first. */
function listLastBlocks(rows: readonly Row[], column: Column, count: number): (readonly Row[])[] {
  const blocks: (readonly Row[])[] = [];
  for (let end = rows.length; end > 0 && blocks.length < count; ) {
    const value = getCell(rows[end - 1] ?? [], column);
    const start = rows.findLastIndex((row, at) => at < end && getCell(row, column) !== value) + 1;
    blocks.push(rows.slice(start, end));
    end = start;
  }
  return blocks;
}

const WITH_CENTS = /\d[.,]\d\d(?!\d)/;
const WHOLE_NUMBER = /^\d*$/;
/**
 * Threshold for suspecting that a column of whole numbers contains quantities instead of costs. The column is suspect
 * if its total is more than this many times the total of the columns whose amounts include cents.
 */
const COUNT_RATIO = 10;

/**
 * Finds columns that may have been misclassified based on their headers, in a table with a column for each service.
 * There are two kinds: columns read as costs that contain only large whole numbers, and ignored columns that contain
 * amounts with cents.
 */
function findDoubtfulColumns(
  { guessed }: BillColumns,
  rows: readonly Row[],
  amounts: readonly NumberColumn[],
): string[] {
  if (!guessed) return [];
  const listCells = (column: Column) => rows.map((row) => getCell(row, column));
  const hasCents = (column: Column) => listCells(column).some((cell) => WITH_CENTS.test(cell));
  const getTotal = (column: Column) =>
    sum(amounts.find((one) => one.column === column)?.values.filter(Number.isFinite) ?? []);
  const money = sum(guessed.costs.filter(hasCents).map(getTotal));
  const isCount = (column: Column) =>
    listCells(column).every((cell) => WHOLE_NUMBER.test(cell)) && getTotal(column) > COUNT_RATIO * money;
  const counts = money > 0 ? guessed.costs.filter(isCount) : [];
  return [...counts, ...guessed.others.filter(hasCents)].map(
    ({ head }) =>
      `cannot tell whether \`${toOneLine(head, 80)}\` is a cost: list the cost columns in budget.yaml, as \`columns: { cost: [NAME, NAME] }\``,
  );
}

/**
 * Maximum number of backward jumps in date that are attributed to concatenated exports. A table with more is assumed
 * not to be sorted by date, and is not checked for overlapping exports.
 */
const MAX_JOINED_DOWNLOADS = 5;

/** Detects overlapping exports that were concatenated: the dates jump backwards, and an earlier row is repeated. */
export function findJoinedDownloads({ rows, times }: DatedRows): string | null {
  const restarts = [...times.keys()].filter((at) => (times[at]?.local ?? 0) < (times[at - 1]?.local ?? 0));
  if (restarts.length > MAX_JOINED_DOWNLOADS) return null;
  const isRepeat = (at: number) => rows.findIndex((row) => row.every((cell, index) => cell === rows[at]?.[index])) < at;
  const repeated = rows[restarts.find(isRepeat) ?? -1];
  return repeated
    ? `rows are duplicated, starting at ${quoteRow(repeated)}: pass each billing export as a separate file`
    : null;
}

/**
 * Finds a column that is the sum of the other columns but is not labelled as a total. Skips tables in which no cost
 * changes from row to row, because one constant column may equal the sum of the others by chance.
 */
export function findUnnamedTotal(costs: readonly NumberColumn[]): string | null {
  const varies = ({ values }: NumberColumn) => new Set(values.filter(Number.isFinite)).size > 1;
  if (costs.length < 3 || !costs.some(varies)) return null;
  const sums = (costs[0]?.values ?? []).map((_, at) => sum(costs.map(({ values }) => values[at] || 0)));
  const total = costs.find(({ values }) =>
    sums.every((all, at) => Math.abs(all - 2 * (values[at] || 0)) <= 0.005 * costs.length),
  );
  return total
    ? `\`${total.column.head}\` equals the sum of the other columns: rename it to \`Total\`, or choose one column in budget.yaml, as \`columns: { cost: NAME }\``
    : null;
}

/** Checks that the totals given in the table match the sum of the individual costs, allowing for rounding. */
function checkTotals(
  { costs, total, service }: BillColumns,
  { rows, totals }: DatedRows,
  amounts: readonly NumberColumn[],
): string[] {
  const add = ({ values }: NumberColumn) => sum(values.slice(0, rows.length).filter(Number.isFinite));
  const compare = (what: string, stated: number, actual: number) =>
    Math.abs(stated - actual) > 0.005 * Math.abs(stated) + 0.005 * rows.length * costs.length
      ? [`${what} states ${stated.toFixed(2)}, but the costs add up to ${actual.toFixed(2)}`]
      : [];
  const isTotalRow = rows.map((row) => service !== undefined && TOTAL_NAME.test(getCell(row, service)));
  const addRows = (areTotals: boolean) =>
    sum(amounts[0]?.values.filter((value, at) => isTotalRow[at] === areTotals && Number.isFinite(value)) ?? []);
  if (isTotalRow.includes(true)) return compare('the sum of the `Total` rows', addRows(true), addRows(false));
  const totalColumn = total && amounts.at(-1);
  return [
    ...(totalColumn ? compare(`the ${total.head} column`, add(totalColumn), sum(amounts.slice(0, -1).map(add))) : []),
    ...(totals.length === 1
      ? amounts.flatMap((one) => compare(`the total of ${one.column.head}`, one.values.at(-1) ?? Number.NaN, add(one)))
      : []),
  ].slice(0, 1);
}

/** Tables with a column for each service are not checked, because an empty cell there means zero. */
function findEmptyCost({ service, costs: [cost] }: BillColumns, rows: readonly Row[]): string[] {
  const row = service && cost && rows.find((one) => getCell(one, cost) === '');
  return row ? [`the row ${quoteRow(row)} has no cost`] : [];
}

/** Text columns that contain digits may be costs in an unrecognised number format. */
const listUnreadColumns = ({ columns, rows }: Table, { format, service, account }: BillColumns): string[] =>
  (format || service ? [] : columns).flatMap((column) => {
    const cells = column.type === 'text' && column !== account ? rows.map((row) => getCell(row, column)) : [];
    const cell = cells.find((one) => /^(?:\W{0,3}\d|#)/.test(one));
    return cell === undefined ? [] : `\`${toOneLine(cell, 40)}\` in the ${column.head} column is not a number`;
  });
