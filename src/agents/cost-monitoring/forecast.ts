import { mean, sum } from '../series/series.js';
import { measureSpike, recursMonthly } from './change.js';
import { type DailyCosts, getMonthStart, known } from './days.js';
import type { MergedCosts } from './merge-bills.js';

export interface Forecast {
  /** The last day that has costs. */
  readonly last: number;
  readonly spent: number;
  /** The expected cost of each remaining day of the month. */
  readonly perDay: number;
  /** Projected total for the month. */
  readonly total: number;
}

const RATE_DAYS = 7;

/**
 * Projects the total cost of the month that contains `last`. Each remaining day is assumed to cost the mean of the last
 * seven days. A charge that recurs monthly is counted only once.
 */
export function forecastMonth({ daily, monthly }: MergedCosts, last: number): Forecast {
  const [start, end] = [getMonthStart(last), getMonthStart(last, 1)];
  const parts = daily.map((costs) => forecastService(costs, start, end));
  const fixed = sum(monthly.map(({ costs }) => costs.get(start) ?? 0));
  const spent = fixed + sum(parts.map((part) => part.spent));
  return {
    last,
    spent,
    perDay: sum(parts.map((part) => part.perDay)),
    total: spent + sum(parts.map((part) => part.expected)),
  };
}

function forecastService({ from, days }: DailyCosts, start: number, end: number) {
  const getMonthlyCharge = (at: number) => (recursMonthly(days, at) ? measureSpike(days, at) : 0);
  const recent = [...days.keys()].filter((at) => !Number.isNaN(days[at])).slice(-RATE_DAYS);
  const perDay = mean(recent.map((at) => (days[at] ?? 0) - getMonthlyCharge(at)));
  const spent = sum(known(days.slice(Math.max(0, start - from))));
  const daysLeft = end - from - 1 - (recent.at(-1) ?? Infinity);
  // Forecast no further costs for a service whose cost data ends before this month.
  if (daysLeft >= end - start || recent.length === 0) return { spent, perDay: 0, expected: 0 };
  const previousLength = start - getMonthStart(start, -1);
  const stillToCome = [...days.keys()].filter((at) => at + previousLength >= days.length && from + at < start);
  return { spent, perDay, expected: perDay * daysLeft + sum(stillToCome.map(getMonthlyCharge)) };
}
