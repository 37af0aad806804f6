import type { Objective } from '../../domain/agents/objective.js';
import { median } from '../../util/statistics.js';
import { max } from '../series/series.js';
import {
  type Assessment,
  type Comparison,
  countTrailing,
  describeMedians,
  formatValue,
  MIN_OUTAGE_POINTS,
} from './comparison.js';
import { computeShift, hasRegressedBeforeDeploy, isSignificant } from './shift.js';

/**
 * Checks whether a series meets an objective. If the values have a unit such as `ms` or `%`, the objective's threshold
 * may be in that unit or in the base unit (seconds or a ratio), so both interpretations are tried.
 */
export function assessObjective(comparison: Comparison, objective: Objective): Assessment {
  const asWritten = assessBounds(comparison, objective);
  const scale = comparison.unit?.scale ?? 1;
  if (scale === 1) return (asWritten.says === 'well' && findScaleMismatch(comparison, objective)) || asWritten;
  const convert = (bound?: number) => (bound === undefined ? undefined : bound / scale);
  const inBaseUnit = assessBounds(comparison, { below: convert(objective.below), above: convert(objective.above) });
  const readings = [asWritten, inBaseUnit];
  const [worse, well] = ['worse', 'well'].map((outcome) => readings.find(({ says }) => says === outcome));
  if (worse || !well || asWritten.says === inBaseUnit.says) return worse ?? asWritten;
  const other = well === asWritten ? inBaseUnit : asWritten;
  if (!other.wasMissedBefore) return other;
  if (!isSignificant(computeShift(comparison.before, comparison.after))) return well;
  return {
    says: 'unknown',
    because: `${describeMedians(comparison)}; the metric is in ${comparison.unit?.symbol}, but the objective may not be: export the metric as plain numbers in the objective's unit`,
  };
}

type Bounds = Pick<Objective, 'below' | 'above'>;

/** Detects a threshold that the series meets as written, but would miss in the likely unit. */
function findScaleMismatch(comparison: Comparison, bounds: Bounds): Assessment | null {
  const rescaled = guessRescaledBounds(comparison.name, bounds);
  if (!rescaled || assessBounds(comparison, rescaled).says !== 'worse') return null;
  return {
    says: 'unknown',
    because: `${describeMedians(comparison)}; the objective and the metric seem to use different units: write the objective in the metric's unit`,
  };
}

/** Corrects a common unit mistake: confusing a ratio with a percentage, or milliseconds with seconds. */
function guessRescaledBounds(name: string, { below = 0, above = 0 }: Bounds): Bounds | null {
  if (above > 0.5 && above < 1) return { above: above * 100 };
  if (below >= 1 && /(?<![a-z])ratio/i.test(name)) return { below: below / 100 };
  return below >= 50 && /latency|duration|seconds/i.test(name) ? { below: below / 1000 } : null;
}

function assessBounds(
  comparison: Comparison,
  { below, above }: Bounds,
): Assessment & { readonly wasMissedBefore?: true } {
  const { before, after } = comparison;
  /** Returns how far a value is beyond the objective. The result is negative if the value meets it. */
  const getExcess = (value: number) =>
    Math.max(below === undefined ? -Infinity : value - below, above === undefined ? -Infinity : above - value);
  const misses = (value: number) => getExcess(value) >= 0;
  const formatBound = (word: string, bound?: number) =>
    bound === undefined
      ? []
      : `${word} ${Number(bound.toPrecision(12))}${comparison.unit ? ` ${comparison.unit.symbol}` : ''}`;
  const text = `${describeMedians(comparison)}; the objective is ${[formatBound('above', above), formatBound('below', below)].flat().join(' and ')}`;
  if (misses(median(after)))
    return misses(median(before))
      ? { says: 'unknown', because: `${text}, and was already missed before the deploy`, wasMissedBefore: true }
      : { says: 'worse', because: text };
  const [missedBefore, missedAfter] = [before.filter(misses), after.filter(misses)];
  const trailing = countTrailing(after, misses);
  const badDirection = (after.at(-1) ?? 0) >= (below ?? Infinity) ? 1 : -1;
  if (trailing >= MIN_OUTAGE_POINTS)
    return {
      says: trailing > 2 * missedBefore.length && !hasRegressedBeforeDeploy(before, badDirection) ? 'worse' : 'unknown',
      // Require a person's review, because this may be only a short burst. A query such as `rate()` averages over a
      // time window, so one burst can make several consecutive values miss the objective.
      needsReview: true,
      because: `${text}, and the last ${trailing} values miss the objective, ending at ${formatValue(after.at(-1) ?? 0, comparison)}`,
    };
  const isMoreFrequent = missedAfter.length / after.length > (2 * missedBefore.length) / before.length;
  const isMoreSevere = max(missedAfter.map(getExcess)) > 3 * max(missedBefore.map(getExcess));
  if (!isMoreFrequent && !isMoreSevere) return { says: 'well', because: text };
  return {
    says: 'unknown',
    because: `${text}, but ${missedAfter.length} of ${after.length} values miss the objective, compared with ${missedBefore.length} before the deploy`,
  };
}
