import type { V1Pod } from '@kubernetes/client-node';
import { instant } from '../../../../src/domain/ids.js';
import { formatWorkload, getOrdinal } from '../lookup.js';
import type { Container, Pod, Workload } from '../state.js';
import { getPodHealth, listContainerSpecs, listContainerStatuses, type PodClock, toMs } from './pod-health.js';

/** Reduces a pod to the facts that Medic uses. The caller fills in `nodes`. */
export function summarizePod(pod: V1Pod, clock: PodClock): Pod {
  const { name = '', uid, labels, ownerReferences, creationTimestamp } = pod.metadata ?? {};
  const owner = ownerReferences?.find(({ controller }) => controller);
  const hash = labels?.['controller-revision-hash'];
  const mounts = listContainerSpecs(pod).flatMap(({ volumeMounts = [] }) => volumeMounts);
  const emptyDirs = (pod.spec?.volumes ?? []).flatMap((volume) =>
    volume.emptyDir ? (mounts.find((mount) => mount.name === volume.name)?.mountPath ?? volume.name) : [],
  );
  return {
    name,
    uid,
    ip: pod.status?.podIP,
    // A StatefulSet puts the revision's whole name in the label, and a DaemonSet only its suffix.
    revision: owner?.kind === 'DaemonSet' ? `${owner.name}-${hash}` : (hash ?? owner?.name),
    createdAt: instant(toMs(creationTimestamp)),
    health: getPodHealth(pod, clock),
    containers: listContainers(pod),
    claims: (pod.spec?.volumes ?? []).flatMap(({ name: volume, persistentVolumeClaim: claim }) =>
      claim ? [{ name: claim.claimName, mountPath: mounts.find((mount) => mount.name === volume)?.mountPath }] : [],
    ),
    ...(emptyDirs.length > 0 && { emptyDirs }),
    nodes: [],
  };
}

/** Lists the containers. The first is the main one, which `kubectl logs` would choose. */
function listContainers(pod: V1Pod): readonly Container[] {
  const main = pod.metadata?.annotations?.['kubectl.kubernetes.io/default-container'] ?? pod.spec?.containers[0]?.name;
  const containers = listContainerSpecs(pod).map(({ name, ports = [], resources }): Container => {
    const { state, restartCount = 0 } = listContainerStatuses(pod).find((one) => one.name === name) ?? {};
    return {
      name,
      ports: ports.map(({ containerPort }) => containerPort),
      memoryLimit: resources?.limits?.memory,
      startedAt: state?.running && instant(toMs(state.running.startedAt)),
      restarts: restartCount,
    };
  });
  return containers.sort((a, b) => Number(b.name === main) - Number(a.name === main));
}

const NAME_ORDER = new Intl.Collator('en', { numeric: true });

type Shape = Pick<Workload, 'kind' | 'name' | 'replicas' | 'strategy'> & {
  readonly firstOrdinal: number;
  /** Kubernetes' reason why the workload makes no progress. */
  readonly block: string | null;
};

/** Creates a function that adds a placeholder to a workload's pod list for each pod that should exist but does not. */
export function createMissingPodTracker() {
  let missingSince = new Map<string, number>();
  return (workload: Shape, pods: readonly Pod[], { nowMs, startMs }: PodClock): readonly Pod[] => {
    const names = listMissingNames(workload, pods);
    missingSince = new Map(names.map((name) => [name, missingSince.get(name) ?? nowMs]));
    const hasNames = workload.kind === 'statefulset';
    const count = `has ${pods.length} of ${workload.replicas} pods`;
    const creating = hasNames ? 'is being created' : 'is creating pods';
    const missing = names.map((name): Pod => {
      const blocker = pods.find((pod) => pod.health.kind !== 'ready' && getOrdinal(pod) < getOrdinal({ name }));
      const isWaiting = workload.strategy.kind === 'ordered' && blocker !== undefined;
      if (isWaiting) missingSince.set(name, nowMs);
      const isOverdue = nowMs - (missingSince.get(name) ?? nowMs) >= startMs;
      const health: Pod['health'] =
        isOverdue || workload.block
          ? {
              kind: 'stuck',
              message: workload.block ?? (hasNames ? `has not been created: the workload ${count}` : count),
            }
          : { kind: 'starting', message: isWaiting ? `is waiting for ${blocker.name} to be ready` : creating };
      return { name, health, containers: [], claims: [], nodes: [] };
    });
    return [...pods, ...missing].sort((a, b) => NAME_ORDER.compare(a.name, b.name));
  };
}

/** Only a StatefulSet's pods have fixed names. One placeholder represents all missing pods of any other workload. */
function listMissingNames(
  { kind, name, replicas, firstOrdinal, block }: Shape,
  pods: readonly Pod[],
): readonly string[] {
  if (kind !== 'statefulset') return block || pods.length < replicas ? [formatWorkload({ kind, name })] : [];
  const wanted = Array.from({ length: replicas }, (_, at) => `${name}-${firstOrdinal + at}`);
  const existing = new Set(pods.map((pod) => pod.name));
  return wanted.filter((podName) => !existing.has(podName));
}
