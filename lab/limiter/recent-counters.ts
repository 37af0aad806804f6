/** Named counters over the last two seconds. */
export interface RecentCounters<Name extends string> {
  add(name: Name, by?: number): void;
  /** Returns the sums for the current second and the {@link WINDOW_S} seconds before it. */
  sums(): Readonly<Record<Name, number>>;
}

/** Seconds of history that the counters keep. It is short so that failure counts drop soon after a problem ends. */
export const WINDOW_S = 1;

/**
 * Creates the counters.
 *
 * @param now - A monotonic clock in milliseconds.
 */
export function createRecentCounters<Name extends string>(
  names: readonly Name[],
  now: () => number,
): RecentCounters<Name> {
  const nothing = () => Object.fromEntries(names.map((name) => [name, 0])) as Record<Name, number>;
  const seconds = new Map<number, Record<Name, number>>();
  const oldest = () => Math.floor(now() / 1_000) - WINDOW_S;
  return {
    add(name, by = 1) {
      const second = Math.floor(now() / 1_000);
      const counts = seconds.get(second) ?? nothing();
      counts[name] += by;
      seconds.set(second, counts);
      for (const key of seconds.keys()) if (key < oldest()) seconds.delete(key);
    },
    sums() {
      const sums = nothing();
      for (const [second, counts] of seconds)
        if (second >= oldest()) for (const name of names) sums[name] += counts[name];
      return sums;
    },
  };
}
