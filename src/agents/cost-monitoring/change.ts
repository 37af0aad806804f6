import { median } from '../../util/median.js';
import { type DailyCosts, getWeekday } from './days.js';

/** A period in which costs rose above the baseline. */
export interface CostIncrease {
  /** Indexes of the period's first and last day. */
  readonly from: number;
  readonly to: number;
  /** Median daily cost before the increase (`usual`) and during it (`now`). */
  readonly usual: number;
  readonly now: number;
}

/** Number of preceding days that form the baseline. */
const BASELINE_DAYS = 28;
const MIN_BASELINE_DAYS = 7;
/**
 * Thresholds for a cost increase, as a multiple of the baseline's estimated standard deviation and as a fraction of the
 * baseline. Both must be exceeded.
 */
const SPREAD_THRESHOLD = 5;
const MIN_RELATIVE_RISE = 0.3;
/** Factor that converts a median absolute deviation to a standard deviation. */
const MAD_TO_SIGMA = 1.4826;

/**
 * Returns the most recent cost increase above the baseline, or `null` if there was none in the last four weeks. Weekend
 * days are compared with other weekend days. The days of an increase are excluded from the baseline, so the increase is
 * reported for as long as it lasts.
 */
export function findCostIncrease(costs: DailyCosts): CostIncrease | null {
  const { days } = costs;
  const usualDays: number[] = [];
  let found: CostIncrease | null = null as CostIncrease | null;
  for (const [at, value] of days.entries()) {
    const before = usualDays.slice(-BASELINE_DAYS);
    const comparableDays = before.filter((day) => isWeekend(costs, day) === isWeekend(costs, at));
    const compared = (comparableDays.length >= MIN_BASELINE_DAYS ? comparableDays : before).map(
      (day) => days[day] ?? 0,
    );
    const usual = median(compared);
    if (before.length < MIN_BASELINE_DAYS || !isAboveBaseline(value, usual, compared)) usualDays.push(at);
    else if (found && at - found.to <= 2) found = { ...found, to: at, now: median(days.slice(found.from, at + 1)) };
    else found = { from: at, to: at, usual, now: value };
  }
  return found && found.to >= days.length - BASELINE_DAYS ? found : null;
}

function isAboveBaseline(value: number, usual: number, compared: readonly number[]): boolean {
  const spread = median(compared.map((one) => Math.abs(one - usual))) * MAD_TO_SIGMA;
  return value - usual > Math.max(SPREAD_THRESHOLD * spread, MIN_RELATIVE_RISE * Math.abs(usual));
}

const isWeekend = (costs: DailyCosts, day: number): boolean => [0, 6].includes(getWeekday(costs, day));
