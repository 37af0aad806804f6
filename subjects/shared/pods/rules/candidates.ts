import type { Target } from '../../../../src/domain/ids.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import type { Assessment, CandidateCause } from '../../../../src/subject/candidate.js';
import { tooEarly, undecided } from '../../verdicts/assessment.js';
import type { PodCause } from '../causes.js';
import { describePod, findPod, isProblem } from '../lookup.js';
import type { PodActionName } from '../names.js';
import { isRolloutStuck, planRepair, type RepairTarget } from '../repair/plan.js';
import type { PodProblem, WithPods } from '../state.js';
import { getAdvice } from './advice.js';
import { assessConfigMap, assessRollout, assessStuckRollout } from './changes.js';
import { buildReportQuery, getPodFacts, listLogQueries, type PodFacts } from './queries.js';
import { buildRepairPlan } from './repairs.js';
import {
  assessBackOff,
  assessFullVolume,
  assessOutOfMemory,
  assessProbe,
  assessStarting,
  assessStatus,
  assessUnboundVolume,
  assessUnresponsive,
  assessUnschedulable,
} from './symptoms.js';

interface Definition {
  /** Describes the suspected cause. The pod's name is put in front of this phrase to form a sentence. */
  readonly claim: string;
  readonly assess: (facts: PodFacts, nodeProblem: string) => Assessment;
  readonly action?: PodActionName;
}

const DEFINITIONS: Readonly<Record<PodCause, Definition>> = {
  'bad-rollout': { claim: 'runs a bad revision', assess: assessRollout, action: 'roll-back-revision' },
  'stuck-rollout': { claim: 'was left on a bad revision', assess: assessStuckRollout, action: 'restart-pod' },
  'bad-configmap': { claim: 'was broken by a ConfigMap change', assess: assessConfigMap, action: 'restore-configmap' },
  'full-volume': { claim: 'has a full volume', assess: assessFullVolume },
  'unbound-volume': { claim: 'is waiting for a volume', assess: assessUnboundVolume },
  'oom-killed': { claim: 'runs out of memory', assess: assessOutOfMemory, action: 'raise-memory-limit' },
  'failing-probe': { claim: 'fails a probe', assess: assessProbe, action: 'restart-pod' },
  'crash-loop-backoff': { claim: 'exits soon after each start', assess: assessBackOff },
  'missing-image': { claim: 'cannot get its image', assess: assessStatus },
  unschedulable: { claim: 'cannot be scheduled on any Kubernetes node', assess: assessUnschedulable },
  'pod-stuck': { claim: 'is stuck', assess: assessStatus },
  'pod-starting': { claim: 'is being restarted by Kubernetes', assess: assessStarting },
  'pod-unresponsive': {
    claim: 'is hung, but Kubernetes reports it as ready',
    assess: assessUnresponsive,
    action: 'restart-pod',
  },
};

/** The causes that can be behind each kind of problem. */
const CAUSES: Readonly<Record<PodProblem['kind'], readonly PodCause[]>> = {
  'crash-loop': ['bad-configmap', 'bad-rollout', 'full-volume', 'failing-probe', 'oom-killed', 'crash-loop-backoff'],
  'out-of-memory': ['bad-rollout', 'bad-configmap', 'oom-killed', 'crash-loop-backoff'],
  image: ['bad-rollout', 'missing-image'],
  unschedulable: ['bad-rollout', 'unbound-volume', 'unschedulable'],
  'not-ready': ['bad-configmap', 'bad-rollout', 'full-volume', 'failing-probe'],
  stuck: ['bad-configmap', 'bad-rollout', 'unbound-volume', 'pod-stuck'],
};

/**
 * Lists the candidate causes that Kubernetes data can reveal for a target. The list is empty if the target's pod is
 * ready and the service in that pod is responding.
 */
export function listPodCandidates(
  target: Target,
  state: WithPods,
  quorum: QuorumState,
): readonly CandidateCause<WithPods>[] {
  const found = findPod(state, target);
  if (!found) return [];
  const { pod, workload } = found;
  const { namespace } = state.kubernetes;
  const nodeProblem = findUnresponsiveNode(target, quorum);
  const queries = [buildReportQuery(pod), ...listLogQueries(namespace, pod)];
  return listCauses({ ...found, quorum }, nodeProblem !== null).map((cause) => {
    const { claim, assess, action } = DEFINITIONS[cause];
    // Do not propose a restart for a failing liveness probe, because the kubelet already restarts the container.
    const isPointless = cause === 'failing-probe' && pod.health.kind !== 'not-ready';
    const { repair, refusal } = action && !isPointless ? planRepair(action, { ...found, quorum }) : NO_REPAIR;
    return {
      cause: { class: cause, target },
      claim: `pod ${pod.name} ${claim}`,
      queries,
      advice: getAdvice(cause, namespace, found),
      ...(repair && { repair: buildRepairPlan(repair, workload, target) }),
      // Several causes can be true at once, such as a bad rollout and the missing image that it introduced. With
      // `explainsOthers`, the most likely one is accepted as the root cause even if the evidence also supports the
      // others.
      ...(isProblem(pod.health) && { explainsOthers: true }),
      assess(facts) {
        const podFacts = getPodFacts(facts, pod);
        if (!podFacts)
          return undecided(`pod ${pod.name} has not been read`, { checkNext: `\`kubectl describe pod ${pod.name}\`` });
        if (podFacts.pod.health.kind !== pod.health.kind || podFacts.pod.uid !== pod.uid)
          return tooEarly(0.3, `the status has just changed: ${describePod(pod)}`);
        const assessed = assess(podFacts, nodeProblem ?? '');
        const isRefused = refusal !== undefined && assessed.status === 'supported';
        return isRefused ? { ...assessed, because: `${assessed.because}; ${refusal}` } : assessed;
      },
    };
  });
}

const NO_REPAIR = { repair: undefined, refusal: undefined };

function listCauses(target: RepairTarget, isUnresponsive: boolean): readonly PodCause[] {
  const { health } = target.pod;
  if (health.kind === 'starting') return ['pod-starting'];
  if (health.kind === 'ready') return isUnresponsive ? ['pod-unresponsive', 'pod-starting'] : [];
  return [...(isRolloutStuck(target) ? ['stuck-rollout' as const] : []), ...CAUSES[health.kind], 'pod-starting'];
}

/**
 * Describes the target's problem if it is a service node that is not confirmed to be alive. Returns `null` if there are
 * several voting members and none is confirmed alive, because Medic then probably cannot reach the pod network.
 */
function findUnresponsiveNode(target: Target, { members }: QuorumState): string | null {
  const voters = members.filter(({ votes }) => votes !== false);
  if (voters.length > 1 && voters.every(({ alive }) => alive !== 'yes')) return null;
  return members.find(({ id, alive }) => id === target && alive !== 'yes')?.impaired ?? null;
}
