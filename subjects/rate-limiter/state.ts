import type { Instant, Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { RedisState } from '../redis/state.js';
import type { ProcessStatus } from '../shared/processes/status.js';

export interface LimiterState {
  readonly at: Instant;
  readonly profile: ProfileName;
  readonly nodes: readonly LimiterNode[];
  readonly clients: Reading<ClientReport>;
  readonly redis: RedisState;
}

export interface LimiterNode {
  readonly name: Target;
  readonly address: string;
  /** True for a standby node that can be added. It is not expected to be running. */
  readonly isSpare: boolean;
  readonly status: Reading<NodeStatus | NoResponse>;
  readonly witness: Reading<ProcessStatus>;
}

export interface NoResponse {
  /** The reason there was no response, such as `connection refused` or a timeout. */
  readonly silent: string;
}

export interface NodeStatus {
  readonly revision: string;
  /**
   * How far the node's clock is ahead of Medic's, in milliseconds. The real skew may be larger, because any offset that
   * the request's round-trip time could explain is excluded.
   */
  readonly clockAheadMs: number;
  /** Counts of decisions and Redis calls in the last few seconds. */
  readonly lately: Readonly<Record<'allowed' | 'refused' | 'failed' | 'redisCalls', number>>;
  /** The cache of rejections. A rejection stays valid for a while, so caching it avoids Redis calls. */
  readonly cache: { readonly entries: number; readonly capacity: number };
  /** Limits that were changed since the deploy. */
  readonly changedLimits: readonly LimitChange[];
}

/** A changed limit. Values look like `10/1000ms`, and `-` means that the key has no limit of its own. */
export interface LimitChange {
  readonly key: string;
  readonly was: string;
  readonly now: string;
}

/** Clients know what their limits should be, so they can detect wrong decisions. */
export interface ClientReport {
  readonly tenants: readonly Tenant[];
  /** The p95 latency of calls from clients that stay within their limits, or `null` if there were none. */
  readonly p95Ms: number | null;
}

/** One tenant's call counts for the last few seconds. */
export interface Tenant {
  readonly key: string;
  readonly calls: number;
  /** Calls for which no node returned an allow-or-refuse decision. */
  readonly failed: number;
  /** Calls that were allowed although the limit was reached. */
  readonly over: number;
  /** Calls that were refused although the limit was not reached. */
  readonly wronglyRefused: number;
}
