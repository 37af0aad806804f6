import type { Target } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import { findMatchingRule } from '../../../../src/reasoner/rules/matching.js';
import type { CandidateCause, DiagnosisRule } from '../../../../src/subject/diagnosis-rule.js';
import { findPod } from '../lookup.js';
import { POD_CHECK } from '../names.js';
import type { WithPods } from '../state.js';
import { listPodCandidates } from './candidates.js';

type Rule = DiagnosisRule<WithPods>;

/** Extends a service's own diagnosis rules with the causes that can be diagnosed from Kubernetes data. */
export function withPodRules(own: readonly Rule[], getQuorum: (state: WithPods) => QuorumState): readonly Rule[] {
  const extend =
    (listOwn: Rule['candidates']): Rule['candidates'] =>
    (target, state, violations) => {
      const health = findPod(state, target)?.pod.health;
      if (!health) return listOwn(target, state, violations);
      const ofPod = listPodCandidates(target, state, getQuorum(state));
      if (health.kind === 'ready') return [...listOwn(target, state, violations), ...ofPod];
      return [...listUrgentCandidates(own, { target, state, violations }), ...ofPod];
    };
  const podRule: Rule = {
    name: 'pod-not-ready',
    matches: (violations) => violations.find(({ invariant }) => invariant === POD_CHECK)?.target ?? null,
    candidates: extend((_target, state, violations = []) => {
      const match = findMatchingRule(own, violations);
      return match?.rule.candidates(match.target, state, violations) ?? [];
    }),
  };
  return [podRule, ...own.map((rule) => ({ ...rule, candidates: extend(rule.candidates) }))];
}

/**
 * When a broken pod causes a critical outage, a repair within the service, such as a failover, takes priority over
 * repairing the pod. Lists the candidate causes from the service's own diagnosis rules that have such a repair and need
 * only HTTP queries.
 */
function listUrgentCandidates(
  own: readonly Rule[],
  { target, state, violations = [] }: { target: Target; state: WithPods; violations?: readonly Violation[] },
): readonly CandidateCause<WithPods>[] {
  const critical = violations.filter((one) => one.severity === 'critical' && one.target === target);
  return (findMatchingRule(own, critical)?.rule.candidates(target, state, violations) ?? [])
    .filter(({ repair, queries }) => repair && queries.every(({ kind }) => kind === 'http'))
    .map((candidate) => ({ ...candidate, explainsOthers: true }));
}
