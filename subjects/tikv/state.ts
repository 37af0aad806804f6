import type { Instant } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { HostsState } from '../shared/host-diagnostics/view.js';
import type { ProcessStatus } from '../shared/processes/status.js';

/** This is plain JSON, because it is stored with a ticket as evidence. */
export interface TikvState extends HostsState {
  /** Start time of the observation. Ages are measured relative to it. */
  readonly at: Instant;
  /** Which set of timing thresholds applies: `real` for TiKV's defaults, or `fast` for the sped-up simulator. */
  readonly profile: ProfileName;
  readonly health: ClusterHealth;
  /** Missing unless requested, because fetching all regions from PD is too expensive for every sample. */
  readonly placement: Reading<Placement>;
  /** The regions that have lost most of their voters. Omitted unless enough stores are down for that to be possible. */
  readonly majorityLoss?: Reading<MajorityLoss>;
  /** Read only for a ticket, and only while a store does not respond. */
  readonly admission?: Reading<Admission>;
  /**
   * A message saying that Medic's machine is overloaded. Set only if the cluster also runs on that machine and no node
   * is down. The overload can delay heartbeats, so timing-based health checks then report unknown instead of failing.
   */
  readonly late?: string;
}

/** The settings by which PD decides whether a starting store may join. */
export interface Admission {
  readonly clusterVersion: string;
  /** PD's `strictly-match-label`: a store's label keys must be exactly the location labels. */
  readonly isStrict: boolean;
  readonly locationLabels: readonly string[];
}

export interface MajorityLoss {
  /** Number of regions that have no majority of voters on the remaining stores. */
  readonly regions: number;
  /** Set if only some of the regions were listed, so that `regions` is a lower bound. */
  readonly isPartial?: true;
  /** The down stores that have voting replicas of the regions that lost their majority. */
  readonly stores: readonly string[];
}

export interface ClusterHealth {
  /** One entry per PD member in the inventory. */
  readonly pd: readonly PdMember[];
  /** Every member that PD last listed. Omitted if no list was ever read, and in states saved by Medic 0.5 or earlier. */
  readonly pdVoters?: readonly PdVoter[];
  /** Leadership as the PD leader reports it. Missing if no member could reach a leader. */
  readonly leadership: Reading<PdLeadership>;
  /** Set if PD reports a cluster ID that differs from the one that Medic first saw. */
  readonly clusterIdChange?: { readonly expected: string; readonly found: string };
  /** One entry per store in the inventory, followed by stores that only PD knows. */
  readonly stores: readonly Store[];
  readonly regions: Regions;
  /** Medic's own reads, which write nothing. Omitted in cluster states saved by Medic 0.6 or earlier. */
  readonly reads?: Reading<TestReads>;
  readonly probe: Reading<Probe>;
  /** Client metrics by serving store. Omitted if no source of client metrics is configured. */
  readonly clients?: Reading<ClientStatsByStore>;
  readonly scheduling: Scheduling;
  readonly trends: Trends;
}

/** Medic may fail to fetch one field of PD's scheduler configuration and still have the others. */
export interface Scheduling {
  /** Names of the schedulers that exist, paused ones included. */
  readonly schedulers: Reading<readonly string[]>;
  readonly paused: Reading<readonly string[]>;
  readonly limits: Reading<ScheduleLimits>;
  /** IDs of the stores that each evict-leader or grant-leader scheduler applies to, keyed by scheduler name. */
  readonly held: Reading<Readonly<Record<string, readonly string[]>>>;
  /** Replica counts and placement constraints. Omitted in cluster states saved by Medic 0.1. */
  readonly copies?: Reading<ReplicaRules>;
}

/** The requirements of the placement rules, or of `max-replicas` if there are no rules. */
export interface ReplicaRules {
  /** The lowest and highest voter counts of any key range. With one voter, losing its store loses the data. */
  readonly fewestVoters: number;
  readonly mostVoters: number;
  /** The distinct sets of label constraints that allow a store to be a leader. An empty set allows every store. */
  readonly leadersOn: readonly (readonly LabelConstraint[])[];
  /** What the placement rules require, without duplicates. Omitted in cluster states saved by Medic 0.1. */
  readonly demands?: readonly PlacementDemand[];
  /** The labels by which PD separates replicas. Omitted in cluster states saved by Medic 0.1. */
  readonly locationLabels?: readonly string[];
  /** The groups of rules that restrict where the leaders of all regions may be. Omitted if there are none. */
  readonly leaderLimits?: readonly LeaderLimit[];
}

export interface LeaderLimit {
  readonly group: string;
  /** The rules whose replicas may lead. */
  readonly rules: readonly { readonly id: string; readonly constraints: readonly LabelConstraint[] }[];
}

/** How many replicas a placement rule asks for, and which stores may hold them. */
export interface PlacementDemand {
  /** Names the first rule that has this requirement, such as `rule pd/default` or `max-replicas`. */
  readonly rule: string;
  /** That rule's group. Omitted if placement rules are off, and in cluster states saved by earlier versions. */
  readonly group?: string;
  readonly count: number;
  readonly constraints: readonly LabelConstraint[];
  /**
   * The location label keys, up to and including the rule's `isolation-level`. No two replicas of a region may be on
   * stores that have the same values for all of these labels.
   */
  readonly isolation: readonly string[];
}

export interface LabelConstraint {
  readonly key: string;
  /** The label constraint's operator: `in`, `notIn`, `exists` or `notExists`. */
  readonly op: string;
  readonly values: readonly string[];
}

export interface ScheduleLimits {
  /** PD's `leader-schedule-limit` on concurrent transfers. 0 stops them all, even those for graceful stops. */
  readonly leaders: number;
  /** PD's `halt-scheduling`. */
  readonly halted: boolean;
  /** PD's `region-schedule-limit` and `replica-schedule-limit`. `null` if PD omitted the value. */
  readonly regions: number | null;
  readonly replicas: number | null;
  /** PD's `low-space-ratio`: the used share of a disk at which PD stops adding replicas to it. Omitted if not reported. */
  readonly lowSpaceRatio?: number;
  /** Number of peers that a store may add and remove per minute, by store ID. */
  readonly stores: Readonly<Record<string, { readonly 'add-peer': number; readonly 'remove-peer': number }>>;
}

/** Changes that Medic has tracked across its polls of the cluster. The first poll has no history to compare with. */
export interface Trends {
  /**
   * Slow scores that rose while Medic was monitoring and are still elevated, or were elevated within the last region
   * heartbeat interval. Scores that were already high when monitoring began are not listed.
   */
  readonly rises: Reading<readonly ScoreRise[]>;
  /** Each store's highest leader count under the current PD leader in the last region heartbeat interval. */
  readonly mostLeaders: Reading<Readonly<Record<string, number>>>;
  /** When each store's status port stopped responding. Responsive stores are omitted. */
  readonly deafSince: Readonly<Record<string, Instant>>;
  /** When each store's client port stopped accepting connections. */
  readonly shutSince: Readonly<Record<string, Instant>>;
  /** When a store that led no regions closed its port, as in a graceful restart. An entry is kept for a few minutes. */
  readonly drainedStopAt?: Readonly<Record<string, Instant>>;
  /** Omitted while PD has a leader, and in cluster states saved by Medic 0.1. */
  readonly leaderlessSince?: Instant;
  /**
   * When the number of regions with a pending peer became abnormally high. Omitted while that number is normal, and in
   * cluster states saved by Medic 0.1.
   */
  readonly pendingSince?: Instant;
  /**
   * Response times of each store's status port, excluding stores with too few measurements. Omitted in cluster states
   * saved by Medic 0.1.
   */
  readonly answers?: Readonly<Record<string, ResponseTimes>>;
  /** The times between a store's last few heartbeats, oldest first, for as long as they are unusually far apart. */
  readonly heartbeatGapsMs?: Readonly<Record<string, readonly number[]>>;
  /** When leader eviction began for each store, by store ID. Omitted in cluster states saved by Medic 0.1. */
  readonly heldSince?: Readonly<Record<string, Instant>>;
}

/** Uses the fastest of several polls. A busy machine delays only some responses, but a slow link delays all. */
export interface ResponseTimes {
  /** Fastest response in the most recent polls. */
  readonly quickestMs: number;
  /** Lowest value of `quickestMs` since monitoring began. */
  readonly usualMs: number;
}

/**
 * A rise in a TiKV slow score. A `network` score is how `reporter` rates its link to `about`. A `store` score is the
 * `slow_score` that a store reports to PD about itself.
 */
export interface ScoreRise {
  readonly kind: 'network' | 'store';
  readonly reporter: string;
  readonly about: string;
  readonly from: number;
  readonly to: number;
  readonly since: Instant;
  /** Time at which the score was first seen to decay, or `null` while it is still elevated. */
  readonly fellAt: Instant | null;
}

/** The state of one PD member, from querying that member directly rather than through the PD leader. */
export interface PdMember {
  readonly name: string;
  readonly clientUrl: string;
  readonly reach: Reading<Reachability>;
  readonly startedAt: Reading<Instant>;
  /** etcd's `/health`, which is true only while this member sees a quorum. PD's own `/health` does not report that. */
  readonly quorum: Reading<EtcdHealth>;
  readonly witness: Reading<ProcessStatus>;
}

/** A member counts towards PD's majority from the moment that it is added. */
export interface PdVoter {
  /** `member-ID` if it has no name of its own. */
  readonly name: string;
  /** Set if the member was added, but has never started. */
  readonly unstarted?: { readonly peerUrl?: string };
}

export interface EtcdHealth {
  readonly healthy: boolean;
  /** Empty when healthy. Otherwise a reason such as `RAFT NO LEADER`. */
  readonly reason: string;
}

export interface PdLeadership {
  readonly leader: string | null;
  /** Normally differs from `leader` only briefly. A lasting difference is a fault (pd#10746). */
  readonly etcdLeader: string | null;
  readonly version?: string;
  /** The members' names. Count `pdVoters` for the majority, because a member may have none. */
  readonly members: readonly string[];
  readonly seenSince: Instant;
  /**
   * `change` means that Medic saw this leader take over, at `seenSince`. `first-look` means that it was already the
   * leader when Medic first observed PD, so it may have led for longer.
   */
  readonly seenBy: 'change' | 'first-look';
  /** How many takeovers this observer has seen, if any. Unlike a new `seenSince`, a first look adds none. */
  readonly elections?: number;
}

export interface Store {
  readonly name: string;
  /** PD's view of the store, based on its heartbeats. `null` if PD does not list the store. */
  readonly pd: Reading<PdStore | null>;
  /** Result of Medic's own request to the status port. */
  readonly reach: Reading<Reachability>;
  /** Result of Medic's own connection to the port that serves clients and peers. */
  readonly clientPort: Reading<ClientPort>;
  readonly witness: Reading<ProcessStatus>;
}

/** No request is sent. A frozen process also has an open port, because its kernel accepts the connection. */
export type ClientPort =
  | { readonly kind: 'open' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'silent'; readonly afterMs: number }
  | { readonly kind: 'broken'; readonly why: string };

/** Result of one request to a port over a new connection. */
export type Reachability =
  | { readonly kind: 'answers'; readonly status: number; readonly ms: number }
  /** Nothing is listening. The process is not running or is still starting. */
  | { readonly kind: 'refused' }
  /** The request timed out. If `connected` is true, the kernel accepted the connection, so a process owns the port. */
  | { readonly kind: 'silent'; readonly afterMs: number; readonly connected: boolean }
  /** Any other failure, such as a reset, an unreachable host or a non-HTTP response. */
  | { readonly kind: 'broken'; readonly why: string };

export type StoreState = 'Up' | 'Disconnected' | 'Down' | 'Offline' | 'Tombstone';

/** A store as PD's `/stores` shows it. */
export interface PdStore {
  /** The store ID. It is a decimal string, because IDs are 64 bits wide. */
  readonly id: string;
  /** Client address that the store advertises to PD. Omitted in cluster states saved by Medic 0.1. */
  readonly address?: string;
  /** Labels set by operators. A TiFlash store has `engine: tiflash`. Omitted if there are none. */
  readonly labels?: Readonly<Record<string, string>>;
  readonly version?: string;
  readonly state: StoreState;
  /** `null` if the store has sent no heartbeat since it registered. */
  readonly lastHeartbeat: Instant | null;
  readonly startedAt: Instant | null;
  readonly leaders: number;
  readonly regions: number;
  /**
   * The scores that PD balances. By default they are the leader count and the total region size, adjusted for the
   * store's weight and free space.
   */
  readonly leaderScore: number;
  readonly regionScore: number;
  /** PD divides the scores by these. Omitted if not reported, and in cluster states saved by Medic 0.1. */
  readonly weights?: StoreWeights;
  readonly pendingPeers: number;
  /**
   * The store's `slow_score`, from 1 to 100. `null` until the current PD leader receives a heartbeat from this store,
   * because PD keeps the score only in memory.
   */
  readonly slowScore: number | null;
  /**
   * This store's network slow score for each other store, from 2 to 100, keyed by store name. Higher is slower. The
   * scores stay high for minutes after the problem ends.
   */
  readonly networkSlowScores: Readonly<Record<string, number>>;
  /** Free disk space in PD's format, such as `192.7GiB`. */
  readonly available: string;
  readonly capacity: string;
}

/** Both weights default to 1. PD gives no leaders to a store with a leader weight of 0. */
export interface StoreWeights {
  readonly leader: number;
  readonly region: number;
}

/** Region counts from PD. Each is as old as the last heartbeat from the region leaders. */
export interface Regions {
  readonly total: Reading<number>;
  /** Regions whose leader PD knows. */
  readonly withLeader: Reading<number>;
  readonly pendingPeer: Reading<number>;
  readonly downPeer: Reading<number>;
  readonly missingPeer: Reading<number>;
  /**
   * Number of regions with a pending or down peer, by the ID of the store that has the peer. Omitted in cluster states
   * saved by Medic 0.1.
   */
  readonly pendingOn?: Reading<PeersByStore>;
  readonly downOn?: Reading<PeersByStore>;
}

/** Maps each store ID to the number of regions with an unhealthy peer on that store. Stores with none are omitted. */
export type PeersByStore = Readonly<Record<string, number>>;

/** What a client would get from a sample of the regions. At least one of them was served or failed. */
export interface TestReads {
  /** The number of regions that were served in the last round, and of the stores that served them. */
  readonly served: number;
  readonly servingStores: number;
  readonly failed?: FailedReads;
  /** Stores that may lead a sampled region, and no longer answer Medic. */
  readonly lost?: UnreachedStores;
  /** Likewise, but they have never answered, so their regions are a gap in coverage. */
  readonly neverReached?: UnreachedStores;
}

/** The sampled regions whose stores answered the last read with errors, or kept it waiting. */
export interface FailedReads {
  readonly regions: number;
  /** The longest time for which one of them has failed without being served in between. */
  readonly longestMs: number;
  /** The number of regions for each kind of error, such as `not_leader` or `timeout`. */
  readonly errors: Readonly<Record<string, number>>;
  /** The IDs of a few of the regions. */
  readonly examples: readonly string[];
  /** Set if this one store fails all of them, as when it keeps its leaders but is too busy to serve. */
  readonly store?: string;
}

export interface UnreachedStores {
  readonly stores: readonly string[];
  /** The first store's name and error. */
  readonly why: string;
}

/** The service as a client sees it, measured by repeatedly writing and reading one key per region. */
export interface Probe {
  readonly regionsOk: number;
  readonly regionsFailed: number;
  /** Maps each kind of failure to the number of regions whose last attempt ended with it. */
  readonly errors: Readonly<Record<string, number>>;
  /** Latency over each region's last successful write and read, or `null` if there is none. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** Median latency of the last successful writes and reads, by serving store. Stores that served none are omitted. */
  readonly byStore: Readonly<Record<string, number>>;
}

export type ClientStatsByStore = Readonly<Record<string, StoreClientStats>>;

/**
 * A store's current and usual client metrics. `usual` is the median of the last few minutes, so a fault does not shift
 * it immediately. It is `null` until there is enough history.
 */
export interface StoreClientStats {
  readonly now: RequestStats;
  readonly usual: RequestStats | null;
  /** The requests served in the current series of slow reports. Omitted if this report is not slow. */
  readonly servedWhileSlow?: number;
}

/** Covers a few seconds. Latencies count only successful requests, and are `null` if there were none. */
export interface RequestStats {
  readonly served: number;
  readonly failed: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface Placement {
  readonly regions: readonly PlacedRegion[];
  /** Summarises the regions that are not in `regions`. Set only if there are too many to fetch from PD. */
  readonly others?: OtherRegions;
}

/**
 * Summary of the regions that were not listed.
 *
 * - `at-full-strength`: PD's counts show no unhealthy peer in these regions, so each is fully replicated with at least
 *   `voters` voters.
 * - `elsewhere`: these regions have no peer on `store`, which is the only store that is not Up.
 */
export type OtherRegions =
  | { readonly kind: 'at-full-strength'; readonly count: number; readonly voters: number }
  | { readonly kind: 'elsewhere'; readonly store: string };

/** A region whose peers are identified by store name. */
export interface PlacedRegion {
  readonly id: string;
  readonly voters: readonly string[];
  /** The old and the new voters, during a membership change. The region then needs a majority of each. */
  readonly joint?: readonly (readonly string[])[];
  readonly learners: readonly string[];
  readonly leader: string | null;
  readonly pending: readonly string[];
  readonly down: readonly string[];
}
