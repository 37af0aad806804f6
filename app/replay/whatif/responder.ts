import type { ActivityOutcome } from './recorded-run.js';
import type { Resolution } from './simulated-server.js';

/** The first point at which the run differed from the recording, whether on its own or because of an override. */
export interface Divergence {
  readonly turn: number;
  /** `what it thinks`, `the policy decision on #1`, `the answer to #1` */
  readonly what: string;
  readonly recorded: string;
  readonly now: string;
}

/** An activity that the run is waiting for. */
export interface ActivityRequest {
  readonly name: string;
  readonly input: unknown;
  readonly turn: number;
  /** ID of the recorded run. */
  readonly run: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** The outcome recorded at this exact position, or `null` if the run has left the recording. */
  readonly recorded: ActivityOutcome | null;
}

export type ActivityReply =
  | { readonly kind: 'resolved'; readonly resolution: Resolution; readonly divergence?: Divergence }
  /** The recording contains nothing that could answer the activity. */
  | { readonly kind: 'missing'; readonly what: string };

/**
 * Supplies results for the run's activities. Results come from the recording until the what-if turn, and from `reply`
 * after that.
 */
export interface ActivityResponder {
  reply(asked: ActivityRequest): Promise<ActivityReply>;
  /** Returns the recorded result of an activity before the what-if turn, with any replaced evidence substituted. */
  resolveRecorded(asked: ActivityRequest): Resolution;
}
