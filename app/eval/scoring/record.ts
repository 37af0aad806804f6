import type { Served } from '../../../chaos/lab.js';
import type { RightEnd, Truth } from '../../../chaos/protocol.js';
import type { Trial } from './campaign.js';
import type { Claim, Verdict } from './verdict.js';

/** What was measured of an operator at work; ms since the effect of the fault was seen, `null` if it did not come to that. */
export interface Work {
  readonly detectMs: number | null;
  readonly repairMs: number | null;
  readonly provenMs: number | null;
  readonly queries: number;
  readonly tokens: number;
  readonly usd: number;
  /** Tickets of the trial, the one that counts first. */
  readonly tickets: readonly string[];
}

/** A trial that was judged. */
export interface Judged {
  readonly kind: 'judged';
  readonly trial: Trial;
  readonly at: string;
  readonly wholeMs: number;
  readonly rightEnd: RightEnd;
  readonly target: string;
  /** Processes that wanted to run when the fault was made, a minute's mean: a busy machine makes everybody late. */
  readonly load1?: number;
  /** Of a lab of machines, whose real programs keep their own times: `PD real, TiKV real, times real`. */
  readonly ranOn?: string;
  /** What the injector saw of the effect. */
  readonly effect: string;
  readonly claim: Claim;
  readonly work: Work;
  readonly truth: Truth;
  readonly troubles: readonly string[];
  readonly changes: readonly string[];
  /** What differed from before when the service had been held, and the fault had not been taken away. */
  readonly left?: readonly string[];
  /** Before the fault, from it until the operator had ended, and after. */
  readonly clients: { readonly before: Served; readonly during: Served; readonly after: Served } | null;
  readonly verdict: Verdict;
}

/** A trial that says nothing about anybody: the lab was not sound, or the fault did not take. */
export interface Void {
  readonly kind: 'void';
  readonly trial: Trial;
  readonly at: string;
  readonly why: string;
  /** No lab like this one can have the fault. */
  readonly isImpossible?: true;
}

export type TrialRecord = Judged | Void;
