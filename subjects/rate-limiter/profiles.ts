import { PROFILES as REDIS } from '../redis/profiles.js';

/** Monitoring timings for the limiter, which are the same as those for its Redis. */
export const WATCH_TIMINGS = { real: REDIS.real.watch, fast: REDIS.fast.watch } as const;

/** Limit for the p95 decision latency. If a decision takes longer, it would be better to allow the call without one. */
export const MAX_P95_MS = 200;
