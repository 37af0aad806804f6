import { type Instant, instant } from '../ids.js';
import { getMonthKey, type LedgerTotals } from './ledger-totals.js';
import type { Micros } from './money.js';

/** Projected cost of the month: the amount spent and reserved, plus the recent daily mean for the remaining time. */
export interface Forecast {
  readonly micros: Micros;
  readonly perDayMicros: Micros;
  /** From the first day with a paid call in the last seven days until now. It is at least one day. */
  readonly overDays: number;
  readonly daysLeft: number;
}

const DAY_MS = 86_400_000;
const LOOK_BACK_DAYS = 7;

export function forecastMonthlySpend({ months, days }: LedgerTotals, now: Instant): Forecast {
  const month = months[getMonthKey(now)];
  const today = Date.parse(`${now.slice(0, 10)}T00:00:00.000Z`);
  const since = instant(today - (LOOK_BACK_DAYS - 1) * DAY_MS).slice(0, 10);
  const recent = Object.entries(days).filter(([day]) => day >= since);
  const [first = now.slice(0, 10)] = recent.map(([day]) => day).sort();
  const overDays = Math.max(1, (Date.parse(now) - Date.parse(`${first}T00:00:00.000Z`)) / DAY_MS);
  const perDayMicros = Math.round(recent.reduce((sum, [, micros]) => sum + micros, 0) / overDays);
  const daysLeft = (getMonthEndMs(now) - Date.parse(now)) / DAY_MS;
  const committed = month ? month.spent + month.reserved : 0;
  return { micros: committed + Math.round(perDayMicros * daysLeft), perDayMicros, overDays, daysLeft };
}

function getMonthEndMs(now: Instant): number {
  const date = new Date(now);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 1);
}
