import { median } from '../../util/median.js';

/** The difference between the values before and after a point in time. */
export interface Shift {
  readonly before: number;
  readonly after: number;
  /** Z-score of the rank-sum test. Positive if the later values are higher. */
  readonly z: number;
}

/** Runs the Wilcoxon rank-sum test, which assumes no particular distribution. Ties count as half. */
export function computeShift(before: readonly number[], after: readonly number[]): Shift {
  const wins = after.reduce((sum, value) => sum + countWins(value, before), 0);
  const pairs = before.length * after.length;
  const spread = Math.sqrt((pairs * (before.length + after.length + 1)) / 12);
  return { before: median(before), after: median(after), z: spread === 0 ? 0 : (wins - pairs / 2) / spread };
}

const countWins = (value: number, others: readonly number[]): number =>
  others.reduce((sum, other) => sum + (value > other ? 1 : value === other ? 0.5 : 0), 0);
