/**
 * Caches the rate limiter's refusals by key until they expire, so that further calls for a refused key do not query
 * Redis.
 */
export interface RefusalCache {
  /**
   * Returns the time until a key's cached refusal expires. Returns 0 if no refusal is cached, in which case Redis must
   * be queried.
   */
  refusedForMs(key: string): number;
  /** Checks whether a key has a cached refusal, even an expired one. */
  has(key: string): boolean;
  set(key: string, forMs: number): void;
  clear(): void;
  size(): number;
}

/**
 * Creates a cache of rate limit refusals. When full, it evicts the refusal that expires first, because long-lived
 * refusals save the most Redis queries. Once the cache is full of day-long refusals, it cannot keep the far more common
 * one-second refusals. This flaw is deliberate, for Medic to diagnose and repair.
 *
 * @param now - A monotonic clock in milliseconds.
 */
export function createRefusalCache({
  capacity,
  now,
}: {
  readonly capacity: number;
  readonly now: () => number;
}): RefusalCache {
  const until = new Map<string, number>();
  const leftMs = (key: string) => Math.max(0, (until.get(key) ?? 0) - now());
  const isOverFirst = (a: string, b: string) => (leftMs(b) < leftMs(a) ? b : a);
  return {
    refusedForMs: leftMs,
    has: (key) => until.has(key),
    set(key, forMs) {
      until.set(key, now() + forMs);
      if (until.size > capacity) until.delete([...until.keys()].reduce(isOverFirst));
    },
    clear: () => until.clear(),
    size: () => [...until.keys()].filter((key) => leftMs(key) > 0).length,
  };
}
