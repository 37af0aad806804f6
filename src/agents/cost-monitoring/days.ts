export const DAY_MS = 86_400_000;

/** The costs of one service in one account. Dates are represented as the number of days since 1970-01-01. */
export interface CostItem {
  readonly name: string;
  /** The account, subscription or project. Empty if the bill does not say. */
  readonly account: string;
  /** True if each cost covers a whole month. Such costs are stored under the month's first day. */
  readonly isMonthly: boolean;
  readonly costs: ReadonlyMap<number, number>;
}

export interface DailyCosts {
  readonly name: string;
  /** The date of `days[0]`, as the number of days since 1970-01-01. */
  readonly from: number;
  /** The cost of each day, or `NaN` if the bill has no data for that day. */
  readonly days: readonly number[];
}

export function sumByDay(items: readonly CostItem[]): Map<number, number> {
  const totals = new Map<number, number>();
  for (const { costs } of items) for (const [day, cost] of costs) totals.set(day, (totals.get(day) ?? 0) + cost);
  return totals;
}

export const formatDay = (day: number): string => new Date(day * DAY_MS).toISOString().slice(0, 10);

export const formatMonth = (day: number): string => formatDay(day).slice(0, 7);

/** Returns the first day of the month that contains `day`, or of a later or earlier month. */
export function getMonthStart(day: number, monthsLater = 0): number {
  const date = new Date(day * DAY_MS);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + monthsLater, 1) / DAY_MS;
}

/** Checks whether a day is a Saturday or Sunday. Day 0, 1970-01-01, was a Thursday. */
export const isWeekend = (day: number): boolean => day % 7 === 2 || day % 7 === 3;

export const known = (costs: readonly number[]): number[] => costs.filter((cost) => !Number.isNaN(cost));

export const formatMoney = (amount: number): string => amount.toFixed(2);
