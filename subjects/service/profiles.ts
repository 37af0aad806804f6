import type { ProfileName, WatchTimings } from '../../src/domain/profile.js';

export interface Profile {
  readonly watch: WatchTimings;
  /** Interval between status queries on a host whose nodes look healthy. Each query is an SSH login unless connections are shared. */
  readonly hostPollMs: number;
  /** A process that has run for this long is no longer restarting. */
  readonly stableMs: number;
}

/** Timing profiles. `fast` is for labs and tests. */
export const PROFILES: Readonly<Record<ProfileName, Profile>> = {
  real: {
    watch: {
      sampleMs: 5_000,
      graceSamples: 3,
      clearSamples: 6,
      requestMs: 3_000,
      proofSamples: 6,
      proofWindowMs: 30_000,
      proofDeadlineMs: 180_000,
      stabilityMs: 60_000,
      holdMs: 120_000,
      recurrenceMs: 600_000,
    },
    hostPollMs: 15_000,
    stableMs: 60_000,
  },
  fast: {
    watch: {
      sampleMs: 1_000,
      graceSamples: 3,
      clearSamples: 6,
      requestMs: 900,
      proofSamples: 6,
      proofWindowMs: 6_000,
      proofDeadlineMs: 45_000,
      stabilityMs: 12_000,
      holdMs: 24_000,
      recurrenceMs: 600_000,
    },
    hostPollMs: 5_000,
    stableMs: 12_000,
  },
};
