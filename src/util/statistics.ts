/** Returns the median, which is the mean of the two middle values if their number is even. Returns 0 for no values. */
export function median(values: readonly number[]): number {
  const [lower, upper] = findMiddle(values);
  return ((lower ?? 0) + (upper ?? 0)) / 2;
}

/**
 * Returns the median, taking the lower of two middle values so that the result is an actual measurement. A `null` value
 * stands for a duration whose end was never reached, and sorts last.
 */
export const lowerMedian = (values: readonly (number | null)[]): number | null => findMiddle(values)[0];

/** Returns a quantile by the nearest-rank method, or `null` for no values. `share` is above 0 and at most 1. */
export const quantile = (values: readonly number[], share: number): number | null =>
  [...values].sort((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? null;

function findMiddle(values: readonly (number | null)[]): [number | null, number | null] {
  const sorted = [...values].sort((a, b) => (a ?? Number.POSITIVE_INFINITY) - (b ?? Number.POSITIVE_INFINITY));
  return [sorted[Math.floor((sorted.length - 1) / 2)] ?? null, sorted[Math.floor(sorted.length / 2)] ?? null];
}
