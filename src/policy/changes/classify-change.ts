import type { PolicyDecision, Step } from '../../domain/approval/proposal.js';
import type { PreparedChange } from '../../domain/changes/prepared.js';
import { getEffectiveOperation } from '../../domain/changes/prepared.js';
import type { Target } from '../../domain/ids.js';
import type { Result } from '../../domain/result.js';
import type { Phase } from '../../domain/ticket/phases.js';
import type { Influence } from '../classifier.js';
import { type ClassificationRules, classify } from '../classify.js';
import type { QuorumState } from '../quorum-state.js';
import type { PathLimits } from './path-guard.js';
import { type Refusal, reject } from './refusal.js';

export interface HostMembers {
  readonly target: Target;
  /** The members on the host that are not known to be down. */
  readonly neighbours: readonly Target[];
  /** The members in `neighbours` that are presumed to be running and have no known problem. */
  readonly unimpaired: readonly Target[];
}

/** What the definition of a change's kind, in `src/changes/kinds/`, says about one change. */
export interface KindRules {
  guard(limits: PathLimits): Refusal | null;
  listDisrupted(members: HostMembers): readonly Target[];
  readonly removesBlock: boolean;
}

export interface ChangeFacts {
  readonly kind: KindRules;
  /** True if the commands in the plan step exactly match the ones that Medic generates for this change. */
  readonly isDerived: boolean;
  readonly neighbours: readonly Target[];
  /** If the change deletes an address from a firewall set, the members that have that address. */
  readonly unlisted?: readonly Target[];
  /** In a test lab, the only directories that may be changed. */
  readonly confinedTo?: readonly string[];
  /** True if the service has accepted a setting's value for its current state, which a classifier cannot see. */
  readonly isVetted?: boolean;
  /** For a declared operation, what the service says that it does, or why it does not apply to the node. */
  readonly operation?: Result<OperationEffect>;
  /** Set if a change to a Kubernetes object adds, removes or replaces pods. */
  readonly pods?: ObjectAssessment;
}

export interface ObjectAssessment {
  readonly objection: PolicyDecision | null;
  /** The running members that a controller will stop, although not all at once. */
  readonly stops: readonly Target[];
}

export interface OperationEffect {
  /** True if the operation takes its node out of service. */
  readonly stops: boolean;
  /** True if `stops` is set only because the effect is unknown. */
  readonly isAssumed?: boolean;
  /** True if it starts its node, so that it is refused whenever a start is unsafe. */
  readonly starts: boolean;
}

export interface ChangeClass {
  readonly refusal: Refusal | null;
  readonly influence: Influence;
}

interface ChangeContext {
  readonly facts: ChangeFacts | undefined;
  readonly rules: ClassificationRules;
  readonly quorum: QuorumState;
  readonly phase: Phase;
}

/** Classifies a structured change, such as a file edit, by its kind and fields, without parsing its script. */
export function classifyChange(
  step: Step,
  prepared: PreparedChange,
  { facts, rules, quorum, phase }: ChangeContext,
): ChangeClass {
  const { site, node: target = step.target } = prepared;
  const harmless: Influence = { touches: [target], takesAway: [] };
  if (facts?.operation?.ok === false) return { refusal: reject(facts.operation.why), influence: harmless };
  if (!facts?.isDerived) {
    const reason = 'the command does not match the one that Medic generates for this change';
    return { refusal: { code: 'MEDIC_POLICY_FORBIDDEN', reason }, influence: harmless };
  }
  if (prepared.object) return { refusal: prepared.object.refusal ?? null, influence: harmless };
  if (!site) {
    const { worst, code } = classify(step.call, rules);
    const isCleared = facts.isVetted && worst.kind === 'forbidden';
    const refusal = code && 'reason' in worst && !isCleared ? { code, reason: worst.reason } : null;
    if (!facts.operation)
      return {
        refusal,
        influence: { ...harmless, takesAway: worst.kind === 'mutate' ? worst.influence.takesAway : [] },
      };
    const { stops, starts, isAssumed } = facts.operation.value;
    const { isDown, unsafeStart } = quorum.members.find(({ id }) => id === target) ?? {};
    return {
      refusal: refusal ?? (starts && unsafeStart ? reject(unsafeStart) : null),
      influence: { ...harmless, takesAway: stops && !isDown ? [target] : [], ...(isAssumed && { unknown: true }) },
    };
  }
  const neighbours = facts.neighbours.filter((node) => !quorum.members.find(({ id }) => id === node)?.isDown);
  const unimpaired = quorum.members
    .filter(({ id, impaired }) => neighbours.includes(id) && impaired === null)
    .filter(({ id, alive }) => alive === 'yes' || (alive === 'unknown' && id !== target))
    .map(({ id }) => id);
  const takesAway = concernsOnlyLostMembers(prepared, facts, quorum)
    ? []
    : facts.kind.listDisrupted({ target, neighbours, unimpaired });
  return {
    refusal:
      facts.kind.guard({ self: rules.self, confinedTo: facts.confinedTo }) ??
      checkStart(prepared, { quorum, phase }) ??
      checkSignalledStart(prepared, { target, kind: facts.kind }, quorum),
    influence: {
      touches: [...new Set([site.unit?.member ?? site.process?.member ?? target, ...takesAway])],
      takesAway,
    },
  };
}

/** A set may ban its addresses or admit them. Either way, deleting one affects only the members that have it. */
const concernsOnlyLostMembers = (
  { isRollback }: PreparedChange,
  { unlisted = [] }: ChangeFacts,
  { members }: QuorumState,
): boolean =>
  !isRollback &&
  unlisted.length > 0 &&
  unlisted.every((name) =>
    members.some(({ id, alive, impaired }) => id === name && alive !== 'yes' && impaired !== null),
  );

/**
 * Refuses to start a member if starting it could lose data. If an earlier step of the plan moves or mounts something,
 * the check is deferred until the plan runs, because that step may restore the member's data.
 */
function checkStart(
  { change, site, isRollback }: PreparedChange,
  { quorum, phase }: Pick<ChangeContext, 'quorum' | 'phase'>,
): Refusal | null {
  if (change.kind !== 'control-unit' || !site) return null;
  const operation = getEffectiveOperation(change, site);
  if (operation !== 'restart' && operation !== (isRollback ? 'stop' : 'start')) return null;
  const reason = quorum.members.find(({ id }) => id === site.unit?.member)?.unsafeStart;
  return reason === undefined || (site.followsMove && !isRollback && phase !== 'remediating') ? null : reject(reason);
}

/**
 * Refuses a signal that could start a member for which that is unsafe. Its manager may restart a member whose process
 * ends. A member that must stay down may come back once it is resumed, or once nothing holds its port.
 */
function checkSignalledStart(
  { change, site }: PreparedChange,
  { target, kind }: { readonly target: Target; readonly kind: KindRules },
  { members }: QuorumState,
): Refusal | null {
  if (change.kind !== 'signal-process') return null;
  const member = members.find(({ id }) => id === (site?.process?.member ?? target));
  if (!member?.unsafeStart) return null;
  const stopped = kind.listDisrupted({ target, neighbours: [member.id], unimpaired: [] });
  const mayRestart = site?.process?.member === member.id && stopped.length > 0;
  return mayRestart || (member.isDown && member.mustStayDown)
    ? reject(`the signal could start ${member.id} again, and ${member.unsafeStart}`)
    : null;
}
