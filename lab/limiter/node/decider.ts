import { randomUUID } from 'node:crypto';
import { getLimit } from '../limits.js';
import type { LiveConfig } from '../live-config.js';
import type { RecentCounters } from '../recent-counters.js';
import type { RefusalCache } from './cache.js';
import type { LimitStore } from './redis.js';
import type { LimiterCounter } from './status.js';

/** The rate limiter's decision on one call. */
export type Decision =
  | { readonly kind: 'allowed' }
  | { readonly kind: 'refused'; readonly retryMs: number }
  /** The call was neither allowed nor refused, for example because Redis timed out. */
  | { readonly kind: 'failed'; readonly why: string };

export interface DeciderDeps {
  readonly getLiveConfig: () => LiveConfig;
  readonly store: LimitStore;
  readonly cache: RefusalCache;
  readonly counts: RecentCounters<LimiterCounter>;
  /** Returns epoch milliseconds, which determine the window that a call falls in. */
  readonly clock: () => number;
}

/**
 * Creates a function that allows or refuses a call. It uses a cached refusal if there is one, and otherwise checks the
 * key's sliding window in Redis.
 *
 * When a cached refusal expires, one call queries Redis while the other calls for that key wait. If they all queried at
 * once, Redis would slow down so much that refusals would expire before they could be cached.
 */
export function createDecider({ getLiveConfig, store, cache, counts, clock }: DeciderDeps) {
  const renewals = new Map<string, Promise<Decision>>();

  async function decide(key: string): Promise<Decision> {
    while (renewals.has(key)) await renewals.get(key);
    const keptMs = cache.refusedForMs(key);
    if (keptMs > 0) return { kind: 'refused', retryMs: keptMs };
    if (!cache.has(key)) return decideWithRedis(key);
    const renewal = decideWithRedis(key).finally(() => renewals.delete(key));
    renewals.set(key, renewal);
    return renewal;
  }

  async function decideWithRedis(key: string): Promise<Decision> {
    const { window, limits } = getLiveConfig();
    const { limit, windowMs } = getLimit(limits, key);
    const requestedAt = clock();
    counts.add('redisCalls');
    const [mayPass = 0, retryMs = windowMs] = await store.run(window, `calls:${key}`, [
      ...[requestedAt, windowMs, limit].map(String),
      randomUUID(),
    ]);
    if (mayPass === 1) return { kind: 'allowed' };
    cache.set(key, requestedAt + retryMs - clock());
    return { kind: 'refused', retryMs };
  }

  return async (key: string): Promise<Decision> => {
    const decision = await decide(key).catch((error: Error): Decision => ({ kind: 'failed', why: error.message }));
    counts.add(decision.kind);
    return decision;
  };
}
