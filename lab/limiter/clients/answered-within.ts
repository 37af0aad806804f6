/** Tracks call latencies over the last two seconds. */
export interface Times {
  add(ms: number): void;
  /** Returns the p95 latency, or `null` if no call completed. */
  p95(): number | null;
}

export function answeredWithin(now: () => number): Times {
  let taken: readonly { readonly at: number; readonly ms: number }[] = [];
  const recent = () => taken.filter(({ at }) => at > now() - 2_000);
  return {
    add(ms) {
      taken = [...recent(), { at: now(), ms }];
    },
    p95() {
      const sorted = recent()
        .map(({ ms }) => ms)
        .sort((a, b) => a - b);
      const found = sorted[Math.floor(sorted.length * 0.95)];
      return found === undefined ? null : Math.round(found);
    },
  };
}
