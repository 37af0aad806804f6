import { median } from '../series/series.js';
import { type Costs, weekday } from './days.js';

/** A period in which costs rose above the baseline. */
export interface Change {
  /** Indexes of the period's first and last day. */
  readonly from: number;
  readonly to: number;
  /** Median daily cost at baseline and during the period. */
  readonly usual: number;
  readonly now: number;
}

/** Number of preceding days that form the baseline. */
const WINDOW = 28;
const LEAST = 7;
/**
 * Thresholds for a rise, as a multiple of the baseline's spread and as a fraction of the baseline. Both must be
 * exceeded.
 */
const SPREADS = 5;
const SHARE = 0.3;
/** Factor that converts a median absolute deviation to a standard deviation. */
const TO_SIGMA = 1.4826;

/**
 * Returns the most recent rise above the baseline, or `null` if there was none in the last four weeks. Weekend days are
 * compared with other weekend days. The days of a rise are excluded from the baseline, so it is reported for as long as
 * it lasts.
 */
export function riseIn(costs: Costs): Change | null {
  const { days } = costs;
  const usualDays: number[] = [];
  let found: Change | null = null as Change | null;
  for (const [at, value] of days.entries()) {
    const before = usualDays.slice(-WINDOW);
    const alike = before.filter((day) => isWeekend(costs, day) === isWeekend(costs, at));
    const compared = (alike.length >= LEAST ? alike : before).map((day) => days[day] ?? 0);
    const usual = median(compared);
    if (before.length < LEAST || !isAbove(value, usual, compared)) usualDays.push(at);
    else if (found && at - found.to <= 2) found = { ...found, to: at, now: median(days.slice(found.from, at + 1)) };
    else found = { from: at, to: at, usual, now: value };
  }
  return found && found.to >= days.length - WINDOW ? found : null;
}

function isAbove(value: number, usual: number, compared: readonly number[]): boolean {
  const spread = median(compared.map((one) => Math.abs(one - usual))) * TO_SIGMA;
  return value - usual > Math.max(SPREADS * spread, SHARE * Math.abs(usual));
}

const isWeekend = (costs: Costs, day: number): boolean => [0, 6].includes(weekday(costs, day));
