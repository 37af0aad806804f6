import { median } from '../../util/statistics.js';
import { max, mean, min, sum } from '../series/series.js';
import {
  type Assessment,
  byOutcome,
  type Comparison,
  countTrailing,
  describeMedians,
  formatValue,
  MIN_OUTAGE_POINTS,
} from './comparison.js';
import { type BadDirection, inferBadDirection } from './direction.js';
import { computeShift, hasRegressedBeforeDeploy, isSignificant, Z_THRESHOLD } from './shift.js';

interface Change {
  readonly direction: 1 | -1;
  readonly text: string;
  /** False if the change has already ended or is based on too few samples. A person must review such a change. */
  readonly isLasting: boolean;
}

/** Compares the median, total and extremes before and after the deploy, without a fixed threshold. */
export function assessChange(comparison: Comparison): Assessment {
  if (!comparison.before.every(Number.isFinite))
    return {
      says: 'unknown',
      because:
        'some values before the deploy are infinite, so before and after cannot be compared; define an objective to check instead',
    };
  const bad = inferBadDirection(comparison.name);
  const scaled = bad === 1 ? comparison : measureFromFullSuccess(comparison);
  const changes = [findLevelChange, findCountChange, findHighValues, findLowValues, findRecentChange].flatMap(
    (find) => find(scaled, comparison) ?? [],
  );
  const [worst] = changes.map((change) => assessDirection(change, bad, scaled)).sort(byOutcome);
  return worst ?? { says: 'well', because: `no clear change: ${describeMedians(comparison)}` };
}

function assessDirection(
  { direction, text, isLasting }: Change,
  bad: BadDirection,
  { before }: Comparison,
): Assessment {
  if (bad === 0)
    return { says: 'unknown', because: `${text}; define an objective that says whether higher or lower is worse` };
  if (bad !== direction) return { says: 'well', because: `${isLasting ? 'better' : 'not worse'}: ${text}` };
  if (hasRegressedBeforeDeploy(before, bad))
    return { says: 'unknown', because: `${text}, but the metric was already getting worse before the deploy` };
  return { says: isLasting ? 'worse' : 'unknown', because: text };
}

/** Keeps rounding noise in a success ratio near 100% from being reported as a change. */
const NEGLIGIBLE_FAILURE_SHARE = 0.001;

/**
 * If a series looks like a success ratio, converts each value to its distance from 1, or from 100 for a percentage.
 * This makes regressions visible: a fall from 99.9% to 95% is a small relative change, but means 50 times as many
 * failures.
 */
function measureFromFullSuccess(comparison: Comparison): Comparison {
  const { before, after } = comparison;
  const full = [1, 100].find((top) => median(before) > 0.9 * top && max([...before, ...after]) <= top);
  if (full === undefined) return comparison;
  const shift = (values: readonly number[]) => values.map((value) => value - full * (1 + NEGLIGIBLE_FAILURE_SHARE));
  return { ...comparison, before: shift(before), after: shift(after) };
}

/** `scaled` has the values to test, with success ratios as failure ratios. `written` has the originals. */
type ChangeTest = (scaled: Comparison, written: Comparison) => Change | null;

const findLevelChange: ChangeTest = ({ before, after }, written) => {
  const shift = computeShift(before, after);
  if (!isSignificant(shift)) return null;
  return {
    direction: shift.z > 0 ? 1 : -1,
    isLasting: true,
    text: `${describeMedians(written)}, a statistically significant change`,
  };
};

const MIN_RECENT_POINTS = 8;

/** Finds a change that began near the end of the period after the deploy, too late to move that period's median. */
const findRecentChange: ChangeTest = ({ before, after }, written) => {
  const count = Math.max(MIN_RECENT_POINTS, Math.floor(after.length / 4));
  const shift = computeShift(before, after.slice(-count));
  if (!isSignificant(shift)) return null;
  const medians = describeMedians({ ...written, after: written.after.slice(-count) });
  return { direction: shift.z > 0 ? 1 : -1, isLasting: true, text: `${medians}, in the last ${count} values` };
};

/** Minimum number of events, such as restarts, that counts as a regression if there were none before the deploy. */
const MIN_NEW_EVENTS = 3;

/** Finds a rise in events that are too rare to move the median. */
const findCountChange: ChangeTest = ({ kind, before, after }, written) => {
  if (kind !== 'sum' && median(before) !== 0) return null;
  const [expected, counted] = [mean(before) * after.length, sum(after)];
  if (counted <= 2 * expected) return null;
  // For events that arrive at random, the variance of a count equals the count.
  const z = (counted - expected) / Math.sqrt(counted + expected);
  if (expected > 0 && z < Z_THRESHOLD - 1) return null;
  const isLasting = kind === 'sum' && (expected === 0 ? counted >= MIN_NEW_EVENTS : z >= Z_THRESHOLD);
  const isSpread = after.filter((value) => value > 0).length >= MIN_NEW_EVENTS;
  const text = `a total of ${formatValue(sum(before), written)} before, ${formatValue(counted, written)} after`;
  return { direction: 1, isLasting: isLasting && isSpread, text };
};

const findHighValues: ChangeTest = (scaled, written) => findExtremes(scaled, written, 1);
const findLowValues: ChangeTest = (scaled, written) => findExtremes(scaled, written, -1);

/** Finds spikes and outages, which are values far outside the range that the series had before the deploy. */
function findExtremes({ before, after }: Comparison, written: Comparison, direction: 1 | -1): Change | null {
  const edge = direction === 1 ? max(before) : min(before);
  const movesTowardsZero = direction * edge < 0;
  const margin = Math.max(max(before) - min(before), Math.abs(edge) * (movesTowardsZero ? 0.2 : 0.5));
  const isExtreme = (value: number) => direction * (value - edge) > margin;
  const count = after.filter(isExtreme).length;
  if (count === 0) return null;
  const trailing = countTrailing(after, isExtreme);
  const [usual, peak] = [median(written.before), (direction === 1 ? max : min)(written.after)].map((value) =>
    formatValue(value, written),
  );
  return {
    direction,
    isLasting: trailing >= MIN_OUTAGE_POINTS,
    text:
      `median ${usual} before the deploy, but as ${direction === 1 ? 'high' : 'low'} as ${peak} after, ` +
      `and ${count} of ${after.length} values ${count === 1 ? 'is an outlier' : 'are outliers'}` +
      (trailing > 0 ? ', including the latest' : ''),
  };
}
