import type { ActivityOutcome } from './recorded-run.js';
import type { Resolution } from './simulated-server.js';

/** The first point at which a what-if run differed from the recording, whether requested by the user or not. */
export interface Divergence {
  readonly turn: number;
  /** The thing that differed, such as `the reasoner result`, `the policy decision on #1` or `the decision on #1`. */
  readonly what: string;
  readonly recorded: string;
  readonly now: string;
}

/** The author of the hints, approvals and denials that a what-if run adds. */
export const WHAT_IF_AUTHOR = 'what-if';

export interface ActivityRequest {
  readonly name: string;
  readonly input: unknown;
  readonly turn: number;
  /** ID of the recorded run. */
  readonly run: string;
  /** The workflow's current time, in milliseconds since the epoch. */
  readonly at: number;
  /** The outcome at this exact position in the history, or `null` if the replay has diverged. */
  readonly recorded: ActivityOutcome | null;
}

export type ActivityReply =
  | { readonly kind: 'resolved'; readonly resolution: Resolution; readonly divergence?: Divergence }
  /** The recording has no usable result for the activity. */
  | { readonly kind: 'missing'; readonly what: string };

/** Results come from the recording before the turn at which the what-if starts, and then from `reply`. */
export interface ActivityResponder {
  reply(asked: ActivityRequest): Promise<ActivityReply>;
  /** Returns the recorded result, or the user's replacement for a query's output. */
  resolveRecorded(asked: ActivityRequest): Resolution;
}
