import type { ApplyResult, Command } from './state.js';

/**
 * Length of the window of timestamps that the leader reserves in advance (PD: `tso-save-interval`, 5 s). A new leader
 * issues only timestamps that come after the last reserved window.
 */
const WINDOW_MS = 5_000;
/**
 * Exclusive upper bound of a timestamp's logical counter, which has 18 bits and orders timestamps within one
 * millisecond.
 */
const MAX_LOGICAL = 1 << 18;

export interface TimestampAllocatorOptions {
  /**
   * Returns the end of the reserved window of timestamps in Unix milliseconds, according to this member's copy of the
   * replicated state.
   */
  readonly getReservedEndMs: () => number;
  readonly propose: (command: Command) => Promise<ApplyResult>;
  /** Returns the wall-clock time in Unix milliseconds. */
  readonly nowMs: () => number;
}

/** A PD timestamp: Unix milliseconds plus a counter that orders timestamps within that millisecond. */
export interface Timestamp {
  readonly physical: number;
  readonly logical: number;
}

/**
 * One leader's timestamp allocator. Timestamps strictly increase, even across leader changes or if the clock goes
 * backwards.
 */
export class TimestampAllocator {
  readonly #options: TimestampAllocatorOptions;
  #physical: number;
  #logical = 0;
  #reservedMs = 0;

  constructor(options: TimestampAllocatorOptions) {
    this.#options = options;
    this.#physical = options.getReservedEndMs();
  }

  get lastMs(): number {
    return this.#physical;
  }

  /**
   * Allocates `count` timestamps and returns the last one.
   *
   * @throws ProposalLostError if a new time window must be reserved and no majority accepts it.
   */
  async next(count: number): Promise<Timestamp> {
    this.#advance(count);
    while (this.#physical >= this.#reservedMs) {
      const endMs = this.#physical + WINDOW_MS;
      await this.#options.propose({ kind: 'reserve-time', endMs });
      this.#reservedMs = endMs;
      this.#advance(0);
    }
    this.#logical += count;
    return { physical: this.#physical, logical: this.#logical };
  }

  #advance(count: number): void {
    const now = Math.floor(this.#options.nowMs());
    const full = this.#logical + count >= MAX_LOGICAL;
    if (now <= this.#physical && !full) return;
    this.#physical = Math.max(now, this.#physical + 1);
    this.#logical = 0;
  }
}
