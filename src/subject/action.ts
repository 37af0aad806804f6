import type { Inverse } from '../domain/approval/proposal.js';
import type { Change } from '../domain/changes/change.js';
import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import { negateVerdict } from '../domain/monitor/reading.js';
import type { Capacity } from '../policy/classifier.js';
import type { CheckVerdict } from './health-check.js';

/** A named repair that is one command or HTTP request. */
export interface Action<P> {
  readonly name: string;
  /** Describes the action, for example `start the store tikv-2`. */
  describe(target: Target, state?: P): string;
  /** Tells the model what the action does, and what its target is. Defaults to `describe('TARGET')`. */
  readonly usage?: string;
  /** The kinds of fault that the action repairs, such as `process-dead`. */
  readonly cures: readonly string[];
  /** Returns `yes` if the action may run. Checked during the policy decision and again just before running. */
  precondition(state: P, target: Target): CheckVerdict;
  /**
   * Returns a reason to require approval this time even if policy pre-approves the action, or `null` if there is none.
   * If omitted, pre-approval always applies.
   *
   * @param runs - Number of times Medic recently ran the action on this target.
   */
  requiresApproval?(state: P, target: Target, runs: number): string | null;
  /**
   * Builds the command or HTTP request that performs the action. Use `state` only to fill in values, such as IDs and
   * previous settings. Checks on whether the action may run belong in `precondition`.
   *
   * @returns `null` if the state lacks a value that the call needs. Nobody can then approve the step.
   */
  call(target: Target, state: P): Call | null;
  inverse(state: P, target: Target): Inverse;
  /** Checks whether the action has taken effect. Used to determine the outcome of an interrupted action. */
  isDone(state: P, target: Target): CheckVerdict;
  /**
   * Checks whether this action is equivalent to making exactly these changes on a node. If so, returns the target on
   * which to run the action. Otherwise, returns `null`.
   */
  findEquivalentTarget?(changes: readonly Change[], node: Target): Target | null;
  readonly timeoutMs: number;
  /**
   * Set if the action scales the service, moves replicas or leaders, or restarts a node. Before such an action runs,
   * faults that can be mistaken for a resource shortage must be ruled out.
   */
  readonly capacity?: Capacity;
  /** Set if the precondition holds only for something that is measured to block traffic, and the call deletes it. */
  readonly removesBlock?: true;
  /**
   * Checks whether the step on `target` stays right, with its rollback, once the step on `previous` has run. Such steps
   * on one host run as one command. Define it only if a call that fails has changed nothing.
   */
  canFollow?(state: P, previous: Target, target: Target): boolean;
  /** Set if the action reads only the facts in a `DecisionScope`, so that its policy decision waits for no others. */
  readonly readsOnlyMembers?: true;
  /** Set if the action runs on a node's host, so that it is not offered for a service that has only pods. */
  readonly needsHost?: true;
  readonly playbookStep?: PlaybookStep<P>;
}

/**
 * A named repair that is made of typed changes, each of which is one step with its own rollback. Its target is a node's
 * name, which a space and an item such as a path may follow.
 */
export interface ChangeAction<P> extends Omit<Action<P>, 'describe' | 'call' | 'inverse' | 'isDone' | 'timeoutMs'> {
  /** Each returns `null` if the state lacks a value that it needs. The precondition must then say which. */
  readonly changes: readonly ChangeBuilder<P>['build'][];
  /**
   * Set if the precondition itself establishes that the path holds no service data. The change may then run even if
   * Medic could not discover every data directory. Those that it did discover stay protected.
   */
  readonly rulesOutData?: true;
  /** Replaces the change's own timeout, if it is longer. */
  readonly timeoutMs?: number;
}

// A method, so that an action on any state is also an action on `unknown`.
interface ChangeBuilder<P> {
  build(target: Target, state: P): Change | null;
}

export type NamedAction<P> = Action<P> | ChangeAction<P>;

export function getActionUsage<P>(action: NamedAction<P>): string | undefined {
  if (action.usage !== undefined || !('describe' in action)) return action.usage;
  try {
    return action.describe('TARGET');
  } catch {
    // A plug-in may accept only real targets, and its tickets must still get a prompt.
    return undefined;
  }
}

/** Returns `tikv-1` for the target `tikv-1 /data/core.1`. */
export const getTargetNode = (target: Target): Target => target.split(' ', 1)[0] ?? '';
/** Returns `/data/core.1` for the target `tikv-1 /data/core.1`. */
export const getTargetItem = (target: Target): string => target.slice(getTargetNode(target).length + 1);

type Declaration<P> = Omit<Action<P>, 'inverse' | 'isDone' | 'timeoutMs'> &
  Partial<Pick<Action<P>, 'isDone' | 'timeoutMs'>> &
  (Pick<Action<P>, 'inverse'> | { readonly needsNoRollback: string });

/** Defines an action that by default has 15 seconds to run, and is done once its precondition no longer holds. */
export const defineAction = <P>(declaration: Declaration<P>): Action<P> => ({
  isDone: (state, target) => negateVerdict(declaration.precondition(state, target)),
  timeoutMs: 15_000,
  ...declaration,
  inverse: 'inverse' in declaration ? declaration.inverse : () => ({ kind: 'none', why: declaration.needsNoRollback }),
});

/** The extra properties that a playbook step has compared with other actions. */
export interface PlaybookStep<P> {
  /**
   * Hash of everything that the playbook runs. A pre-approval in the policy applies only to the content with this hash.
   */
  readonly sha256: string;
  /**
   * True if the step's effect is not visible in the cluster state, so the command's exit status decides the outcome.
   */
  readonly endTells: boolean;
  /** True if the step is a read-only check rather than an action. */
  readonly isCheck: boolean;
  /** Set if the playbook says that the step takes no node out of service. */
  readonly stopsNothing?: true;
  /** Builds a dry-run call that shows what the step would change. */
  preview?(target: Target, state: P): Call;
  /** Checks whether the evidence that filled in a planned call has changed, so that it would hit something else. */
  isOutdated?(call: Call, target: Target, state: P): boolean;
}
