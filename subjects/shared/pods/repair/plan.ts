import type { ObjectChange } from '../../../../src/domain/changes/change.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import { listPodsToReplace } from '../changes/safety.js';
import { describePod, formatWorkload, getOrdinal, isProblem, listTargets, type PodInWorkload } from '../lookup.js';
import type { PodActionName } from '../names.js';
import type { ConfigMapUse, Pod, PodReport, Workload } from '../state.js';
import { describeDefinition } from './describe.js';
import { refuseForGood, refuseUntil } from './refusals.js';
import { doubleQuantity, type ObjectRepair, type Repair, toBytes } from './requests.js';
import { findUnsafeStart } from './rollout-safety.js';

export type PlannedRepair = { readonly repair: Repair; readonly refusal?: never } | Refused;
type Refused = { readonly repair?: never; readonly refusal: string };

export interface RepairTarget extends PodInWorkload {
  readonly quorum: QuorumState;
}

const notYet = (reason: string, until: string): Refused => ({ refusal: refuseUntil(reason, until) });
const refuse = (reason: string, instead: string): Refused => ({ refusal: refuseForGood(reason, instead) });

const waitForStart = (pod: Pod): Refused =>
  notYet(
    `Kubernetes is already starting or replacing the pod: ${describePod(pod)}`,
    'the pod is ready or keeps failing',
  );

export function planRepair(action: PodActionName, target: RepairTarget): PlannedRepair {
  const { pod, quorum } = target;
  const unsafeStart = findUnsafeStart(pod, quorum);
  if (unsafeStart) return { refusal: unsafeStart };
  const planned = PLANNERS[action](target);
  if (!planned.repair || pod.health.kind !== 'starting') return planned;
  // Kubernetes retries a failed start, but never reverts the change behind it.
  return pod.health.hasFailed && action !== 'restart-pod' ? planned : waitForStart(pod);
}

const PLANNERS: Readonly<Record<PodActionName, (target: RepairTarget) => PlannedRepair>> = {
  'restart-pod': planRestart,
  'roll-back-revision': planRollback,
  'restore-configmap': planConfigMapRestore,
  'raise-memory-limit': planMemoryLimit,
};

/**
 * Checks whether a StatefulSet's rollout is stuck: the workload was rolled back or given more memory, but the
 * controller is waiting for the broken pod to become ready instead of replacing that pod.
 */
export function isRolloutStuck({ pod, workload }: Pick<PodReport, 'pod' | 'workload'>): boolean {
  const { kind, owner, revision, goodRevision, memoryLimits } = workload;
  if (kind !== 'statefulset' || owner || !isProblem(pod.health)) return false;
  if (!revision || !pod.revision || pod.revision === revision) return false;
  const { kind: problem, container = '' } = pod.health;
  const ownLimit = pod.containers.find(({ name }) => name === container)?.memoryLimit;
  return (
    revision === goodRevision || (problem === 'out-of-memory' && toBytes(memoryLimits[container]) > toBytes(ownLimit))
  );
}

function planRestart({ pod, workload, quorum }: RepairTarget): PlannedRepair {
  if (!pod.uid) return notYet(describePod(pod), 'the pod exists');
  // Restart through TiDB Operator only if the TiKV store is alive. TiDB Operator waits for the store to report that it
  // has no leaders, and a hung store never reports that.
  const isServing = quorum.members.some(({ id, alive }) => listTargets(pod).includes(id) && alive === 'yes');
  const viaOperator = workload.owner?.component === 'tikv' && isServing;
  const evict = { [pod.name]: pod.uid };
  return {
    repair: { action: 'restart-pod', workload: formatWorkload(workload), evict, ...(viaOperator && { viaOperator }) },
  };
}

function planRollback(target: RepairTarget): PlannedRepair {
  const { workload } = target;
  const { uid, revision: from, goodRevision: to } = workload;
  const name = formatWorkload(workload);
  if (workload.owner) return refuseOwned(workload);
  if (!from) return notYet(`${name} has just changed`, 'its controller has created the new revision');
  if (!to)
    return refuse(
      `no earlier revision of ${name} is known to have been healthy`,
      'correct the fields with patch-object',
    );
  if (from === to) return refuse(`${name} is already at its last good revision, ${to}`, 'look for another cause');
  const evict = listPodsToReplace(workload, target.quorum, { rollout: { revision: to } });
  return checkUpdatable(target) ?? { repair: { action: 'roll-back-revision', workload: name, uid, from, to, evict } };
}

export const listChangedConfigMaps = ({ configMaps }: Pick<Workload, 'configMaps'>): readonly ConfigMapUse[] =>
  configMaps.filter(({ current, goodHash }) => current && goodHash && current.hash !== goodHash);

function planConfigMapRestore(target: RepairTarget): PlannedRepair {
  const workload = formatWorkload(target.workload);
  const [changed, another] = listChangedConfigMaps(target.workload);
  if (!changed?.current || !changed.goodHash)
    return refuse(
      `no ConfigMap of ${workload} is known to differ from its last known good version`,
      'correct it with patch-object',
    );
  const { name: configMap, current, goodHash: to } = changed;
  if (another)
    return refuse(
      `both configmap/${configMap} and configmap/${another.name} have changed, and Medic can restore only one`,
      'use restore-object for each',
    );
  if (current.owner) return refuse(`${current.owner} controls configmap/${configMap}`, 'change that resource instead');
  const evict = listPodsToReplace(target.workload, target.quorum);
  return {
    repair: { action: 'restore-configmap', workload, configMap, uid: current.uid, from: current.hash, to, evict },
  };
}

const SET_LIMIT = 'set the resources with patch-object';

function planMemoryLimit(target: RepairTarget): PlannedRepair {
  const { pod, workload } = target;
  if (workload.owner && !workload.owner.component) return refuseOwned(workload);
  if (pod.health.kind === 'starting') return waitForStart(pod);
  if (pod.health.kind !== 'out-of-memory')
    return refuse(`no container is being OOMKilled: ${describePod(pod)}`, SET_LIMIT);
  const { container = '' } = pod.health;
  const from = workload.memoryLimits[container];
  const to = from && doubleQuantity(from);
  if (!from || !to) return refuse(`container ${container} has no memory limit that Medic can raise`, SET_LIMIT);
  if (toBytes(from) !== toBytes(pod.containers.find(({ name }) => name === container)?.memoryLimit))
    return notYet(
      `the memory limit of container ${container} has already been changed to ${from}`,
      'the pod runs with that limit',
    );
  const fields = { workload: formatWorkload(workload), uid: workload.owner?.uid ?? workload.uid, container, from, to };
  const evict = listPodsToReplace(workload, target.quorum, { rollout: {} });
  return checkUpdatable(target) ?? { repair: { action: 'raise-memory-limit', ...fields, evict } };
}

const refuseOwned = (workload: Workload): Refused =>
  refuse(
    `${workload.owner?.kind} ${workload.owner?.name} controls ${formatWorkload(workload)}`,
    'change that resource instead',
  );

/**
 * Refuses a change to the pod template that would not reach the pod, because the rollout is paused or its `partition`
 * excludes the pod. The partition is ignored if a Kubernetes operator manages the workload.
 */
function checkUpdatable({ pod, workload }: RepairTarget): Refused | null {
  const { strategy, owner } = workload;
  if (strategy.kind === 'paused')
    return refuse(`the rollout of ${formatWorkload(workload)} is paused`, 'resume it first');
  const isHeldBack = !owner && 'partition' in strategy && getOrdinal(pod) < strategy.partition;
  return isHeldBack
    ? refuse(
        `the rollingUpdate partition of ${formatWorkload(workload)} excludes ${pod.name} from updates`,
        'lower the partition first',
      )
    : null;
}

/** Returns the typed change that makes a repair. TiDB Operator would revert a change to its StatefulSet. */
export function toChange(repair: ObjectRepair, workload: Workload): ObjectChange {
  switch (repair.action) {
    case 'roll-back-revision':
      return { kind: 'roll-back', object: repair.workload, revision: repair.to };
    case 'restore-configmap':
      return { kind: 'restore-object', object: `configmap/${repair.configMap}` };
    case 'raise-memory-limit': {
      const field = workload.owner
        ? `spec.${workload.owner.component}.limits.memory`
        : `spec.template.spec.containers[${repair.container}].resources.limits.memory`;
      const edits = [{ field, value: JSON.stringify(repair.to) }];
      return { kind: 'patch-object', object: describeDefinition(workload), edits };
    }
  }
}
