import { mean, type Series } from '../series/series.js';

const DAY_MS = 86_400_000;
/** Maximum number of days of history. Older days are irrelevant to the current baseline. */
const MAX_DAYS = 400;

/** The daily costs (UTC) of one item, with no missing days. */
export interface DailyCosts {
  readonly name: string;
  /** Midnight of the first day, in epoch milliseconds. */
  readonly from: number;
  readonly days: readonly number[];
}

/**
 * Aggregates a `Series` by day. Values are summed for a `sum` series and averaged for a `level` (gauge) series. A day
 * with no value costs 0.
 */
export function aggregateByDay({ name, points, kind }: Series): DailyCosts {
  const days = new Map<number, number[]>();
  for (const { at, value } of points) {
    const day = Math.floor(at / DAY_MS);
    days.set(day, [...(days.get(day) ?? []), value]);
  }
  const last = Math.max(...days.keys());
  const first = Math.max(Math.min(...days.keys()), last - MAX_DAYS + 1);
  const aggregateCost = (values: readonly number[] = []) =>
    kind === 'level' ? mean(values) : values.reduce((sum, value) => sum + value, 0);
  return {
    name,
    from: first * DAY_MS,
    days: Array.from({ length: last - first + 1 }, (_, at) => aggregateCost(days.get(first + at))),
  };
}

/** Sums all cost series over their combined date range. */
export function sumDailyCosts(all: readonly DailyCosts[]): DailyCosts {
  const from = Math.min(...all.map((one) => one.from));
  const to = Math.max(...all.map(getEndTime));
  const days = Array.from({ length: Math.round((to - from) / DAY_MS) }, (_, at) =>
    all.reduce((sum, one) => sum + (one.days[at - Math.round((one.from - from) / DAY_MS)] ?? 0), 0),
  );
  return { name: 'all', from, days };
}

const getEndTime = ({ from, days }: DailyCosts): number => from + days.length * DAY_MS;

/** Returns the date of a day index, such as `2026-12-24`. */
export const formatDay = ({ from }: DailyCosts, index: number): string =>
  new Date(from + index * DAY_MS).toISOString().slice(0, 10);

/** Returns the day of the week, where 0 is Sunday. */
export const getWeekday = ({ from }: DailyCosts, index: number): number => new Date(from + index * DAY_MS).getUTCDay();
