import type { Instant } from '../../src/domain/ids.js';
import type { Reading } from '../../src/domain/monitor/reading.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { HostState } from '../shared/host-diagnostics/state.js';
import type { Service } from '../shared/processes/manager.js';
import type { ProcessStatus } from '../shared/processes/status.js';

/** Everything known of a TiKV cluster at one moment. Plain JSON: it is stored as the body of its evidence. */
export interface TikvPicture {
  /** When the looking began; ages are counted to here. */
  readonly at: Instant;
  /** Whose thresholds apply. */
  readonly profile: ProfileName;
  readonly vitals: Vitals;
  /** A gap unless it was asked for: asking PD for all regions is too heavy for each sample. */
  readonly placement: Reading<Placement>;
  /** Of a cluster that Medic did not make: what runs its nodes, on the hosts that can be asked. Absent: it is a lab. */
  readonly units?: readonly Service[];
  /** What stands in the way on those hosts, by their names. For tickets only; absent: they were not asked. */
  readonly hosts?: Readonly<Record<string, Reading<HostState>>>;
  /**
   * Why the cluster itself may be late, in words: it runs on this machine, which is too busy, and nothing of it is down. Absent:
   * what it says counts.
   */
  readonly late?: string;
}

/** What each sample asks for. */
export interface Vitals {
  /** One per member of the inventory. */
  readonly pd: readonly PdMember[];
  /** As the PD leader tells it; a gap when no member could ask a leader. */
  readonly leadership: Reading<PdLeadership>;
  /** Present when PD reports another cluster ID than the one that Medic first saw. */
  readonly clusterIdChange?: { readonly expected: string; readonly found: string };
  /** One per store of the inventory, then those that only PD knows. */
  readonly stores: readonly Store[];
  readonly regions: Regions;
  readonly probe: Reading<Probe>;
  /** By the store that serves them. Absent: nobody is known who could tell. */
  readonly clients?: Reading<Clients>;
  readonly scheduling: Scheduling;
  readonly trends: Trends;
}

/** What PD is told to do with leaders and replicas. Each part is a gap of its own where PD does not answer it. */
export interface Scheduling {
  /** Names of the schedulers that exist, paused ones included. */
  readonly schedulers: Reading<readonly string[]>;
  readonly paused: Reading<readonly string[]>;
  readonly limits: Reading<ScheduleLimits>;
  /** Ids of the stores that the evict and grant schedulers hold, by scheduler. */
  readonly held: Reading<Readonly<Record<string, readonly string[]>>>;
  /** How many copies there are, and where; absent in evidence of 0.1. */
  readonly copies?: Reading<CopyRules>;
}

/** What placement rules, or `max-replicas` where there are none, ask for. */
export interface CopyRules {
  /** Of the range with the fewest, and with the most: 1 means that a store takes with it what it holds. */
  readonly fewestVoters: number;
  readonly mostVoters: number;
  /** The labels that let a store lead something, each set once; an empty set lets every store. */
  readonly leadersOn: readonly (readonly LabelConstraint[])[];
}

export interface LabelConstraint {
  readonly key: string;
  /** `in`, `notIn`, `exists` or `notExists`. */
  readonly op: string;
  readonly values: readonly string[];
}

export interface ScheduleLimits {
  /** PD's `leader-schedule-limit`: transfers of leaders at the same time; 0 stops them, graceful stops included. */
  readonly leaders: number;
  /** PD's `halt-scheduling`. */
  readonly halted: boolean;
  /** PD's `region-schedule-limit` and `replica-schedule-limit`; `null`: PD left it out. */
  readonly regions: number | null;
  readonly replicas: number | null;
  /** Peers that a store may take and give away in a minute, by the store's id. */
  readonly stores: Readonly<Record<string, { readonly 'add-peer': number; readonly 'remove-peer': number }>>;
}

/** What only somebody who goes on watching can tell; gaps at the first look. Silence is counted from looks of our own. */
export interface Trends {
  /** Scores that rose under our eyes and stand, or did within a region heartbeat. What was high before is not listed. */
  readonly rises: Reading<readonly ScoreRise[]>;
  /** The most leaders PD counted on each store within the last region heartbeat, under this PD leader. */
  readonly mostLeaders: Reading<Readonly<Record<string, number>>>;
  /** Since when the status port of a store has answered none of our looks; stores that answer are absent. */
  readonly deafSince: Readonly<Record<string, Instant>>;
  /** The same for its client port. */
  readonly shutSince: Readonly<Record<string, Instant>>;
  /** Since when PD has named no leader; absent while it does, and in evidence of 0.1. */
  readonly leaderlessSince?: Instant;
  /** How quickly each store answers on its status port; without those that were asked too seldom. Absent in evidence of 0.1. */
  readonly answers?: Readonly<Record<string, AnswerTimes>>;
  /** By the id of a store: since when somebody has its leaders taken away. Absent in evidence of 0.1. */
  readonly heldSince?: Readonly<Record<string, Instant>>;
}

/** The quickest of some answers: what a busy machine delays now and then, a slow link delays each time. */
export interface AnswerTimes {
  /** Of the last looks. */
  readonly quickestMs: number;
  /** The same at its best since the watch began. */
  readonly usualMs: number;
}

/** `network`: how `reporter` finds the network to `about`. `store`: PD's slow_score of a store, which reports it itself. */
export interface ScoreRise {
  readonly kind: 'network' | 'store';
  readonly reporter: string;
  readonly about: string;
  readonly from: number;
  readonly to: number;
  /** When the rise was first seen. */
  readonly since: Instant;
  /** When it was seen to decay; `null` while it stands. */
  readonly fellAt: Instant | null;
}

/** One PD process, asked by our own client for what every member answers by itself. */
export interface PdMember {
  readonly name: string;
  readonly clientUrl: string;
  readonly reach: Reading<Reach>;
  readonly startedAt: Reading<Instant>;
  /** etcd's `/health`: true only while this member sees a quorum. PD's own `/health` does not tell that. */
  readonly quorum: Reading<EtcdHealth>;
  readonly witness: Reading<ProcessStatus>;
}

export interface EtcdHealth {
  readonly healthy: boolean;
  /** Empty when healthy; `RAFT NO LEADER`. */
  readonly reason: string;
}

/** Who leads PD, and since when we know it. */
export interface PdLeadership {
  readonly leader: string | null;
  /** Differs from `leader` for moments only; longer is a fault (pd#10746). */
  readonly etcdLeader: string | null;
  /** Of the leader: `v8.5.5`; absent where it does not tell. */
  readonly version?: string;
  /** Names of the members that PD lists. */
  readonly members: readonly string[];
  /** When we first saw this process as the leader. */
  readonly seenSince: Instant;
  /** `change`: we saw another one before, so its memory is as young as that. `first-look`: its memory may be old. */
  readonly seenBy: 'change' | 'first-look';
}

export interface Store {
  readonly name: string;
  /** PD's opinion, from the store's heartbeats. `null`: PD does not list it. */
  readonly pd: Reading<PdStore | null>;
  /** Our own client's look at its status port. */
  readonly reach: Reading<Reach>;
  /** Our own client's look at the port that serves clients and peers. */
  readonly clientPort: Reading<ClientPort>;
  readonly witness: Reading<ProcessStatus>;
}

/** How a port met a connection; nothing is asked over it. A frozen process has an open port, too: its kernel answers. */
export type ClientPort =
  | { readonly kind: 'open' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'silent'; readonly afterMs: number }
  | { readonly kind: 'broken'; readonly why: string };

/** How a port met one request over a fresh connection. */
export type Reach =
  | { readonly kind: 'answers'; readonly status: number; readonly ms: number }
  /** Nobody listens: no process, or one that just starts. */
  | { readonly kind: 'refused' }
  /** Nothing came in time. `connected`: the kernel took the connection, so a process holds the port. */
  | { readonly kind: 'silent'; readonly afterMs: number; readonly connected: boolean }
  /** Anything else that is no answer: reset, unreachable, not HTTP. */
  | { readonly kind: 'broken'; readonly why: string };

export type StoreState = 'Up' | 'Disconnected' | 'Down' | 'Offline' | 'Tombstone';

/** A store as PD's `/stores` shows it. */
export interface PdStore {
  /** Decimal: ids are 64 bits wide. */
  readonly id: string;
  /** Of its client port, as it told PD; absent in evidence of 0.1. */
  readonly address?: string;
  /** As people set them; a TiFlash has `engine: tiflash`. Absent: none. */
  readonly labels?: Readonly<Record<string, string>>;
  /** `8.5.5`; absent where it does not tell. */
  readonly version?: string;
  readonly state: StoreState;
  /** `null`: never, since it registered. */
  readonly lastHeartbeat: Instant | null;
  readonly startedAt: Instant | null;
  readonly leaders: number;
  readonly regions: number;
  /** What PD balances: by default the count of leaders, and the size of regions, for the store's weight and free space. */
  readonly leaderScore: number;
  readonly regionScore: number;
  /** What the scores are divided by; absent where PD did not tell, and in evidence of 0.1. */
  readonly weights?: StoreWeights;
  readonly pendingPeers: number;
  /** 1 to 100; `null` until the leader itself has had a heartbeat of this store: PD keeps it in memory only. */
  readonly slowScore: number | null;
  /** By the name of the store that is reported on: 2 to 100. Outlives the trouble by minutes. */
  readonly networkSlowScores: Readonly<Record<string, number>>;
  /** As PD writes them: `192.7GiB`. */
  readonly available: string;
  readonly capacity: string;
}

/** 1 and 1 as shipped. PD gives a store of leader weight 0 no leaders. */
export interface StoreWeights {
  readonly leader: number;
  readonly region: number;
}

/** Counts that PD keeps; each as old as the last heartbeat of the regions' leaders. */
export interface Regions {
  readonly total: Reading<number>;
  /** Regions whose leader PD knows. */
  readonly withLeader: Reading<number>;
  readonly pendingPeer: Reading<number>;
  readonly downPeer: Reading<number>;
  readonly missingPeer: Reading<number>;
  /** Regions by the id of the store that has the peer; absent in evidence of 0.1. */
  readonly pendingOn?: Reading<PeersByStore>;
  readonly downOn?: Reading<PeersByStore>;
}

/** Store id to a number of regions; stores without any are absent. */
export type PeersByStore = Readonly<Record<string, number>>;

/** Service as a client sees it: one key per region, written and read again and again. */
export interface Probe {
  readonly regionsOk: number;
  readonly regionsFailed: number;
  /** Kind of failure to the number of regions that ended with it last. */
  readonly errors: Readonly<Record<string, number>>;
  /** Of the last good write and read of each region; `null` when there is none. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** Median of the last good write and read by the store that served them; stores that served none are absent. */
  readonly byStore: Readonly<Record<string, number>>;
}

/** How each store serves the clients of the cluster, by their own word. */
export type Clients = Readonly<Record<string, ServedByStore>>;

/** `usual`: the median of the last minutes, so that a fault does not count at once; `null`: it is too early to tell. */
export interface ServedByStore {
  readonly now: ServedRequests;
  readonly usual: ServedRequests | null;
}

/** Requests of some seconds. Times are those of the served ones; `null`: there was none. */
export interface ServedRequests {
  readonly served: number;
  readonly failed: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** Who holds what. */
export interface Placement {
  readonly regions: readonly PlacedRegion[];
  /** Too many to be listed: why the others need not be. Absent: all of them are here. */
  readonly others?: OtherRegions;
}

/**
 * `at-full-strength`: every store is Up and counts find no peer amiss, so that each region has at least so many live voters.
 * `elsewhere`: they have no peer on this store, the only one that is not Up.
 */
export type OtherRegions =
  | { readonly kind: 'at-full-strength'; readonly count: number; readonly voters: number }
  | { readonly kind: 'elsewhere'; readonly store: string };

/** Peers by the name of their store. */
export interface PlacedRegion {
  readonly id: string;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  /** `null`: PD knows no leader. */
  readonly leader: string | null;
  readonly pending: readonly string[];
  readonly down: readonly string[];
}
