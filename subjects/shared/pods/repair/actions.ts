import type { Inverse } from '../../../../src/domain/approval/proposal.js';
import { msBetween, type Target } from '../../../../src/domain/ids.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import type { Action } from '../../../../src/subject/action.js';
import type { CheckVerdict } from '../../../../src/subject/health-check.js';
import { no, unknown, yes } from '../../verdicts/verdict.js';
import { describePod, findPod, findWorkload, formatWorkload, isProblem } from '../lookup.js';
import { POD_ACTIONS, type PodActionName } from '../names.js';
import type { WithPods, Workload } from '../state.js';
import { describeErased, listRepairWarnings } from './describe.js';
import { OPERATOR_WAIT_MS } from './operator-restart.js';
import { isRolloutStuck, listChangedConfigMaps, type PlannedRepair, planRepair } from './plan.js';
import { refuseForGood } from './refusals.js';
import { type Repair, toBytes, toRepairCall } from './requests.js';

interface ActionDefinition {
  readonly describe: (target: Target) => string;
  readonly cures: readonly string[];
  readonly isDone: (workload: Workload, state: WithPods, target: Target) => CheckVerdict;
}

const DEFINITIONS: Readonly<Record<PodActionName, ActionDefinition>> = {
  'restart-pod': {
    describe: (target) => `restart the pod of ${target}`,
    cures: ['pod-unresponsive', 'failing-probe', 'stuck-rollout'],
    isDone: checkReplaced,
  },
  'roll-back-revision': {
    describe: (target) => `roll back the workload of ${target} to its last good revision`,
    cures: ['bad-rollout'],
    isDone: ({ revision, goodRevision }) => {
      if (!revision) return unknown('the Kubernetes controller has not yet observed the latest change to the workload');
      return (revision === goodRevision ? yes : no)(`the workload is at revision ${revision}`);
    },
  },
  'restore-configmap': {
    describe: (target) => `restore the ConfigMap of ${target} to its last known good version`,
    cures: ['bad-configmap'],
    isDone(workload) {
      const [changed] = listChangedConfigMaps(workload);
      if (changed) return no(`configmap/${changed.name} differs from its last known good version`);
      const unread = workload.configMaps.find(({ current, goodHash }) => goodHash && !current);
      return unread
        ? unknown(`configmap/${unread.name} could not be read`)
        : yes('the ConfigMap matches its last known good version');
    },
  },
  'raise-memory-limit': {
    describe: (target) => `double the memory limit of ${target}`,
    cures: ['oom-killed'],
    isDone: checkLimitRaised,
  },
};

/** A pod younger than this is assumed to be the replacement for the evicted pod. */
const REPLACEMENT_AGE_MS = 60_000;

function checkReplaced(_workload: Workload, state: WithPods, target: Target): CheckVerdict {
  const pod = findPod(state, target)?.pod;
  if (!pod) return yes(`the pod of ${target} has been replaced`);
  const isNew = !pod.createdAt || msBetween(pod.createdAt, state.kubernetes.workloads.observedAt) < REPLACEMENT_AGE_MS;
  const isReplaced = pod.health.kind === 'starting' || (isNew && !isProblem(pod.health));
  return (isReplaced ? yes : unknown)(describePod(pod));
}

function checkLimitRaised({ raisedLimit = '', memoryLimits }: Workload, state: WithPods, target: Target): CheckVerdict {
  const [container = '', limit] = raisedLimit.split('=');
  if (toBytes(limit) !== toBytes(memoryLimits[container])) return no('the current memory limit was not set by Medic');
  const pod = findPod(state, target)?.pod;
  const ownLimit = pod?.containers.find(({ name }) => name === container)?.memoryLimit;
  // Medic set the current limit, but may have done so in an earlier incident. If the pod is out of memory at this
  // limit, there is no way to tell whether this repair has already raised it.
  return pod?.health.kind === 'out-of-memory' && toBytes(ownLimit) === toBytes(limit)
    ? unknown(describePod(pod))
    : yes(`the memory limit of container ${container} is ${limit}`);
}

function getInverse(repair: Repair | undefined): Inverse {
  if (!repair || repair.action === 'restart-pod')
    return { kind: 'none', why: 'the controller creates the pod again, with the same volume claims' };
  const reversed: Repair = { ...repair, from: repair.to, to: repair.from, evict: {} };
  return { kind: 'restore', describe: `change back from ${repair.to} to ${repair.from}`, call: toRepairCall(reversed) };
}

export const buildPodActions = (getQuorum: (state: WithPods) => QuorumState): readonly Action<WithPods>[] =>
  POD_ACTIONS.map((name) => {
    const { describe, cures, isDone } = DEFINITIONS[name];
    const plan = (state: WithPods, target: Target): PlannedRepair => {
      const found = findPod(state, target);
      return found
        ? planRepair(name, { ...found, quorum: getQuorum(state) })
        : {
            refusal: refuseForGood(
              `${target} is not a pod of this service`,
              'name one of its current pods as the target',
            ),
          };
    };
    return {
      name,
      describe(target, state) {
        const [repair, workload] = state ? [plan(state, target).repair, findWorkload(state, target)] : [];
        const erased = repair && workload && describeErased(repair, workload);
        return erased ? `${describe(target)}, which erases ${erased}` : describe(target);
      },
      cures,
      precondition(state, target) {
        const { workloads } = state.kubernetes;
        if (!workloads.known) return unknown(`Kubernetes cannot be read: ${workloads.reason}`);
        const { refusal } = plan(state, target);
        return refusal === undefined ? yes(`${name} applies to ${target}`) : no(refusal);
      },
      requiresApproval(state, target) {
        const [{ repair }, workload] = [plan(state, target), findWorkload(state, target)];
        if (!repair || !workload) return null;
        const erased = workload.kind === 'statefulset' && describeErased(repair, workload);
        return erased
          ? `replacing a StatefulSet's pod erases ${erased}`
          : (listRepairWarnings(repair, workload)[0] ?? null);
      },
      call(target, state) {
        const { repair } = plan(state, target);
        return repair ? toRepairCall(repair) : null;
      },
      inverse: (state, target) => getInverse(plan(state, target).repair),
      isDone(state, target) {
        const [found, workload] = [findPod(state, target), findWorkload(state, target)];
        // A rollout gets stuck if Medic's worker process dies after changing the workload but before evicting the pod.
        // Medic's diagnosis rules then report the cause `stuck-rollout` and propose a repair for it.
        if (found && isRolloutStuck(found))
          return no(`${formatWorkload(found.workload)} has changed, but has not replaced pod ${found.pod.name}`);
        return workload ? isDone(workload, state, target) : unknown(`the workload of ${target} is not known`);
      },
      timeoutMs: 30_000 + (name === 'restart-pod' ? OPERATOR_WAIT_MS : 0),
    };
  });
