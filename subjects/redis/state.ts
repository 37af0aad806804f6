import type { Instant, Target } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { Service } from '../shared/processes/manager.js';
import type { ProcessStatus } from '../shared/processes/status.js';

/**
 * The state of a Redis or Valkey deployment at one moment. It may be a single server, a primary with replicas and
 * optional Sentinels, or a cluster.
 */
export interface RedisState {
  readonly at: Instant;
  readonly profile: ProfileName;
  readonly servers: readonly Server[];
  readonly sentinels: readonly Sentinel[];
  /** `null` if this is not a Redis Cluster. */
  readonly cluster: Reading<ClusterState> | null;
  /** The systemd units or containers that run the servers, on hosts that Medic can access. Omitted if unknown. */
  readonly units?: readonly Service[];
  /** Describes the load on Medic's own machine, if it was too busy to tell whether servers are slow. */
  readonly busy?: string;
}

/** A server that holds data, in any role. */
export interface Server {
  readonly name: Target;
  /** The `host:port` at which Medic queries the server. */
  readonly address: string;
  /**
   * Name of the replica set, shared by all servers that hold the same data. It is the name of their first known
   * primary.
   */
  readonly set: Target;
  readonly reach: Reading<Reachability>;
  readonly info: Reading<ServerInfo>;
  /** The last `INFO` that the server reported, or `null` if it has never responded. */
  readonly before: ServerInfo | null;
  /** Recent counter increases, or `null` if the counters have been read only once. */
  readonly lately: RecentCounters | null;
  /**
   * Settings from `CONFIG GET`, which some servers refuse. The last known values are kept while the server is not
   * responding.
   */
  readonly settings: Reading<Settings>;
  /** Settings that changed while Medic was monitoring, with the latest change of each. */
  readonly changes: readonly SettingChange[];
  readonly witness: Reading<ProcessStatus>;
}

/** The result of contacting a node with Medic's client. */
export type Reachability =
  /** The node responds. `usualMs` is its fastest response time so far. */
  | { readonly kind: 'answers'; readonly ms: number; readonly usualMs: number }
  /** The node is up but rejects Medic, for example because of a wrong password or too many clients. */
  | { readonly kind: 'refuses'; readonly why: string }
  | { readonly kind: 'silent'; readonly why: string; readonly since: Instant };

/** Parsed `INFO` output. */
export interface ServerInfo {
  readonly software: 'redis' | 'valkey';
  readonly version: string;
  readonly runId: string;
  readonly role: 'primary' | 'replica';
  readonly isLoading: boolean;
  readonly keys: number;
  /** Number of keys that have an expiry. */
  readonly expiring: number;
  /** The link to the primary, if this server is a replica. */
  readonly primary: PrimaryLink | null;
  /** The connected replicas, if this server is a primary. */
  readonly replicas: readonly ReplicaLink[];
  readonly memory: { readonly usedBytes: number; readonly maxBytes: number; readonly policy: string };
  readonly clients: { readonly connected: number; readonly max: number | null };
  readonly persistence: Persistence;
  readonly counts: Counts;
  /** Number of replicas that count towards `min-replicas-to-write`, or `null` if that is not set. */
  readonly goodReplicas: number | null;
}

/** A replica's link to its primary. */
export interface PrimaryLink {
  readonly address: string;
  readonly isUp: boolean;
  readonly isSyncing: boolean;
  /** Seconds since the last contact with the primary, or `null` if the link was never up. */
  readonly silentS: number | null;
  /** The replica's offset in the replication stream. */
  readonly offset: number;
}

/** A replica as its primary sees it. */
export interface ReplicaLink {
  readonly address: string;
  /** The replication state, such as `online`, `wait_bgsave` or `send_bulk`. */
  readonly state: string;
  /** Seconds since the replica's last acknowledgement. */
  readonly lagS: number;
  /** Bytes of the replication stream that the replica has not acknowledged. */
  readonly behindBytes: number;
}

export interface Persistence {
  readonly isAofOn: boolean;
  readonly isRdbFailing: boolean;
  readonly isAofFailing: boolean;
}

/** Counters since the server process started. */
export interface Counts {
  readonly evictedKeys: number;
  readonly rejectedClients: number;
  readonly fullSyncs: number;
  /** Number of rejected commands, by error prefix. */
  readonly refused: Readonly<Record<Refusal, number>>;
}

export const REFUSALS = ['OOM', 'MISCONF', 'NOREPLICAS', 'READONLY'] as const;
export type Refusal = (typeof REFUSALS)[number];

/** Recent increases of the counters. */
export interface RecentCounters extends Omit<Counts, 'fullSyncs'> {
  /**
   * Number of recent full syncs. It is measured over a longer window than the other counters, because each full sync
   * takes a while.
   */
  readonly fullSyncs: number;
}

/**
 * Settings that a repair may have to restore or that determine which data survives a restart, as returned by `CONFIG
 * GET`.
 */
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
  readonly reach: Reading<Reachability>;
  readonly watched: Reading<readonly MonitoredSet[]>;
  readonly witness: Reading<ProcessStatus>;
}

/** A replica set as one Sentinel sees it. */
export interface MonitoredSet {
  /** The Sentinel's name for the set, such as `mymaster`. */
  readonly name: string;
  readonly set: Target;
  /** The server that the Sentinel considers the primary. */
  readonly primary: Target;
  /** Sentinel flags, such as `master`, `s_down`, `o_down` and `failover_in_progress`. */
  readonly flags: readonly string[];
  readonly quorum: number;
  readonly others: number;
  readonly replicas: number;
  /** Time without a response after which the Sentinel considers the primary down. */
  readonly downAfterMs: number;
  readonly failoverTimeoutMs: number;
}

export interface ClusterState {
  readonly isOk: boolean;
  /** Number of the 16384 slots that have no working owner. */
  readonly uncoveredSlots: number;
  readonly nodes: readonly ClusterNode[];
}

export interface ClusterNode {
  readonly id: string;
  readonly address: string;
  readonly role: 'primary' | 'replica';
  /** ID of the primary, if this node is a replica. */
  readonly primaryId: string | null;
  readonly isFailing: boolean;
  readonly slots: number;
}
