import { DEFAULT_WATCH, type ProfileName, type WatchTimings } from '../../src/domain/profile.js';

export interface Profile {
  readonly watch: WatchTimings;
  /** Interval between status queries on a host whose nodes look healthy. Each query is an SSH login unless connections are shared. */
  readonly hostPollMs: number;
  /** Time for which a process must run before it no longer counts as restarting. */
  readonly stableMs: number;
}

/** Timing profiles. `fast` is for labs and tests. */
export const PROFILES: Readonly<Record<ProfileName, Profile>> = {
  real: {
    watch: DEFAULT_WATCH.real,
    hostPollMs: 15_000,
    stableMs: 60_000,
  },
  fast: {
    watch: DEFAULT_WATCH.fast,
    hostPollMs: 5_000,
    stableMs: 12_000,
  },
};
