import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import { parseDate } from '../series/dates.js';
import { isCurrency } from '../series/numbers.js';
import { mean, type ParsedSeries, sum } from '../series/series.js';
import { type Column, getCell, type Row, type Table } from '../series/table.js';
import {
  type DatedRows,
  type NumberColumn,
  type Refusal,
  readDatedRows,
  readNumberColumns,
} from '../series/table-values.js';
import { type BillColumns, chooseBillColumns } from './bill-columns.js';
import type { CostSettings } from './budget.js';
import { type CostItem, DAY_MS, getMonthStart } from './days.js';

/** The costs in one file. */
export interface Bill {
  readonly items: readonly CostItem[];
  readonly currencies: readonly string[];
  /** The monthly budget, if the file states one. */
  readonly ceiling?: number;
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

export const unreadableBill = (why: string): Bill => ({ items: [], currencies: [], gaps: [why], notes: [] });

/** Converts series to a bill. A day costs the sum of a counter's increases, or the mean of a gauge. */
export function seriesToBill({ series, gaps }: ParsedSeries): Bill {
  const items = series.map(({ name, points, kind }): CostItem => {
    const days = [...groupBy(points, ({ at }) => Math.floor(at / DAY_MS))];
    const aggregate = kind === 'level' ? mean : sum;
    return {
      name,
      account: '',
      isMonthly: false,
      costs: new Map(days.map(([day, own]) => [day, aggregate(own.map(({ value }) => value))])),
    };
  });
  return { items, currencies: [], gaps, notes: [] };
}

/** Reads a table of costs. */
export function readBill(table: Table, settings: CostSettings): Bill {
  const columns = chooseBillColumns(table, settings.columns);
  if ('refusal' in columns) return unreadableBill(columns.refusal);
  const dated = readDatedRows(table, columns.date, columns.format === 'Azure' ? 'month-first' : undefined);
  if ('refusal' in dated) return unreadableBill(dated.refusal);
  const amounts = readAmounts(table, columns, dated);
  if ('refusal' in amounts) return unreadableBill(amounts.refusal);
  const costs = amounts.slice(0, columns.costs.length);
  const { currency } = columns;
  const symbols = costs.flatMap(({ unit }) => unit?.symbol ?? []);
  const foreign = symbols.find((symbol) => !isCurrency(symbol));
  if (foreign) return unreadableBill(`\`${foreign}\` is not a currency: write the costs as plain numbers`);
  const inHeads = columns.costs.flatMap(({ head }) => /\((\p{Sc}|USD|EUR|GBP)\)$/u.exec(head)?.[1] ?? []);
  const written = currency ? dated.rows.map((row) => getCell(row, currency)) : [...symbols, ...inHeads];
  return {
    items: collectItems(columns, dated, costs),
    currencies: [...new Set(written)].filter((one) => one !== ''),
    gaps: [...dated.gaps, ...checkTotals(columns, dated, amounts), ...listUnreadColumns(table, columns)],
    notes: [describeColumns(columns)],
  };
}

/** Reads the cost columns and the total column. If there is one row of totals, its value comes last in each. */
const readAmounts = (
  { delimiter }: Table,
  { costs, total }: BillColumns,
  { rows, totals }: DatedRows,
): readonly NumberColumn[] | Refusal =>
  readNumberColumns(totals.length === 1 ? [...rows, ...totals] : rows, total ? [...costs, total] : costs, delimiter);

/** Rows that cover more than this are charges for a whole month. */
const MAX_DAILY_SPAN_MS = 2 * DAY_MS;
const TOTAL_NAME = /^(?:(?:grand |sub)?total|sum|summe|gesamt)(?: costs?)?\W*$/i;

function collectItems(
  { service, account, end }: BillColumns,
  dated: DatedRows,
  costs: readonly NumberColumn[],
): CostItem[] {
  // A bill's days are those of its own time zone.
  const days = dated.times.map(({ local }) => Math.floor(local / DAY_MS));
  const isMonthly = findMonthlyRows(dated, days, end);
  const items = new Map<string, CostItem & { readonly costs: Map<number, number> }>();
  const getText = (row: Row, column?: Column) => (column ? getCell(row, column) : '');
  for (const [at, row] of dated.rows.entries())
    for (const { column, values } of costs) {
      const [name, value = Number.NaN, day = 0] = [
        service ? getText(row, service) || 'unnamed' : column.head,
        values[at],
        days[at],
      ];
      if (Number.isNaN(value) || (service && TOTAL_NAME.test(name))) continue;
      const key = `${isMonthly(at)}\0${getText(row, account)}\0${name}`;
      const item = items.get(key) ?? {
        name: toOneLine(name, 160),
        account: getText(row, account),
        isMonthly: isMonthly(at),
        costs: new Map(),
      };
      const period = item.isMonthly ? getMonthStart(day) : day;
      items.set(key, item);
      item.costs.set(period, (item.costs.get(period) ?? 0) + value);
    }
  return [...items.values()];
}

/** Returns a test for the rows that cover a month, such as tax, a reservation fee or any row of a monthly report. */
function findMonthlyRows(
  { rows, times, order }: DatedRows,
  days: readonly number[],
  end?: Column,
): (at: number) => boolean {
  const distinct = [...new Set(days)].sort((a, b) => a - b);
  if (distinct.length > 1 && distinct.every((day, at) => day - (distinct[at - 1] ?? -Infinity) >= 28))
    return () => true;
  if (!end) return () => false;
  const ends = new Map(
    [...new Set(rows.map((row) => getCell(row, end)))].map((cell) => [cell, parseDate(cell, order)?.local ?? 0]),
  );
  const spans = rows.map((row, at) => (ends.get(getCell(row, end)) ?? 0) - (times[at]?.local ?? 0));
  const isMostlyMonthly = spans.filter((span) => span > MAX_DAILY_SPAN_MS).length > rows.length / 2;
  const isMonthly = spans.map((span, at) => {
    const day = days[at] ?? 0;
    return isMostlyMonthly || (span > MAX_DAILY_SPAN_MS && span <= 32 * DAY_MS && day === getMonthStart(day));
  });
  return (at) => isMonthly[at] ?? false;
}

/** Compares the totals that the table states with the sum of its cells, allowing for rounding. */
function checkTotals(
  { costs, total }: BillColumns,
  { rows, totals }: DatedRows,
  amounts: readonly NumberColumn[],
): string[] {
  const add = ({ values }: NumberColumn) => sum(values.slice(0, rows.length).filter(Number.isFinite));
  const compare = (what: string, stated: number, actual: number) =>
    Math.abs(stated - actual) > 0.005 * Math.abs(stated) + 0.005 * rows.length * costs.length
      ? [`${what} states ${stated.toFixed(2)}, but the costs add up to ${actual.toFixed(2)}`]
      : [];
  const totalColumn = total && amounts.at(-1);
  return [
    ...(totalColumn ? compare(`the ${total.head} column`, add(totalColumn), sum(amounts.slice(0, -1).map(add))) : []),
    ...(totals.length === 1
      ? amounts.flatMap((one) => compare(`the total of ${one.column.head}`, one.values.at(-1) ?? Number.NaN, add(one)))
      : []),
  ].slice(0, 1);
}

/** In a table with a column for each service, a column of text with digits may be a service in an unknown notation. */
const listUnreadColumns = ({ columns, rows }: Table, { format, service, account }: BillColumns): string[] =>
  (format || service ? [] : columns).flatMap((column) => {
    const cells = column.type === 'text' && column !== account ? rows.map((row) => getCell(row, column)) : [];
    const cell = cells.find((one) => /^(?:\W{0,3}\d|#)/.test(one));
    return cell === undefined ? [] : `\`${toOneLine(cell, 40)}\` in the ${column.head} column is not a number`;
  });

function describeColumns({ format, date, costs, service }: BillColumns): string {
  const quoted = costs.map(({ head }) => `\`${head}\``);
  const costNames =
    quoted.length > 4 ? `${quoted.slice(0, 3).join(', ')} and ${quoted.length - 3} more columns` : quoted.join(', ');
  return `${format ? `${format} export; ` : ''}date from \`${date.head}\`, cost from ${costNames}${service ? `, service from \`${service.head}\`` : ''}`;
}
