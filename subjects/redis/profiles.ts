import { DEFAULT_WATCH, type ProfileName, type WatchTimings } from '../../src/domain/profile.js';

/** Thresholds above which a health check fails. Values are in milliseconds unless the name says otherwise. */
export interface RedisLimits {
  /** Maximum replica lag, in seconds. */
  readonly lagS: number;
  /** Maximum amount by which a server's latency may exceed its own fastest response time. */
  readonly slowerMs: number;
  /**
   * Time allowed for a new primary to take over after a Sentinel marks the old one as down. After that, the failover is
   * assumed to have failed.
   */
  readonly failoverMs: number;
  /** Maximum number of full syncs per replica within 60 samples. More indicate a resync loop. */
  readonly fullSyncs: number;
}

export interface Profile {
  readonly watch: WatchTimings;
  readonly limits: RedisLimits;
}

/** Timing profiles. `fast` is for a lab whose Sentinels are configured to fail over quickly. */
export const PROFILES: Readonly<Record<ProfileName, Profile>> = {
  real: {
    watch: DEFAULT_WATCH.real,
    limits: { lagS: 30, slowerMs: 100, failoverMs: 60_000, fullSyncs: 2 },
  },
  fast: {
    watch: DEFAULT_WATCH.fast,
    limits: { lagS: 10, slowerMs: 100, failoverMs: 10_000, fullSyncs: 2 },
  },
};
