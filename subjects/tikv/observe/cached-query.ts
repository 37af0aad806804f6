import type { ObservationTier } from '../../../src/subject/observer.js';

interface CacheOptions<T> {
  readonly everyMs: number;
  readonly clock: () => number;
  /** Incomplete results are not cached. By default, every result is complete. */
  readonly isComplete?: (seen: T) => boolean;
  /** Checks whether the cached result must be replaced before it expires. */
  readonly isOutdated?: () => boolean;
}

/** A query that may return a cached result if `tier` is `vitals`, which means routine monitoring. */
export type TieredQuery<T> = (tier: ObservationTier, signal?: AbortSignal) => Promise<T>;

/**
 * Caches a query for data that rarely changes. Routine monitoring reuses the last result, with its original timestamp,
 * until it expires. Work on an incident always gets fresh data, because repairs and their verification depend on it.
 */
export function createCachedQuery<T>(
  { everyMs, clock, isComplete, isOutdated }: CacheOptions<T>,
  query: (signal?: AbortSignal) => Promise<T>,
): TieredQuery<T> {
  let last: { readonly at: number; readonly seen: T } | null = null;
  return async (tier, signal) => {
    const now = clock();
    if (tier === 'vitals' && last && now - last.at < everyMs && !isOutdated?.()) return last.seen;
    const seen = await query(signal);
    last = isComplete?.(seen) === false ? null : { at: now, seen };
    return seen;
  };
}
