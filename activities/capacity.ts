import type { Step } from '../src/domain/approval/proposal.js';
import { getEffectiveOperation } from '../src/domain/changes/prepared.js';
import type { Target } from '../src/domain/ids.js';
import type { CommandClass } from '../src/policy/classifier.js';
import { type ClassificationRules, classify } from '../src/policy/classify.js';
import { findAction } from '../src/subject/plan.js';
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
  return steps.some((step) => isCapacityStep(subjectContext, rules, step, (target) => !sick.has(target)))
    ? upstream
    : [];
}

function isCapacityStep(
  { subject }: SubjectContext,
  rules: ClassificationRules,
  step: Step,
  isHealthy: (target: Target) => boolean,
): boolean {
  const declared = findAction(subject, step.action)?.capacity;
  if (declared === 'always') return true;
  const typed = step.change?.change.kind;
  if (typed === 'scale' || (typed === 'restart-rollout' && isHealthy(step.target))) return true;
  if (step.change?.site) {
    const { change, site } = step.change;
    const stops = change.kind === 'control-unit' && ['stop', 'restart'].includes(getEffectiveOperation(change, site));
    return stops && site.unit?.status === 'running' && site.unit.member !== null && isHealthy(site.unit.member);
  }
  const kind = classify(step.call, rules).worst;
  const classified = kind.kind === 'mutate' ? kind.capacity : undefined;
  if (classified === 'always') return true;
  // A setting change counts as a capacity change only if the command classifier says that it moves data.
  if (step.change || (declared ?? classified) === undefined) return false;
  return hasUnknownImpact(kind) || listAffectedTargets(step, kind).some(isHealthy);
}

const hasUnknownImpact = (kind: CommandClass): boolean => kind.kind === 'mutate' && kind.influence.anything === true;

/** Adds the step's planned target if the command classifier cannot determine all affected targets. */
function listAffectedTargets({ target }: Step, kind: CommandClass): readonly Target[] {
  if (kind.kind !== 'mutate') return [target];
  const { touches, takesAway, unknown } = kind.influence;
  const named = [...touches, ...takesAway];
  return unknown || named.length === 0 ? [...named, target] : named;
}
