/** The clocks that a store uses. */
export interface Clock {
  /** Returns monotonic time in milliseconds, for intervals and leases. */
  monotonicMs(): number;
  /** Returns the wall-clock time, for PD and logs. */
  now(): Date;
}

/** The machine's real clocks. */
export const systemClock: Clock = { monotonicMs: () => performance.now(), now: () => new Date() };
