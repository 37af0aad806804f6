import type { Tier } from '../../../src/subject/protocol.js';

export interface Remembering<T> {
  readonly look: (signal?: AbortSignal) => Promise<T>;
  /** How long a whole answer stands. */
  readonly everyMs: number;
  /** Epoch ms. */
  readonly clock: () => number;
  /** What is not whole is looked at again at once. */
  readonly isWhole: (seen: T) => boolean;
}

/** A look for a picture of the tier. */
export type TierLook<T> = (tier: Tier, signal?: AbortSignal) => Promise<T>;

/**
 * A look at what changes seldom: for the patrol the last answer stands for a while, with the time at which it was given. A
 * ticket rules, acts and proves on what it sees, so for it everything is asked anew.
 */
export function remembered<T>({ look, everyMs, clock, isWhole }: Remembering<T>): TierLook<T> {
  let last: { readonly at: number; readonly seen: T } | null = null;
  return async (tier, signal) => {
    const now = clock();
    if (tier === 'vitals' && last && now - last.at < everyMs) return last.seen;
    const seen = await look(signal);
    last = isWhole(seen) ? { at: now, seen } : null;
    return seen;
  };
}
