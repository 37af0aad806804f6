/** One tick of the fastest clock, in units of virtual time. */
export const TICK = 100;

/** Tick length of the slowest clock. This is the largest drift that the Raft core's default `maxClockDrift` allows. */
export const SLOW_TICK = 110;

export const ELECTION_TICKS = 10;
