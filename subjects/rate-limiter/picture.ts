import type { Instant, Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { RedisPicture } from '../redis/picture.js';
import type { ProcessStatus } from '../shared/processes/status.js';

/** What is known of a rate limiter at one moment: its nodes, how its clients are served, and the Redis in which it counts. */
export interface LimiterPicture {
  readonly at: Instant;
  readonly profile: ProfileName;
  readonly nodes: readonly LimiterNode[];
  readonly clients: Reading<Clients>;
  readonly redis: RedisPicture;
}

export interface LimiterNode {
  readonly name: Target;
  readonly address: string;
  /** It is there to be added: that it does not run is as it should be. */
  readonly isSpare: boolean;
  /** What it says of itself. */
  readonly status: Reading<NodeStatus | Silence>;
  readonly witness: Reading<ProcessStatus>;
}

export interface Silence {
  /** `connection refused`, `no answer within 900 ms` */
  readonly silent: string;
}

export interface NodeStatus {
  /** The revision that was deployed. */
  readonly revision: string;
  /** How far its clock is ahead of ours, in ms. This is a lower bound: the round trip is not counted as skew. */
  readonly clockAheadMs: number;
  /** Decisions and calls to Redis in the last seconds. */
  readonly lately: Readonly<Record<'allowed' | 'refused' | 'failed' | 'redisCalls', number>>;
  /** Refusals that hold for a while, so that Redis need not be asked again. */
  readonly cache: { readonly entries: number; readonly capacity: number };
  /** Limits that somebody changed since the deploy. */
  readonly changedLimits: readonly LimitChange[];
}

/** Each as `10/1000ms`; `-`: there is none of its own. */
export interface LimitChange {
  readonly key: string;
  readonly was: string;
  readonly now: string;
}

/** By the word of the clients, who know what was agreed. */
export interface Clients {
  readonly tenants: readonly Tenant[];
  /** Of 100 calls of those that keep to it, 95 were answered within this time; `null`: there were none. */
  readonly p95Ms: number | null;
}

/** What was counted in the last seconds. */
export interface Tenant {
  readonly key: string;
  readonly calls: number;
  /** Nobody could decide. */
  readonly failed: number;
  /** Let through although the limit was reached. */
  readonly over: number;
  /** Refused although it was not. */
  readonly wronglyRefused: number;
}
