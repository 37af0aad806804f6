import { median } from '../../util/statistics.js';
import { type CostItem, type DailyCosts, getMonthStart, isWeekend, known } from './days.js';

export interface CostIncrease {
  readonly name: string;
  readonly per: 'day' | 'month';
  /** The period's first and last day. */
  readonly from: number;
  readonly to: number;
  readonly isOngoing: boolean;
  /** Median cost before the increase (`usual`) and during it (`now`). */
  readonly usual: number;
  readonly now: number;
}

const BASELINE_DAYS = 28;
export const MIN_BASELINE_DAYS = 7;
/**
 * Thresholds for a cost increase, as a multiple of the baseline's estimated standard deviation and as a fraction of the
 * baseline. Both must be exceeded.
 */
const SPREAD_THRESHOLD = 5;
const MIN_RELATIVE_RISE = 0.3;
/** During an increase, a new one starts on a day that costs more than this multiple of its first day. */
const JUMP_FACTOR = 3;
const MAD_TO_SIGMA = 1.4826;

/**
 * Lists the cost increases above the baseline in the last four weeks, latest first. Weekend
 * days are compared with other weekend days. The days of an increase are excluded from the baseline, so the increase is
 * reported for as long as it lasts.
 */
export function listDailyIncreases({ name, from, days }: DailyCosts): CostIncrease[] {
  const usualDays: number[] = [];
  const periods: { first: number; last: number; usual: number }[] = [];
  for (const [at, value] of days.entries()) {
    if (Number.isNaN(value)) continue;
    const before = usualDays.slice(-BASELINE_DAYS);
    const comparableDays = before.filter((day) => isWeekend(from + day) === isWeekend(from + at));
    const compared = (comparableDays.length >= MIN_BASELINE_DAYS ? comparableDays : before).map(
      (day) => days[day] ?? 0,
    );
    const open = periods.at(-1);
    if (before.length < MIN_BASELINE_DAYS || !isAboveBaseline(value, compared)) usualDays.push(at);
    else if (recursMonthly(days, at) || recursWeekly(days, at)) continue;
    else if (open && at - open.last <= 2 && value <= JUMP_FACTOR * (days[open.first] ?? 0)) open.last = at;
    else periods.push({ first: at, last: at, usual: median(compared) });
  }
  return periods
    .filter(({ last }) => last >= days.length - BASELINE_DAYS)
    .reverse()
    .map(({ first, last, usual }) => ({
      name,
      per: 'day',
      from: from + first,
      to: from + last,
      isOngoing: known(days.slice(last + 1)).length < 2,
      usual,
      now: median(known(days.slice(first, last + 1))),
    }));
}

function isAboveBaseline(value: number, compared: readonly number[]): boolean {
  const usual = median(compared);
  const spread = median(compared.map((one) => Math.abs(one - usual))) * MAD_TO_SIGMA;
  return value - usual > Math.max(SPREAD_THRESHOLD * spread, MIN_RELATIVE_RISE * Math.abs(usual));
}

/** Finds steady growth, which the daily comparison misses because the baseline rises with it. */
export function findGradualIncrease({ name, from, days }: DailyCosts): CostIncrease | null {
  const start = days.length - 7;
  const earlierStart = start - Math.min(BASELINE_DAYS, start - (start % 7));
  const [earlier, latest] = [days.slice(earlierStart, earlierStart + 7), days.slice(start)];
  if (start < 7 || !latest.every((value, at) => value > (1 + MIN_RELATIVE_RISE) * Math.abs(earlier[at] ?? Number.NaN)))
    return null;
  const period = { from: from + earlierStart + 7, to: from + days.length - 1, isOngoing: true };
  return { name, per: 'day', ...period, usual: median(earlier), now: median(latest) };
}

/** With only two baseline days, a cheap weekend could be mistaken for the baseline. */
const MIN_EARLY_DAYS = 3;

/** The daily comparison misses a rise in a bill's first week, because those days are its baseline. */
export function findEarlyIncrease({ name, from, days }: DailyCosts): CostIncrease | null {
  if (days.length > BASELINE_DAYS + MIN_BASELINE_DAYS) return null;
  for (let at = MIN_EARLY_DAYS; at < MIN_BASELINE_DAYS; at += 1) {
    const [before, after] = [known(days.slice(0, at)), known(days.slice(at))];
    if (before.length < MIN_EARLY_DAYS || after.length < MIN_BASELINE_DAYS) continue;
    if (Math.min(...after) <= (1 + MIN_RELATIVE_RISE) * Math.abs(Math.max(...before))) continue;
    const period = { from: from + at, to: from + days.length - 1, isOngoing: true };
    return { name, per: 'day', ...period, usual: median(before), now: median(after) };
  }
  return null;
}

/** Returns how much more a day cost than the days around it, or 0 if the day's cost is not a spike. */
export function measureSpike(days: readonly number[], at: number): number {
  const [value = 0, around] = [days[at], known(days.slice(Math.max(0, at - 3), at + 4))];
  return around.length > 1 && isAboveBaseline(value, around) ? value - median(around) : 0;
}

const hadSameSpike = (days: readonly number[], at: number, earlier: number): boolean =>
  measureSpike(days, at) > 0 && measureSpike(days, earlier) * (1 + MIN_RELATIVE_RISE) >= measureSpike(days, at);

/** Checks for a charge that comes once a month, such as tax or a support plan. */
export const recursMonthly = (days: readonly number[], at: number): boolean =>
  [28, 29, 30, 31].some((distance) => hadSameSpike(days, at, at - distance));

const recursWeekly = (days: readonly number[], at: number): boolean =>
  hadSameSpike(days, at, at - 7) && (at < 14 || hadSameSpike(days, at, at - 14));

const BASELINE_MONTHS = 6;

/** The median of the months before the latest one. A month that has no row in the bill counts as 0. */
export const getUsualMonthlyCost = (costs: CostItem['costs'], months: readonly number[]): number =>
  median(months.slice(-BASELINE_MONTHS - 1, -1).map((month) => costs.get(month) ?? 0));

export function findMonthlyIncrease(
  { name, costs }: Pick<CostItem, 'name' | 'costs'>,
  months: readonly number[],
): CostIncrease | null {
  const from = months.at(-1) ?? 0;
  const [usual, now] = [getUsualMonthlyCost(costs, months), costs.get(from) ?? 0];
  if (months.length < 2 || now - usual <= MIN_RELATIVE_RISE * Math.abs(usual)) return null;
  return { name, per: 'month', from, to: getMonthStart(from, 1) - 1, isOngoing: true, usual, now };
}
