import { PROFILES as REDIS } from '../redis/profiles.js';

/** The limiter is sampled as often as its Redis. */
export const WATCH_TIMINGS = { real: REDIS.real.watch, fast: REDIS.fast.watch } as const;

/** Limit for the p95 decision latency. A call that waits longer would be better allowed through. */
export const MAX_P95_MS = 200;
