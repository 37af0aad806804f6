/** Result of {@link minimise}. `runs` is the number of subsets that were tested. */
export interface MinimiseResult<T> {
  items: T[];
  runs: number;
}

export interface MinimiseOptions<T> {
  /** The failing input. */
  items: readonly T[];
  /** Checks whether a subset fails in the same way as the full sequence. */
  fails: (items: T[]) => boolean;
  /** Maximum number of calls to `fails`. The search then returns its best result so far. */
  maxRuns: number;
}

/**
 * Finds a small subset of `items` that still fails, by removing ever smaller chunks (delta debugging, Zeller 2002). If
 * the search ends before `maxRuns`, no single remaining item can be removed.
 */
export function minimise<T>({ items, fails, maxRuns }: MinimiseOptions<T>): MinimiseResult<T> {
  let kept = [...items];
  let runs = 0;
  for (let size = Math.ceil(kept.length / 2); size >= 1 && runs < maxRuns; ) {
    let hasShrunk = false;
    for (let at = 0; at < kept.length && runs < maxRuns; ) {
      const rest = [...kept.slice(0, at), ...kept.slice(at + size)];
      runs += 1;
      if (fails(rest)) {
        kept = rest;
        hasShrunk = true;
      } else at += size;
    }
    if (size > 1) size = Math.min(size >> 1, Math.max(1, kept.length));
    else if (!hasShrunk) break;
  }
  return { items: kept, runs };
}
