/** Refusals that hold for a while, so that Redis need not be asked again. */
export interface RefusalCache {
  /** How long this key is still refused; 0: nobody knows, ask. */
  refusedForMs(key: string): number;
  /** It has a refusal of this key, be it one that is over. */
  has(key: string): boolean;
  keep(key: string, forMs: number): void;
  clear(): void;
  size(): number;
}

/**
 * When it is full, the refusal that is over first has to go: the long ones save most calls. So once it is full of refusals for a day, it
 * keeps none for a second, and those are the many. That is the flaw of this service which a repair has to find.
 *
 * @param now - ms, of a clock that never jumps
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
    keep(key, forMs) {
      until.set(key, now() + forMs);
      if (until.size > capacity) until.delete([...until.keys()].reduce(isOverFirst));
    },
    clear: () => until.clear(),
    size: () => [...until.keys()].filter((key) => leftMs(key) > 0).length,
  };
}
