import { msBetween, type Target } from '../../../../src/domain/ids.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import type { Action, ChangeAction, NamedAction } from '../../../../src/subject/action.js';
import type { CheckVerdict } from '../../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../verdicts/verdict.js';
import { describePod, findPod, findWorkload, formatWorkload, isProblem, listTargets } from '../lookup.js';
import type { PodActionName } from '../names.js';
import type { WithPods, Workload } from '../state.js';
import { describeErased, listRepairWarnings } from './describe.js';
import { OPERATOR_WAIT_MS } from './operator-restart.js';
import { isRolloutStuck, type PlannedRepair, planRepair, toChange } from './plan.js';
import { refuseForGood } from './refusals.js';
import { type Repair, toRepairCall } from './requests.js';

type GetQuorum = (state: WithPods) => QuorumState;

const USAGES: Readonly<Record<PodActionName, string>> = {
  'restart-pod': "evicts the node's pod, so that its controller creates it again",
  'roll-back-revision': "returns the node's workload to its last good revision",
  'restore-configmap': "restores the one changed ConfigMap of the node's workload",
  'raise-memory-limit': "doubles the memory limit of the node's OOMKilled container",
};

export const buildPodActions = (getQuorum: GetQuorum): readonly NamedAction<WithPods>[] => [
  buildRestart(getQuorum),
  buildChangeAction('roll-back-revision', ['bad-rollout'], getQuorum),
  buildChangeAction('restore-configmap', ['bad-configmap'], getQuorum),
  buildChangeAction('raise-memory-limit', ['oom-killed'], getQuorum),
];

function buildChangeAction(
  name: PodActionName,
  cures: readonly string[],
  getQuorum: GetQuorum,
): ChangeAction<WithPods> {
  const { plan, ...common } = describeAction(name, getQuorum);
  function buildChange(target: Target, state: WithPods) {
    const [{ repair }, workload] = [plan(state, target), findWorkload(state, target)];
    return repair && repair.action !== 'restart-pod' && workload ? toChange(repair, workload) : null;
  }
  return { ...common, cures, changes: [buildChange] };
}

function buildRestart(getQuorum: GetQuorum): Action<WithPods> {
  const { plan, ...common } = describeAction('restart-pod', getQuorum);
  return {
    ...common,
    cures: ['pod-unresponsive', 'failing-probe', 'stuck-rollout'],
    describe(target, state) {
      const [repair, workload] = state ? [plan(state, target).repair, findWorkload(state, target)] : [];
      const erased = repair && workload && describeErased(repair, workload);
      return `restart the pod of ${target}${erased ? `, which erases ${erased}` : ''}`;
    },
    call(target, state) {
      const { repair } = plan(state, target);
      return repair ? toRepairCall(repair) : null;
    },
    inverse: () => ({ kind: 'none', why: 'the controller creates the pod again, with the same volume claims' }),
    isDone: checkReplaced,
    timeoutMs: 30_000 + OPERATOR_WAIT_MS,
  };
}

/** What all the actions have in common. */
function describeAction(name: PodActionName, getQuorum: GetQuorum) {
  function plan(state: WithPods, target: Target): PlannedRepair {
    const found = findPod(state, target);
    if (found) return planRepair(name, { ...found, quorum: getQuorum(state) });
    const instead = 'name one of its current pods as the target';
    return { refusal: refuseForGood(`${target} is not a pod of this service`, instead) };
  }
  return {
    name,
    usage: USAGES[name],
    plan,
    precondition(state: WithPods, target: Target): CheckVerdict {
      const { workloads } = state.kubernetes;
      if (!workloads.known) return unknown(`Kubernetes cannot be read: ${workloads.reason}`);
      const { refusal } = plan(state, target);
      return refusal === undefined ? yes(`${name} applies to ${target}`) : no(refusal);
    },
    requiresApproval(state: WithPods, target: Target): string | null {
      const [{ repair }, workload] = [plan(state, target), findWorkload(state, target)];
      return repair && workload ? explainApproval(repair, workload, target) : null;
    },
  };
}

function explainApproval(repair: Repair, workload: Workload, target: Target): string | null {
  const erased = workload.kind === 'statefulset' && describeErased(repair, workload);
  if (erased) return `replacing a StatefulSet's pod erases ${erased}`;
  const other = workload.pods.find(
    (pod) => Object.hasOwn(repair.evict, pod.name) && !listTargets(pod).includes(target),
  );
  return listRepairWarnings(repair, workload)[0] ?? (other ? `the step also replaces pod ${other.name}` : null);
}

/** A pod younger than this is assumed to be the replacement for the evicted pod. */
const REPLACEMENT_AGE_MS = 60_000;

function checkReplaced(state: WithPods, target: Target): CheckVerdict {
  const found = findPod(state, target);
  if (!found)
    return findWorkload(state, target)
      ? yes(`the pod of ${target} has been replaced`)
      : unknown(`the workload of ${target} is not known`);
  const { pod, workload } = found;
  if (isRolloutStuck(found)) return no(`${formatWorkload(workload)} has changed, but has not replaced pod ${pod.name}`);
  const isNew = !pod.createdAt || msBetween(pod.createdAt, state.kubernetes.workloads.observedAt) < REPLACEMENT_AGE_MS;
  const isReplaced = pod.health.kind === 'starting' || (isNew && !isProblem(pod.health));
  return (isReplaced ? yes : unknown)(describePod(pod));
}
