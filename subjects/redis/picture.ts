import type { Instant, Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { Service } from '../shared/processes/manager.js';
import type { ProcessStatus } from '../shared/processes/status.js';

/** What is known of a Redis, or a Valkey, at one moment: one server, a primary with replicas, with Sentinels, or a cluster. */
export interface RedisPicture {
  readonly at: Instant;
  readonly profile: ProfileName;
  readonly servers: readonly Server[];
  readonly sentinels: readonly Sentinel[];
  /** `null`: it is no Redis Cluster. */
  readonly cluster: Reading<ClusterState> | null;
  /** What runs its servers, on hosts that can be asked. Absent: nobody knows. */
  readonly units?: readonly Service[];
  /** This machine was too busy to tell whether others are slow. Absent: it was not. */
  readonly busy?: string;
}

/** A server that holds data, whatever its role. */
export interface Server {
  readonly name: Target;
  /** `host:port`, where we ask it. */
  readonly address: string;
  /** The servers that hold the same data have the same one: the name of the first that was known as their primary. */
  readonly set: Target;
  readonly reach: Reading<Reach>;
  readonly info: Reading<ServerInfo>;
  /** What it said when it last said something; `null`: it never did. */
  readonly before: ServerInfo | null;
  /** What its counters did lately; `null`: they were read once. */
  readonly lately: Lately | null;
  /** By `CONFIG GET`, which some servers refuse. The last known ones stay while it is silent. */
  readonly settings: Reading<Settings>;
  /** Settings that changed while Medic watched, the latest change of each. */
  readonly changes: readonly SettingChange[];
  readonly witness: Reading<ProcessStatus>;
}

/** How our client was met. */
export type Reach =
  /** `usualMs`: the quickest answer so far. */
  | { readonly kind: 'answers'; readonly ms: number; readonly usualMs: number }
  /** It is there and refuses us: a wrong password, too many clients. */
  | { readonly kind: 'refuses'; readonly why: string }
  | { readonly kind: 'silent'; readonly why: string; readonly since: Instant };

/** What `INFO` says. */
export interface ServerInfo {
  readonly software: 'redis' | 'valkey';
  readonly version: string;
  readonly runId: string;
  readonly role: 'primary' | 'replica';
  readonly isLoading: boolean;
  readonly keys: number;
  /** Of them, those that go by themselves. */
  readonly expiring: number;
  /** Of a replica. */
  readonly primary: PrimaryLink | null;
  /** Of a primary. */
  readonly replicas: readonly ReplicaLink[];
  readonly memory: { readonly usedBytes: number; readonly maxBytes: number; readonly policy: string };
  readonly clients: { readonly connected: number; readonly max: number | null };
  readonly persistence: Persistence;
  readonly counts: Counts;
  /** Replicas that are close enough for `min-replicas-to-write`; `null`: it is not set. */
  readonly goodReplicas: number | null;
}

/** A replica's way to its primary. */
export interface PrimaryLink {
  readonly address: string;
  readonly isUp: boolean;
  readonly isSyncing: boolean;
  /** Since it last heard of it; `null`: the link was never up. */
  readonly silentS: number | null;
  /** How much of the stream it has. */
  readonly offset: number;
}

/** A replica as its primary sees it. */
export interface ReplicaLink {
  readonly address: string;
  /** `online`, `wait_bgsave`, `send_bulk` */
  readonly state: string;
  /** Since its last acknowledgement. */
  readonly lagS: number;
  /** How much of the stream it has not acknowledged. */
  readonly behindBytes: number;
}

export interface Persistence {
  readonly isAofOn: boolean;
  readonly isRdbFailing: boolean;
  readonly isAofFailing: boolean;
}

/** Counted since the start of its process. */
export interface Counts {
  readonly evictedKeys: number;
  readonly rejectedClients: number;
  readonly fullSyncs: number;
  /** Refused commands, by the first word of the error. */
  readonly refused: Readonly<Record<Refusal, number>>;
}

export const REFUSALS = ['OOM', 'MISCONF', 'NOREPLICAS', 'READONLY'] as const;
export type Refusal = (typeof REFUSALS)[number];

/** By how much counters rose. */
export interface Lately extends Omit<Counts, 'fullSyncs'> {
  /** Within a longer time than the others, as each takes its time. */
  readonly fullSyncs: number;
}

/** Settings that a repair may have to put back, and those that say what a restart brings back; as `CONFIG GET` has them. */
export type Settings = Readonly<Partial<Record<SettingName, string>>>;

export const SETTINGS = [
  'maxmemory',
  'maxmemory-policy',
  'maxclients',
  'min-replicas-to-write',
  'min-replicas-max-lag',
  'stop-writes-on-bgsave-error',
  'client-output-buffer-limit',
  'repl-backlog-size',
  'save',
  'appendonly',
] as const;
export type SettingName = (typeof SETTINGS)[number];

export interface SettingChange {
  readonly name: SettingName;
  readonly was: string;
  readonly now: string;
  readonly at: Instant;
}

export interface Sentinel {
  readonly name: Target;
  readonly address: string;
  readonly reach: Reading<Reach>;
  readonly watched: Reading<readonly Watched[]>;
  readonly witness: Reading<ProcessStatus>;
}

/** A set of servers as one Sentinel sees it. */
export interface Watched {
  /** `mymaster` */
  readonly name: string;
  readonly set: Target;
  /** Of whom it takes for the primary. */
  readonly primary: Target;
  /** `master`, `s_down`, `o_down`, `failover_in_progress` */
  readonly flags: readonly string[];
  readonly quorum: number;
  readonly others: number;
  readonly replicas: number;
  /** After so much silence it takes the primary for dead. */
  readonly downAfterMs: number;
  readonly failoverTimeoutMs: number;
}

export interface ClusterState {
  readonly isOk: boolean;
  /** Of 16384. */
  readonly uncoveredSlots: number;
  readonly nodes: readonly ClusterNode[];
}

export interface ClusterNode {
  readonly id: string;
  readonly address: string;
  readonly role: 'primary' | 'replica';
  /** Of a replica. */
  readonly primaryId: string | null;
  readonly isFailing: boolean;
  readonly slots: number;
}
