import type { Step } from '../src/domain/approval/proposal.js';
import type { Target } from '../src/domain/ids.js';
import { getEffectiveOperation } from '../src/policy/changes/disruption.js';
import type { Capacity, CommandClass } from '../src/policy/classifier.js';
import { type ClassificationRules, classify } from '../src/policy/classify.js';
import { listViolations } from './health.js';
import type { ObservedState } from './policy-decision.js';
import type { SubjectContext } from './subject-context.js';

export interface CapacityCheckInput {
  readonly subjectContext: SubjectContext;
  readonly rules: ClassificationRules;
  readonly facts: ObservedState;
  readonly steps: readonly Step[];
}

/**
 * Returns the causes that must be ruled out before these steps may run, because the steps would hide those causes
 * without fixing them. The list is empty unless a step scales the cluster, moves replicas or leaders, or restarts a
 * target that is healthy according to `facts`.
 */
export function listUpstreamCauses({ subjectContext, rules, facts, steps }: CapacityCheckInput): readonly string[] {
  const { upstream = [] } = subjectContext.subject;
  if (upstream.length === 0) return [];
  const sick = new Set(
    listViolations(subjectContext.subject, facts.clusterState, facts.at).map(({ target }) => target),
  );
  return steps.some((step) => isCapacityStep({ subjectContext, rules, step, sick })) ? upstream : [];
}

interface StepCapacityInput extends Pick<CapacityCheckInput, 'subjectContext' | 'rules'> {
  readonly step: Step;
  /** Targets that have a violation. */
  readonly sick: ReadonlySet<Target | null>;
}

function isCapacityStep({ subjectContext, rules, step, sick }: StepCapacityInput): boolean {
  const isHealthy = (target: Target) => !sick.has(target);
  if (step.change?.site) {
    const { change, site } = step.change;
    const stops = change.kind === 'control-unit' && ['stop', 'restart'].includes(getEffectiveOperation(change, site));
    return stops && site.unit?.status === 'running' && site.unit.member !== null && isHealthy(site.unit.member);
  }
  const kind = classify(step.call, rules).worst;
  // A setting change counts as a capacity change only if the command classifier says that it moves data.
  if (step.change) return kind.kind === 'mutate' && kind.capacity === 'always';
  switch (classifyCapacity(subjectContext, step, kind)) {
    case 'always':
      return true;
    case 'when-healthy':
      return hasUnknownImpact(kind) || listAffectedTargets(step, kind).some(isHealthy);
    case null:
      return false;
  }
}

/**
 * Says whether other causes must be ruled out before a step may run: always, only if the step's target is healthy, or
 * never (`null`). The command classifier and the action's definition can each set this requirement, and the stricter
 * one applies.
 */
function classifyCapacity({ subject }: SubjectContext, step: Step, kind: CommandClass): Capacity | null {
  const action = subject.actions.find(({ name }) => name === step.action)?.capacity;
  const row = kind.kind === 'mutate' ? kind.capacity : undefined;
  return [action, row].includes('always') ? 'always' : (action ?? row ?? null);
}

const hasUnknownImpact = (kind: CommandClass): boolean => kind.kind === 'mutate' && kind.influence.anything === true;

/**
 * Returns the targets that a step affects, according to the command classifier. If the classifier cannot determine all
 * of them, the target that the plan gives for the step is added.
 */
function listAffectedTargets({ target }: Step, kind: CommandClass): readonly Target[] {
  if (kind.kind !== 'mutate') return [target];
  const { touches, takesAway, unknown } = kind.influence;
  const named = [...touches, ...takesAway];
  return unknown || named.length === 0 ? [...named, target] : named;
}
