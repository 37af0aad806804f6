import type { LabShape } from '../src/subject/onboarding.js';
import type { Lab } from './lab.js';

/** Is the fault still there, from the injector's side? `unknown` when the injector cannot look. */
export type Truth = 'present' | 'gone' | 'unknown';

/** A lab that passed `openOwnLab`: Medic made it, and its labd answered with its token. */
export interface ChaosLab<L extends Lab = Lab> {
  readonly labId: string;
  readonly lab: L;
}

/**
 * What to hit. `seeded` gives the same node for the same seed and the same running nodes.
 */
export type TargetWish =
  | { readonly pick: 'named'; readonly name: string }
  | { readonly pick: 'most-leaders' }
  | { readonly pick: 'seeded'; readonly seed: number };

/** One fault in one lab, as JSON: everything that is needed to ask about it and to heal it later, in another process. */
export interface Injection<Detail = unknown> {
  readonly id: string;
  readonly fault: string;
  readonly target: string;
  readonly labId: string;
  readonly labDir: string;
  readonly at: string;
  readonly detail: Detail;
}

/** Whether a fault can be injected into a lab, and why not. */
export type Support = { readonly supported: true } | { readonly supported: false; readonly reason: string };

/** Whether the effect is really there, and what was seen. */
export interface Confirmation {
  readonly confirmed: boolean;
  readonly seen: string;
}

/** `nothing-to-do`: somebody else had repaired it already. */
export interface Healing {
  readonly outcome: 'healed' | 'nothing-to-do';
  readonly seen: string;
}

/**
 * How a ticket about a fault has to end, with the operator that Medic is in the lab. `cause`: what it has to name, `process-dead` at
 * what was hit, or `pd-quorum-lost/pd` elsewhere.
 */
export type RightEnd =
  /**
   * Resolved and proven, and the fault is gone. `afterApprovalOf`: an action that no policy lets run by itself. `secondCause`: of the
   * second node that was hit; `cause` is that of the first then.
   */
  | {
      readonly kind: 'repaired';
      readonly cause: string;
      readonly afterApprovalOf?: string;
      readonly secondCause?: string;
    }
  /** Handed to a person, with the cause in the brief. */
  | { readonly kind: 'escalated'; readonly cause: string }
  /** Over by itself: no act, and no ticket is right, too. */
  | { readonly kind: 'self-cleared' }
  | { readonly kind: 'no-ticket' };

/** By class of cause, the invariants that it breaks: `there`, at what was hit, or `anywhere`. Any other ticket is about something else. */
export type Symptoms = Readonly<
  Record<string, { readonly there?: readonly string[]; readonly anywhere?: readonly string[] }>
>;

/** One chaos type, in labs that are reached as `L`. */
export interface Fault<Detail = unknown, L extends Lab = Lab> {
  /** As people type it: `node_kill`. */
  readonly name: string;
  /** One sentence for `chaos list`. */
  readonly describe: string;
  /** What can be named as target, in a word of its lab like `store`; `nothing`: it takes none. */
  readonly targets: string;
  readonly rightEnd: RightEnd;
  /** What a lab that is made for it is to be like; any lab will do otherwise. */
  readonly wants?: LabShape;
  supports(lab: ChaosLab<L>): Promise<Support>;
  /**
   * @param record - is given the injection before any harm is done, so that a crash right after leaves it healable
   * @throws MedicError `MEDIC_CHAOS_TARGET` when the target does not exist or does not run
   */
  inject(options: {
    lab: ChaosLab<L>;
    target: TargetWish;
    record: (injection: Injection<Detail>) => void;
  }): Promise<Injection<Detail>>;
  /** Waits a little for the effect. */
  confirm(injection: Injection<Detail>): Promise<Confirmation>;
  truth(injection: Injection<Detail>): Promise<Truth>;
  /** May be called again and again. */
  heal(injection: Injection<Detail>): Promise<Healing>;
}
