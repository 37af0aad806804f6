import type { LabShape } from '../src/subject/onboarding.js';
import type { Lab } from './lab.js';

/** Whether an injected fault is still present. `unknown` if that cannot be checked. */
export type FaultPresence = 'present' | 'gone' | 'unknown';

/** Selects a fault's target. `seeded` picks the same node given the same seed and running nodes. */
export type TargetSelector =
  | { readonly pick: 'named'; readonly name: string }
  | { readonly pick: 'most-leaders' }
  | { readonly pick: 'seeded'; readonly seed: number };

/** A fault's target, and the JSON data that another process needs to check and heal the fault later. */
export interface FaultPlan<Detail = unknown> {
  readonly target: string;
  readonly detail: Detail;
}

/** The stored record of one fault in one lab. */
export interface Injection<Detail = unknown> extends FaultPlan<Detail> {
  readonly id: string;
  readonly fault: string;
  readonly labId: string;
  readonly labDir: string;
  readonly at: string;
}

export interface Observation {
  readonly isPresent: boolean;
  readonly description: string;
}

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
/** The value of `afterApprovalOf` for any plan that one person can approve. */
export const ANY_PLAN = 'any';

/**
 * Expected outcome of a fault's ticket when Medic handles the fault. `cause` is the cause that the ticket must
 * diagnose. It may include a target after a slash, as in `pd-quorum-lost/pd`. If it does not, as in `process-dead`, the
 * fault's own target is expected. For a fault whose cause Medic has no name for, the text of the diagnosis must match
 * all of `patterns` instead, ignoring case. `describedAs` accepts a cause of any name on the right target, if the
 * diagnosis matches all of its patterns. Only the rules know the names of a comparison's causes, such as `file-added`.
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
      readonly patterns?: readonly string[];
      readonly describedAs?: readonly string[];
      readonly afterApprovalOf?: string;
      readonly secondCause?: string;
    }
  /** The ticket is escalated, with the cause in the handoff summary. */
  | {
      readonly kind: 'escalated';
      readonly cause: string;
      readonly patterns?: readonly string[];
      readonly describedAs?: readonly string[];
      readonly afterApprovalOf?: string;
    }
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

export interface FaultInfo {
  /** Name used on the command line, such as `node_kill`. */
  readonly name: string;
  /** One sentence for `lab faults`. */
  readonly describe: string;
  /** Kind of target that the fault accepts, such as `store`. `nothing` if it takes no target. */
  readonly targets: string;
  readonly rightEnd: ExpectedOutcome;
  /** Whether each node needs a host of its own. */
  readonly needsMachines?: boolean;
  /** Size of the lab to create for this fault. If omitted, any lab is suitable. */
  readonly wants?: LabShape;
  /** Overrides individual fields of `wants` when each lab node has its own machine. */
  readonly wantsOnMachines?: LabShape;
}

/** The steps of a fault in a lab with the interface `L`. `chaos/run.ts` calls them, and does the waiting. */
export interface Injector<Detail = unknown, L extends Lab = Lab> {
  /** Returns the reason why this lab cannot have the fault, or `null` if it can. */
  findObstacle?(lab: L): Promise<string | null>;
  /** Chooses the target without harming it. Throws `MEDIC_CHAOS_TARGET` if there is none. */
  plan(lab: L, selector: TargetSelector): Promise<FaultPlan<Detail>>;
  apply(lab: L, plan: FaultPlan<Detail>, selector: TargetSelector): Promise<unknown>;
  /** Checks whether any part of the fault remains. Throws if it cannot tell. */
  observe(lab: L, plan: FaultPlan<Detail>): Promise<Observation>;
  /** Checks whether the fault has its effect. Defaults to `observe`. */
  measure?(lab: L, plan: FaultPlan<Detail>): Promise<Observation>;
  /** @default 15000 */
  readonly confirmWithinMs?: number;
  /** Removes what is left of the fault, and returns whether anything was. Omitted if only a new lab gets rid of it. */
  undo?(lab: L, plan: FaultPlan<Detail>): Promise<boolean>;
  /** Lists the harmless changes that were made along with the fault, and that have been reverted since. */
  listRevertedDecoys?(lab: L, plan: FaultPlan<Detail>): Promise<readonly string[]>;
}

export type Fault<Detail = unknown, L extends Lab = Lab> = FaultInfo & Injector<Detail, L>;

export interface FaultSet {
  readonly faults: readonly Fault[];
  readonly symptoms: Symptoms;
}

const NOTHING = { description: 'no fault was injected' };

/** The control case. Anything that is detected in this case is a false positive. */
export const CONTROL: Fault = {
  name: 'none',
  describe: 'Injects no fault, as a control. No ticket should be opened.',
  targets: 'nothing',
  rightEnd: { kind: 'no-ticket' },
  plan: async () => ({ target: '-', detail: {} }),
  apply: async () => undefined,
  observe: async () => ({ ...NOTHING, isPresent: false }),
  measure: async () => ({ ...NOTHING, isPresent: true }),
  undo: async () => false,
};
