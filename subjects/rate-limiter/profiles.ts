import { PROFILES as REDIS } from '../redis/profiles.js';

/** Monitoring timings for the limiter, which are the same as those for its Redis. */
export const WATCH_TIMINGS = { real: REDIS.real.watch, fast: REDIS.fast.watch } as const;

/**
 * Limit for the p95 latency of rate limit decisions. Above this, clients would be better off skipping the rate limiter
 * than waiting for it.
 */
export const MAX_P95_MS = 200;
