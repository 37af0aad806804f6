import type { ActivityOutcome } from './recorded-run.js';
import type { Resolution } from './simulated-server.js';

/**
 * The first point at which a what-if run differed from the recording. The difference may be one that the user
 * requested, or one that arose during the run.
 */
export interface Divergence {
  readonly turn: number;
  /** The thing that differed, such as `the reasoner result`, `the policy decision on #1` or `the decision on #1`. */
  readonly what: string;
  readonly recorded: string;
  readonly now: string;
}

/** The author of the hints, approvals and denials that a what-if run adds. */
export const WHAT_IF_AUTHOR = 'what-if';

/** An activity that the run is waiting for. */
export interface ActivityRequest {
  readonly name: string;
  readonly input: unknown;
  readonly turn: number;
  /** ID of the recorded run. */
  readonly run: string;
  /** The workflow's current time, in milliseconds since the epoch. */
  readonly at: number;
  /**
   * The outcome recorded at this exact position in the history, or `null` if the replay has diverged from the
   * recording.
   */
  readonly recorded: ActivityOutcome | null;
}

export type ActivityReply =
  | { readonly kind: 'resolved'; readonly resolution: Resolution; readonly divergence?: Divergence }
  /** The recording has no usable result for the activity. */
  | { readonly kind: 'missing'; readonly what: string };

/**
 * Supplies the activity results for a what-if run. Before the turn (investigation round) at which the what-if starts,
 * results come from the recording. From that turn on, they come from `reply`.
 */
export interface ActivityResponder {
  reply(asked: ActivityRequest): Promise<ActivityReply>;
  /**
   * Returns an activity's recorded result while replaying the investigation up to the start of the what-if scenario. If
   * the user replaced a query's output, returns the replacement instead.
   */
  resolveRecorded(asked: ActivityRequest): Resolution;
}
