import { toOneLine } from '../../domain/text/plain-text.js';
import { groupBy } from '../../util/group-by.js';
import { type DayOrder, parseDate } from '../series/dates.js';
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
import { checkBill, findJoinedDownloads, findUnnamedTotal, TOTAL_NAME } from './bill-checks.js';
import { type BillColumns, chooseBillColumns } from './bill-columns.js';
import type { CostSettings } from './budget.js';
import { type CostItem, DAY_MS, getMonthStart } from './days.js';

export interface Bill {
  readonly items: readonly CostItem[];
  readonly currencies: readonly string[];
  readonly ceiling?: number;
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

export const unreadableBill = (why: string): Bill => ({ items: [], currencies: [], gaps: [why], notes: [] });

/** A day's cost is the sum of a counter's increases on that day, or the mean value of a gauge. */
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

const MAX_SERVICES = 5_000;

export function readBill(table: Table, settings: CostSettings): Bill {
  const columns = chooseBillColumns(table, settings.columns);
  if ('refusal' in columns) return unreadableBill(columns.refusal);
  const dated = readDatedRows(table, columns.date, getDefaultDayOrder(table, columns));
  if ('refusal' in dated) return unreadableBill(dated.refusal);
  const overlap = findJoinedDownloads(dated);
  if (overlap) return unreadableBill(overlap);
  const amounts = readAmounts(table, columns, dated);
  if ('refusal' in amounts) return unreadableBill(amounts.refusal);
  const costs = amounts.slice(0, columns.costs.length);
  const unnamedTotal = columns.total ? null : findUnnamedTotal(costs);
  if (unnamedTotal) return unreadableBill(unnamedTotal);
  const { currency } = columns;
  const symbols = costs.flatMap(({ unit }) => unit?.symbol ?? []);
  const foreign = symbols.find((symbol) => !isCurrency(symbol));
  if (foreign) return unreadableBill(`\`${foreign}\` is not a currency: write the costs as plain numbers`);
  const inHeads = columns.costs.flatMap(({ head }) => /\((\p{Sc}|USD|EUR|GBP)\)$/u.exec(head)?.[1] ?? []);
  const written = currency ? dated.rows.map((row) => getCell(row, currency)) : [...symbols, ...inHeads];
  const items = collectItems(columns, dated, costs);
  if (new Set(items.map(({ name }) => name)).size > MAX_SERVICES)
    return unreadableBill(
      `the limit is ${MAX_SERVICES} services: choose a column with fewer distinct values in budget.yaml, as \`columns: { service: NAME }\``,
    );
  return {
    items,
    currencies: [...new Set(written)].filter((one) => one !== ''),
    gaps: [...dated.gaps, ...checkBill(table, columns, dated, amounts)],
    notes: [
      describeColumns(columns),
      ...(columns.guessed?.others ?? []).map(({ head }) => `\`${head}\` is not counted as a cost`),
      ...table.columns
        .filter(({ head, type }) => type !== 'empty' && /^credits\b/i.test(head) && columns.costs[0]?.head === 'cost')
        .map(({ head }) => `\`${head}\` is not subtracted from the cost`),
    ],
  };
}

/**
 * Returns how to read ambiguous dates such as `03/04/2026`, or `undefined` if there is no default. Azure exports put
 * the month first, but a spreadsheet may have swapped the order. Month-first is therefore assumed only if the header
 * mentions the month, or the first number varies no more than the second.
 */
function getDefaultDayOrder({ rows }: Table, { format, date }: BillColumns): DayOrder | undefined {
  if (format !== 'Azure') return undefined;
  const dates = [...new Set(rows.map((row) => getCell(row, date)))].map((cell) => cell.split(/\D/));
  const countDistinct = (part: number) => new Set(dates.map((parts) => parts[part])).size;
  return /month/i.test(date.head) || countDistinct(0) <= countDistinct(1) ? 'month-first' : undefined;
}

/** If the table has exactly one row of totals, each returned column ends with that row's value. */
const readAmounts = (
  { delimiter }: Table,
  { costs, total }: BillColumns,
  { rows, totals }: DatedRows,
): readonly NumberColumn[] | Refusal =>
  readNumberColumns(totals.length === 1 ? [...rows, ...totals] : rows, total ? [...costs, total] : costs, delimiter);

/** A row that covers a longer period is treated as a charge for a whole month. */
const MAX_DAILY_SPAN_MS = 2 * DAY_MS;

function collectItems(
  { service, account, end }: BillColumns,
  dated: DatedRows,
  costs: readonly NumberColumn[],
): CostItem[] {
  // Assign each row to a day in the bill's own time zone, or to a UTC day if every row starts at midnight UTC.
  const inUtc = dated.times.map(({ local, offsetMs }) => (local - (offsetMs ?? 0)) / DAY_MS);
  const days = inUtc.every(Number.isInteger) ? inUtc : dated.times.map(({ local }) => Math.floor(local / DAY_MS));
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

function describeColumns({ format, date, costs, service }: BillColumns): string {
  const quoted = costs.map(({ head }) => `\`${head}\``);
  const costNames =
    quoted.length > 4 ? `${quoted.slice(0, 3).join(', ')} and ${quoted.length - 3} more columns` : quoted.join(', ');
  return `${format ? `${format} export; ` : ''}date from \`${date.head}\`, cost from ${costNames}${service ? `, service from \`${service.head}\`` : ''}`;
}
