import type { LimitChange } from '../limits.js';

/** A node's response to `GET /status`. */
export interface LimiterStatus {
  readonly name: string;
  readonly revision: string;
  /** The node's current time in epoch milliseconds. */
  readonly clock: number;
  /** Counts of decisions and Redis calls in the last two seconds. */
  readonly lately: Readonly<Record<LimiterCounter, number>>;
  /** Limits that have been changed since the deploy. */
  readonly changedLimits: readonly LimitChange[];
  readonly cache: { readonly entries: number; readonly capacity: number };
}

/**
 * Names of a node's counters. `redisCalls` counts the decisions that queried Redis instead of coming from the cache.
 */
export const LIMITER_COUNTERS = ['allowed', 'refused', 'failed', 'redisCalls'] as const;
export type LimiterCounter = (typeof LIMITER_COUNTERS)[number];
