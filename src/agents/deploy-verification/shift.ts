import { groupBy } from '../../util/group-by.js';
import { median } from '../../util/statistics.js';

export interface Shift {
  /** Median values before and after the point in time. */
  readonly before: number;
  readonly after: number;
  /** Z-score of the rank-sum test. Positive if the later values are higher. */
  readonly z: number;
}

/** Chance alone reaches this z-score about once in 700 comparisons. */
export const Z_THRESHOLD = 3;
/** Smaller changes in the median do not affect users, even if they are statistically significant. */
const MIN_RELATIVE_CHANGE = 0.1;

export const isSignificant = ({ before, after, z }: Shift, threshold = Z_THRESHOLD): boolean =>
  Math.abs(z) >= threshold && Math.abs(after - before) > MIN_RELATIVE_CHANGE * Math.abs(before);

/** Runs the Wilcoxon rank-sum test, which assumes no particular distribution. Ties count as half. */
export function computeShift(before: readonly number[], after: readonly number[]): Shift {
  const [earlier, later] = [groupBy(before, (value) => value), groupBy(after, (value) => value)];
  let [wins, lower] = [0, 0];
  for (const value of Float64Array.from(new Set([...earlier.keys(), ...later.keys()])).sort()) {
    const ties = earlier.get(value)?.length ?? 0;
    wins += (later.get(value)?.length ?? 0) * (lower + ties / 2);
    lower += ties;
  }
  const pairs = before.length * after.length;
  const spread = Math.sqrt((pairs * (before.length + after.length + 1)) / 12);
  return { before: median(before), after: median(after), z: spread === 0 ? 0 : (wins - pairs / 2) / spread };
}

/** Runs the rank-sum test on the two halves of the window before the deploy. */
export function hasRegressedBeforeDeploy(before: readonly number[], bad: number): boolean {
  const half = Math.floor(before.length / 2);
  const shift = computeShift(before.slice(0, half), before.slice(half));
  // Half as many samples give a smaller z-score, so the threshold is lowered.
  return isSignificant(shift, Z_THRESHOLD / Math.SQRT2) && bad * shift.z > 0;
}
