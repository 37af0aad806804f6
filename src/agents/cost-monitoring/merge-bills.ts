import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { groupBy } from '../../util/group-by.js';
import { max, min, sum } from '../series/series.js';
import type { Bill } from './bill.js';
import type { CostSettings } from './budget.js';
import { type CostItem, type DailyCosts, formatDay, sumByDay } from './days.js';
import { findRegroupedBills } from './regrouped-bills.js';

export interface NamedBill extends Bill {
  readonly file: string;
}

export interface MergedCosts {
  readonly daily: readonly DailyCosts[];
  readonly monthly: readonly Pick<CostItem, 'name' | 'costs'>[];
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
}

/** Maximum number of days of history. Older days are irrelevant to the current baseline. */
const MAX_DAYS = 400;
/** Providers report a day's costs up to this many days late. */
const MAX_REPORTING_DELAY_DAYS = 3;

const listDays = (items: readonly CostItem[]): Set<number> => new Set(items.flatMap(({ costs }) => [...costs.keys()]));
const getKey = ({ isMonthly, account, name }: CostItem): string => `${isMonthly}\0${account}\0${name}`;

/** Combines bills. A day that appears in several downloads of the same bill is counted only once. */
export function mergeBills(bills: readonly NamedBill[], overlap: CostSettings['overlap']): MergedCosts {
  const merged = new Map<string, CostItem & { readonly costs: Map<number, number> }>();
  const [gaps, notes]: [string[], string[]] = [[], []];
  const oldestFirst = bills
    .map((bill) => ({
      ...bill,
      last: max(listDays(bill.items)),
      total: sum(bill.items.map(({ costs }) => sum([...costs.values()]))),
    }))
    // If two downloads of a bill end on the same day, treat the download with the higher total as newer, because it
    // includes more of that day's costs.
    .sort((a, b) => a.last - b.last || a.total - b.total);
  for (const { file, items } of oldestFirst) {
    const { days, isSameBill } = findOverlap(items, merged);
    const replaces = overlap ? overlap === 'latest' : isSameBill;
    const shared = `${file}: ${formatCountWithNoun(days, 'day')} also in another file`;
    if (days > 0 && !overlap && !isSameBill)
      gaps.push(
        `${shared} with different costs, so both were counted: confirm with \`overlap: add\` in budget.yaml, or set \`overlap: latest\``,
      );
    else if (days > 0) notes.push(`${shared}, ${replaces ? 'counted once' : 'added up'}`);
    for (const item of items) {
      const target = merged.get(getKey(item)) ?? { ...item, costs: new Map<number, number>() };
      for (const [day, cost] of item.costs) target.costs.set(day, cost + (replaces ? 0 : (target.costs.get(day) ?? 0)));
      merged.set(getKey(item), target);
    }
  }
  const items = [...merged.values()];
  const daily = toDailyCosts(sumByName(items.filter(({ isMonthly }) => !isMonthly)), bills);
  return {
    daily: daily.costs,
    monthly: sumByName(items.filter(({ isMonthly }) => isMonthly)),
    gaps: [...gaps, ...(overlap === 'add' ? [] : findRegroupedBills(bills)), ...daily.gaps],
    notes,
  };
}

/**
 * Finds the days that a file shares with the files merged so far. The files are considered downloads of the same bill
 * if most of the costs on those days are equal. Some costs may differ, because providers revise recent days.
 */
function findOverlap(items: readonly CostItem[], merged: ReadonlyMap<string, CostItem>) {
  const shared = items.flatMap((item) => {
    const earlier = merged.get(getKey(item))?.costs;
    return [...item.costs].flatMap(([day, cost]) => {
      const other = earlier?.get(day);
      return other === undefined || (other === 0 && cost === 0)
        ? []
        : { day, isEqual: Math.abs(other - cost) <= 0.001 * Math.abs(cost) };
    });
  });
  return {
    days: new Set(shared.map(({ day }) => day)).size,
    isSameBill: shared.filter(({ isEqual }) => isEqual).length >= shared.length / 2,
  };
}

const sumByName = (items: readonly CostItem[]): Pick<CostItem, 'name' | 'costs'>[] =>
  [...groupBy(items, ({ name }) => name)].map(([name, same]) => ({ name, costs: sumByDay(same) }));

/**
 * A group of billing files that have services in common, and so are assumed to come from one provider. `days` contains
 * every day for which any of the files has a cost.
 */
interface Source {
  readonly file: string;
  readonly days: Set<number>;
}

/**
 * Builds each service's daily costs over one common range of days. If a service's bill covers a day but has no row for
 * the service, the cost is 0, so a new service shows as a rise. If the bill does not cover the day, the cost is
 * unknown.
 */
function toDailyCosts(services: MergedCosts['monthly'], bills: readonly NamedBill[]) {
  const sources = new Map<string, Source>();
  for (const { file, items: all } of bills) {
    const items = all.filter(({ isMonthly }) => !isMonthly);
    const source = items.flatMap(({ name }) => sources.get(name) ?? [])[0] ?? { file, days: new Set<number>() };
    for (const day of listDays(items)) source.days.add(day);
    for (const { name } of items) if (!sources.has(name)) sources.set(name, source);
  }
  const distinct = [...new Set(sources.values())];
  const last = max(distinct.map(({ days }) => max(days)));
  const from = Math.max(min(distinct.map(({ days }) => min(days))), last - MAX_DAYS + 1);
  const costs = services.map(({ name, costs: byDay }): DailyCosts => {
    const covered = sources.get(name)?.days;
    const getCost = (day: number) => byDay.get(day) ?? (covered?.has(day) ? 0 : Number.NaN);
    return { name, from, days: Array.from({ length: last - from + 1 }, (_, at) => getCost(from + at)) };
  });
  return { costs, gaps: distinct.flatMap((source) => describeMissingDays(source, last)) };
}

/** Number of recent days in which missing cost data can change the verdict. */
const RECENT_DAYS = 31;

function describeMissingDays({ file, days }: Source, last: number): string[] {
  const [first, end] = [min(days), max(days)];
  if (end < last - MAX_REPORTING_DELAY_DAYS)
    return [`${file}: the costs end on ${formatDay(end)}, but other files continue to ${formatDay(last)}`];
  const missing = Array.from({ length: RECENT_DAYS }, (_, at) => end - at).filter(
    (day) => day > first && !days.has(day),
  );
  const earliest = missing.at(-1);
  return earliest === undefined
    ? []
    : [
        `${file}: no costs for ${formatCountWithNoun(missing.length, 'day')}, the first being ${formatDay(earliest)}; write 0 if nothing was spent`,
      ];
}
