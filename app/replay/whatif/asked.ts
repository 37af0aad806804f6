import type { Outcome } from './script.js';
import type { Resolution } from './stage.js';

/** Where the run first went another way than the record, or was made to. */
export interface Divergence {
  readonly turn: number;
  /** `what it thinks`, `the policy decision on #1`, `the answer to #1` */
  readonly what: string;
  readonly recorded: string;
  readonly now: string;
}

/** An activity that the run waits for. */
export interface Asked {
  readonly name: string;
  readonly input: unknown;
  readonly turn: number;
  /** Of the record, by its id. */
  readonly run: string;
  /** ms since the epoch */
  readonly at: number;
  /** What became of it in the record, at this very place; `null`: the run has left the record. */
  readonly recorded: Outcome | null;
}

export type Reply =
  | { readonly kind: 'resolved'; readonly resolution: Resolution; readonly divergence?: Divergence }
  /** Nothing was recorded that could answer it. */
  | { readonly kind: 'missing'; readonly what: string };

/** Who answers the activities of the run. Before its turn the record does; then this is asked for every one. */
export interface Answers {
  reply(asked: Asked): Promise<Reply>;
  /** What the record answers before the turn, where evidence was replaced. */
  before(asked: Asked): Resolution;
}
