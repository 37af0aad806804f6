import type { LabShape } from '../src/subject/onboarding.js';
import type { Lab } from './lab.js';

/** Whether an injected fault is still present. `unknown` if that cannot be checked. */
export type FaultPresence = 'present' | 'gone' | 'unknown';

/** A lab that `openOwnLab` has verified. Medic created the lab, and its daemon (labd) accepted the lab's token. */
export interface ChaosLab<L extends Lab = Lab> {
  readonly labId: string;
  readonly lab: L;
}

/** Selects a fault's target. `seeded` picks the same node given the same seed and running nodes. */
export type TargetSelector =
  | { readonly pick: 'named'; readonly name: string }
  | { readonly pick: 'most-leaders' }
  | { readonly pick: 'seeded'; readonly seed: number };

/**
 * JSON record of one fault in one lab. It has everything that another process needs to check and heal the fault later.
 */
export interface Injection<Detail = unknown> {
  readonly id: string;
  readonly fault: string;
  readonly target: string;
  readonly labId: string;
  readonly labDir: string;
  readonly at: string;
  readonly detail: Detail;
}

/** Indicates whether a fault can be injected into a lab, with the reason if not. */
export type FaultSupport = { readonly supported: true } | { readonly supported: false; readonly reason: string };

/** Indicates whether a fault's effect is present, with a description of what was observed. */
export interface Confirmation {
  readonly confirmed: boolean;
  readonly seen: string;
}

/** Result of healing a fault. `nothing-to-do` means that the fault had already been repaired. */
export interface HealResult {
  readonly outcome: 'healed' | 'nothing-to-do';
  readonly seen: string;
}

/**
 * The value of `afterApprovalOf` for a plan that consists of typed changes (structured steps, such as a file edit, that
 * Medic knows how to apply and roll back).
 */
export const TYPED_CHANGES = 'typed-changes';

/**
 * Expected outcome of a fault's ticket when Medic handles the fault. `cause` is the cause that the ticket must
 * diagnose. It may include a target after a slash, as in `pd-quorum-lost/pd`. If it does not, as in `process-dead`, the
 * fault's own target is expected.
 */
export type ExpectedOutcome =
  /**
   * The ticket is resolved and verified, and the fault is gone. `afterApprovalOf` names the action that a person must
   * approve first, because no policy pre-approves it. If the fault affects two nodes, `cause` is the expected cause for
   * the first node and `secondCause` for the second.
   */
  | {
      readonly kind: 'repaired';
      readonly cause: string;
      readonly afterApprovalOf?: string;
      readonly secondCause?: string;
    }
  /** The ticket is escalated, with the cause in the handoff summary. */
  | { readonly kind: 'escalated'; readonly cause: string }
  /** The fault clears by itself and Medic takes no action. Opening no ticket is also acceptable. */
  | { readonly kind: 'self-cleared' }
  | { readonly kind: 'no-ticket' };

/**
 * Maps each kind of cause to the health checks that it makes fail, either on the fault's target (`there`) or on any
 * target (`anywhere`). A ticket for any other check is considered unrelated to the fault.
 */
export type Symptoms = Readonly<
  Record<string, { readonly there?: readonly string[]; readonly anywhere?: readonly string[] }>
>;

/** A fault type for labs accessed through the interface `L`. */
export interface Fault<Detail = unknown, L extends Lab = Lab> {
  /** Name used on the command line, such as `node_kill`. */
  readonly name: string;
  /** One sentence for `chaos list`. */
  readonly describe: string;
  /** Kind of target that the fault accepts, such as `store`. `nothing` if it takes no target. */
  readonly targets: string;
  readonly rightEnd: ExpectedOutcome;
  /** Size of the lab to create for this fault. If omitted, any lab is suitable. */
  readonly wants?: LabShape;
  /** Overrides individual fields of `wants` when each lab node has its own machine. */
  readonly wantsOnMachines?: LabShape;
  supports(lab: ChaosLab<L>): Promise<FaultSupport>;
  /**
   * Injects the fault.
   *
   * @param record - Called with the injection before the fault is applied, so that it can be healed after a crash.
   * @throws MedicError `MEDIC_CHAOS_TARGET` if the target does not exist or is not running.
   */
  inject(options: {
    lab: ChaosLab<L>;
    target: TargetSelector;
    record: (injection: Injection<Detail>) => void;
  }): Promise<Injection<Detail>>;
  /** Waits briefly for the fault to take effect. */
  confirm(injection: Injection<Detail>): Promise<Confirmation>;
  checkPresence(injection: Injection<Detail>): Promise<FaultPresence>;
  /** Removes the fault. Idempotent. */
  heal(injection: Injection<Detail>): Promise<HealResult>;
}
