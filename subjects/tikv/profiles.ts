import { DEFAULT_WATCH, type ProfileName, type WatchTimings } from '../../src/domain/profile.js';

const minutes = (n: number) => n * 60_000;

/** The default timers of PD v8.5 and TiKV v8.5. */
const REAL_TIMES = {
  /** etcd tick inside PD (PD: `tick-interval` 500 ms). */
  pdTickMs: 500,
  /** etcd election timeout inside PD (PD: `election-interval` 3 s). */
  pdElectionMs: 3_000,
  /** Lifetime of the PD leader's key (PD: `lease` 5 s). */
  pdLeaseMs: 5_000,
  /** Time that a follower without a known leader waits before it responds with 503 (PD: 3 s). */
  pdRedirectWaitMs: 3_000,
  /**
   * Time from the loss of the PD leader to the first response from its successor. Covers the lease, an election and the
   * new leader's initial loading.
   */
  pdTakeoverMs: 30_000,
  /** Interval between checks of whether a higher-priority member should lead (PD: `leader-priority-check-interval`). */
  pdPriorityCheckMs: 60_000,
  /** Interval between store heartbeats to PD (TiKV: `pd-store-heartbeat-tick-interval` 10 s). */
  storeHeartbeatMs: 10_000,
  /**
   * Interval between a region leader's heartbeats to PD when nothing changes (TiKV: `pd-heartbeat-tick-interval` 60 s).
   */
  regionHeartbeatMs: 60_000,
  /** Time without a heartbeat after which PD marks a store Disconnected (PD: hard-coded 20 s). */
  disconnectedMs: 20_000,
  /** Time without a heartbeat after which PD marks a store Down (PD: `max-store-down-time` 30 min). */
  storeDownMs: minutes(30),
  /** Maximum time that PD waits after a cold start for regions to report before it schedules anything (PD: 5 min). */
  coldStartMs: minutes(5),
  /**
   * Time without contact after which a region leader reports a peer as down (TiKV: `max-peer-down-duration` 10 min).
   */
  peerDownMs: minutes(10),
  /** Time that a stopping store waits for its leaders to be moved away (TiKV: `graceful-shutdown-timeout` 20 s). */
  gracefulShutdownMs: 20_000,
  /** Time for which the ports of a store are closed while it restarts. It is Medic's allowance, not a setting. */
  gracefulRestartMs: 30_000,
  /** Raft tick of a region (TiKV: `raft-base-tick-interval` 1 s). */
  raftTickMs: 1_000,
  /** Ticks without a leader before an election, randomised up to twice this value (TiKV: 10). */
  raftElectionTicks: 10,
  /** Ticks between heartbeats of a region leader (TiKV: 2). */
  raftHeartbeatTicks: 2,
};

export type ClusterTimes = Readonly<typeof REAL_TIMES>;

/** The simulator runs at five times the real speed. Raft tick counts stay the same, because the ticks are shorter. */
const FAST_TIMES = Object.fromEntries(
  Object.entries(REAL_TIMES).map(([name, value]) => [name, name.endsWith('Ms') ? value / 5 : value]),
) as ClusterTimes;

export interface Profile {
  readonly name: ProfileName;
  readonly cluster: ClusterTimes;
  readonly watch: WatchTimings;
}

/** `fast` works only with the simulator. Every published result names its profile. */
export const PROFILES: Readonly<Record<ProfileName, Profile>> = {
  real: { name: 'real', cluster: REAL_TIMES, watch: DEFAULT_WATCH.real },
  fast: { name: 'fast', cluster: FAST_TIMES, watch: DEFAULT_WATCH.fast },
};

export const THRESHOLDS = {
  /** Limit on the 99th percentile of the time that the probe takes to write and read one key. */
  probeP99Ms: 500,
  /** When PD balances by count, it ignores differences of up to about 10, twice its tolerance of 5 leaders. */
  leaderSpread: 10,
  /** Corresponds to PD's `low-space-ratio`, which by default treats a disk as low on space at 80% used. */
  freeRatio: 0.2,
  /**
   * Minimum `network_slow_score` at which a rise counts as significant. TiKV reports 99 or 100 for a broken link, and
   * PD treats 80 as slow.
   */
  networkScore: 50,
  /**
   * Minimum `slow_score` at which a rise counts as significant. TiKV raises the score every 10 s, through 2, 8, 16, 64
   * and 100, and PD treats 80 as slow.
   */
  slowScore: 8,
  /**
   * Value at which `slow_score` or `network_slow_score` fails a health check. PD evicts the leaders of a store whose
   * `slow_score` reaches 80.
   */
  filedScore: 80,
  /** Losing at least this many leaders counts as abnormal. PD's normal balancing moves up to 4 at a time. */
  leaderLoss: 3,
  /** A store whose median latency is below this value never counts as slow, however fast the other stores are. */
  storeP50Ms: 100,
  /** The least rise in a status port's response time that counts. A request takes two round trips, so 50 ms on each exceeds it. */
  responseRiseMs: 75,
  /**
   * A store counts as slow if its median latency is this many times that of the other stores. General load cannot
   * explain such a difference.
   */
  slowerThanOthers: 5,
};
