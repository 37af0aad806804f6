import type { Hypothesis } from '../diagnosis/hypothesis.js';
import type { Instant } from '../ids.js';

export const MAX_NOTE_LENGTH = 2_000;

/** A `medic retry` that the ticket has received but not acted on yet. */
export interface RetryRequest {
  readonly by: string;
  readonly note: string;
  /** True if the retry must wait until Medic has finished verifying the current repair. */
  readonly awaitsVerification: boolean;
}

/** The latest `medic retry`. The turns, evidence and proposals from before it are no longer used. */
export interface AppliedRetry extends ManualWork {
  readonly count: number;
  /** Number of investigation rounds, evidence items and proposals that the ticket had before the retry. */
  readonly turns: number;
  readonly evidence: number;
  readonly proposals: number;
  /**
   * A retry clears the ticket's hypotheses. This is the last cleared set that identified a cause. It is kept to
   * describe the incident in case the service turns out to be fixed already.
   */
  readonly discardedHypotheses: readonly Hypothesis[];
}

/** A person's work on the fault: they took over the ticket, or reported a change with `medic retry`. */
export interface ManualWork {
  readonly by: string;
  readonly note: string;
  readonly at: Instant;
}
