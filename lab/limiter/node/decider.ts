import { randomUUID } from 'node:crypto';
import type { Lately } from '../lately.js';
import { limitOf } from '../limits.js';
import type { Live } from '../live.js';
import type { RefusalCache } from './cache.js';
import type { LimitStore } from './redis.js';
import type { Count } from './status.js';

/** What becomes of one call. */
export type Decision =
  | { readonly kind: 'allowed' }
  | { readonly kind: 'refused'; readonly retryMs: number }
  /** Nobody could decide. */
  | { readonly kind: 'failed'; readonly why: string };

export interface DeciderDeps {
  readonly live: () => Live;
  readonly store: LimitStore;
  readonly cache: RefusalCache;
  readonly counts: Lately<Count>;
  /** Epoch ms; the calls of a window are told apart by it. */
  readonly clock: () => number;
}

/**
 * Decides from the cache where it can, else by the window in Redis. When a refusal is over, one call asks and the others of its key wait
 * for that: all at once would make Redis late, and a late refusal is over before it is kept.
 */
export function createDecider({ live, store, cache, counts, clock }: DeciderDeps) {
  const renewals = new Map<string, Promise<Decision>>();

  async function decide(key: string): Promise<Decision> {
    while (renewals.has(key)) await renewals.get(key);
    const keptMs = cache.refusedForMs(key);
    if (keptMs > 0) return { kind: 'refused', retryMs: keptMs };
    if (!cache.has(key)) return ask(key);
    const renewal = ask(key).finally(() => renewals.delete(key));
    renewals.set(key, renewal);
    return renewal;
  }

  async function ask(key: string): Promise<Decision> {
    const { window, limits } = live();
    const { limit, windowMs } = limitOf(limits, key);
    const askedAt = clock();
    counts.add('redisCalls');
    const [mayPass = 0, retryMs = windowMs] = await store.run(window, `calls:${key}`, [
      ...[askedAt, windowMs, limit].map(String),
      randomUUID(),
    ]);
    if (mayPass === 1) return { kind: 'allowed' };
    cache.keep(key, askedAt + retryMs - clock());
    return { kind: 'refused', retryMs };
  }

  return async (key: string): Promise<Decision> => {
    const decision = await decide(key).catch((error: Error): Decision => ({ kind: 'failed', why: error.message }));
    counts.add(decision.kind);
    return decision;
  };
}
