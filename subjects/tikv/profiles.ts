import { DEFAULT_WATCH, type ProfileName, type WatchTimings } from '../../src/domain/profile.js';

/** The cluster's own timing thresholds, in milliseconds unless the name says otherwise. */
export interface ClusterTimes {
  /** etcd tick inside PD (PD: `tick-interval` 500 ms). */
  readonly pdTickMs: number;
  /** etcd election timeout inside PD (PD: `election-interval` 3 s). */
  readonly pdElectionMs: number;
  /** Lifetime of the PD leader's key (PD: `lease` 5 s). */
  readonly pdLeaseMs: number;
  /** Time that a follower without a known leader waits before it responds with 503 (PD: 3 s). */
  readonly pdRedirectWaitMs: number;
  /**
   * Time from the loss of the PD leader to the first response from its successor. Covers the lease, an election and the
   * new leader's initial loading.
   */
  readonly pdTakeoverMs: number;
  /** Interval between checks of whether a higher-priority member should lead (PD: `leader-priority-check-interval`). */
  readonly pdPriorityCheckMs: number;
  /** Interval between store heartbeats to PD (TiKV: `pd-store-heartbeat-tick-interval` 10 s). */
  readonly storeHeartbeatMs: number;
  /**
   * Interval between a region leader's heartbeats to PD when nothing changes (TiKV: `pd-heartbeat-tick-interval` 60 s).
   */
  readonly regionHeartbeatMs: number;
  /** Time without a heartbeat after which PD marks a store Disconnected (PD: hard-coded 20 s). */
  readonly disconnectedMs: number;
  /** Time without a heartbeat after which PD marks a store Down (PD: `max-store-down-time` 30 min). */
  readonly storeDownMs: number;
  /** Maximum time that PD waits after a cold start for regions to report before it schedules anything (PD: 5 min). */
  readonly coldStartMs: number;
  /**
   * Time without contact after which a region leader reports a peer as down (TiKV: `max-peer-down-duration` 10 min).
   */
  readonly peerDownMs: number;
  /** Time that a stopping store waits for its leaders to be moved away (TiKV: `graceful-shutdown-timeout` 20 s). */
  readonly gracefulShutdownMs: number;
  /** Raft tick of a region (TiKV: `raft-base-tick-interval` 1 s). */
  readonly raftTickMs: number;
  /** Ticks without a leader before an election, randomised up to twice this value (TiKV: 10). */
  readonly raftElectionTicks: number;
  /** Ticks between heartbeats of a region leader (TiKV: 2). */
  readonly raftHeartbeatTicks: number;
}

/** Thresholds beyond which a reading is considered abnormal. Health checks and diagnosis rules use them. */
export interface WarningThresholds {
  /** Limit on the 99th percentile of the time that the probe takes to write and read one key. */
  readonly probeP99Ms: number;
  /**
   * Maximum difference between the stores' leader counts. When PD balances by count, it ignores differences of up to
   * about 10, which is twice its tolerance of 5 leaders.
   */
  readonly leaderSpread: number;
  /**
   * Minimum ratio of available space to capacity. It corresponds to PD's `low-space-ratio`, which by default treats a
   * disk as low on space when 80% of it is used.
   */
  readonly freeRatio: number;
  /**
   * Minimum `network_slow_score` at which a rise counts as significant. TiKV reports 99 or 100 for a broken link, and
   * PD treats 80 as slow.
   */
  readonly networkScore: number;
  /**
   * Minimum `slow_score` at which a rise counts as significant. TiKV raises the score every 10 s, through 2, 8, 16, 64
   * and 100, and PD treats 80 as slow.
   */
  readonly slowScore: number;
  /**
   * Value at which `slow_score` or `network_slow_score` fails a health check. PD evicts the leaders of a store whose
   * `slow_score` reaches 80.
   */
  readonly filedScore: number;
  /**
   * Minimum number of leaders that a store must lose for the loss to count as abnormal. PD's normal balancing moves up
   * to 4 at a time.
   */
  readonly leaderLoss: number;
  /** A store whose median latency is below this value never counts as slow, however fast the other stores are. */
  readonly storeP50Ms: number;
  /**
   * A store counts as slow if its median latency is this many times that of the other stores. General load cannot
   * explain such a difference.
   */
  readonly slowerThanOthers: number;
}

export interface Profile {
  readonly name: ProfileName;
  readonly cluster: ClusterTimes;
  readonly watch: WatchTimings;
  readonly thresholds: WarningThresholds;
}

const minutes = (n: number) => n * 60_000;

/** These limits do not depend on cluster timing, so the `real` and `fast` profiles share them. */
const WARNING_THRESHOLDS: WarningThresholds = {
  probeP99Ms: 500,
  leaderSpread: 10,
  freeRatio: 0.2,
  networkScore: 50,
  slowScore: 8,
  filedScore: 80,
  leaderLoss: 3,
  storeP50Ms: 100,
  slowerThanOthers: 5,
};

const REAL: Profile = {
  name: 'real',
  cluster: {
    pdTickMs: 500,
    pdElectionMs: 3_000,
    pdLeaseMs: 5_000,
    pdRedirectWaitMs: 3_000,
    pdTakeoverMs: 30_000,
    pdPriorityCheckMs: 60_000,
    storeHeartbeatMs: 10_000,
    regionHeartbeatMs: 60_000,
    disconnectedMs: 20_000,
    storeDownMs: minutes(30),
    coldStartMs: minutes(5),
    peerDownMs: minutes(10),
    gracefulShutdownMs: 20_000,
    raftTickMs: 1_000,
    raftElectionTicks: 10,
    raftHeartbeatTicks: 2,
  },
  watch: DEFAULT_WATCH.real,
  thresholds: WARNING_THRESHOLDS,
};

/**
 * The profile for the simulator, which runs at five times the real speed. Raft tick counts match the `real` profile,
 * and only the length of a tick is shorter.
 */
const FAST: Profile = {
  name: 'fast',
  cluster: {
    pdTickMs: 100,
    pdElectionMs: 600,
    pdLeaseMs: 1_000,
    pdRedirectWaitMs: 600,
    pdTakeoverMs: 6_000,
    pdPriorityCheckMs: 12_000,
    storeHeartbeatMs: 2_000,
    regionHeartbeatMs: 12_000,
    disconnectedMs: 4_000,
    storeDownMs: minutes(6),
    coldStartMs: minutes(1),
    peerDownMs: minutes(2),
    gracefulShutdownMs: 4_000,
    raftTickMs: 200,
    raftElectionTicks: 10,
    raftHeartbeatTicks: 2,
  },
  watch: DEFAULT_WATCH.fast,
  thresholds: WARNING_THRESHOLDS,
};

/**
 * Timing profiles and the main TiKV thresholds. `real` matches the defaults of PD v8.5 and TiKV v8.5. `fast` divides
 * every cluster time threshold by five and works only with the simulator. Every published result names its profile.
 */
export const PROFILES: Readonly<Record<ProfileName, Profile>> = { real: REAL, fast: FAST };
