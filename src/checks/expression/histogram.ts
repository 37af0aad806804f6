import { memoize } from '../../domain/memoize.js';
import { type Series, toSeries, Unknown } from './value.js';

/** Sums the series of a `_bucket` metric, grouped by the upper bound of their bucket. */
export function sumBuckets(metric: unknown): readonly Series[] {
  const counts = new Map<string, Omit<Series, 'value'> & { value: number }>();
  for (const { labels, value } of toSeries(metric)) {
    if (labels.le === undefined) throw new Unknown('invalid', 'quantile() needs the `_bucket` metric of a histogram');
    const sum = counts.get(labels.le);
    if (sum) sum.value += value;
    else counts.set(labels.le, { key: labels.le, labels: { le: labels.le }, value });
  }
  return [...counts.values()];
}

const parseBound = memoize((text: string) => (/inf/i.test(text) ? Number.POSITIVE_INFINITY : Number(text)), 2_000);

/**
 * Estimates a quantile from cumulative buckets, by linear interpolation within the bucket that contains it.
 *
 * @returns NaN if there were no observations.
 */
export function estimateQuantile(quantile: number, series: readonly Series[]): number {
  const buckets = series
    .map(({ key, value }) => ({ bound: parseBound(key), count: value }))
    .sort((a, b) => a.bound - b.bound);
  const rank = quantile * (buckets.at(-1)?.count ?? 0);
  if (rank === 0) return Number.NaN;
  let lower = { bound: 0, count: 0 };
  for (const upper of buckets) {
    if (upper.bound === Number.POSITIVE_INFINITY) break;
    if (upper.count >= rank)
      return lower.bound + ((upper.bound - lower.bound) * (rank - lower.count)) / (upper.count - lower.count);
    lower = upper;
  }
  return lower.bound;
}
