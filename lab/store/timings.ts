import type { ClusterTimes } from '../../subjects/tikv/profiles.js';

/** Timeouts and retry delays of a store's connection to PD, in milliseconds. */
export interface PdTimings {
  readonly unaryMs: number;
  readonly keepAliveMs: number;
  readonly keepAliveTimeoutMs: number;
  /** Delay before retrying leader discovery. It grows linearly up to the maximum. */
  readonly retryMs: number;
  readonly retryMaxMs: number;
}

/** Timings of the network probes between a store and the other stores. */
export interface ProbeTimings {
  /** Interval between rounds. Each round probes every other store once. */
  readonly everyMs: number;
  /** A round counts as slow if at least this many earlier probes are unanswered. */
  readonly slowFrom: number;
  /** Time for the slow score to fall from worst to best if no round of probes is slow. */
  readonly recoveryMs: number;
}

/**
 * Minimum timeouts, however much the lab is sped up. With shorter ones, CPU waits on a busy machine would look like a
 * lost PD leader or a slow store.
 */
const MIN_TIMEOUTS = { unaryMs: 2_000, keepAliveTimeoutMs: 1_500, slowProbeMs: 500 } as const;

/**
 * Returns TiKV's timings for its connection to PD, scaled to the timing profile. The base values are 3 s per call, a
 * keep-alive every 10 s with a 3 s timeout, and 1 to 3 s between leader discovery attempts. A real PD disconnects
 * clients that ping more often than every 5 s, so the `fast` profile works only with the simulated PD.
 */
export function getPdTimings({ storeHeartbeatMs }: ClusterTimes): PdTimings {
  const tenth = storeHeartbeatMs / 10;
  return {
    unaryMs: Math.max(3 * tenth, MIN_TIMEOUTS.unaryMs),
    keepAliveMs: storeHeartbeatMs,
    keepAliveTimeoutMs: Math.max(3 * tenth, MIN_TIMEOUTS.keepAliveTimeoutMs),
    retryMs: tenth,
    retryMaxMs: 3 * tenth,
  };
}

/**
 * Returns the timings of the pings between stores, scaled to the lab's speed. A real TiKV pings every second, counts a
 * ping as slow after one second, and takes ten minutes to return a slow score to normal.
 */
export function getProbeTimings({ raftTickMs }: Pick<ClusterTimes, 'raftTickMs'>): ProbeTimings {
  return {
    everyMs: raftTickMs,
    slowFrom: Math.ceil(MIN_TIMEOUTS.slowProbeMs / raftTickMs),
    recoveryMs: 600 * raftTickMs,
  };
}
