import type {
  V1ControllerRevision,
  V1DaemonSet,
  V1Deployment,
  V1ReplicaSet,
  V1StatefulSet,
} from '@kubernetes/client-node';
import { stringify } from 'yaml';
import { omitDefaults } from '../../kubernetes/defaults.js';
import { resolveKind } from '../../kubernetes/kinds.js';
import { maskObject } from '../../kubernetes/mask.js';
import { KubernetesError } from '../../kubernetes/objects.js';
import type { Reader } from './read.js';
import { formatSelector, NONE, readObjects, type Selection } from './selection.js';
import { alignColumns } from './table.js';

type Workload = V1Deployment & V1StatefulSet & V1DaemonSet;

function readWorkloads(reader: Reader, selection: Selection): Promise<Workload[]> {
  if (/^(deployments|statefulsets|daemonsets)$/.test(selection.kind.resource)) return readObjects(reader, selection);
  throw new KubernetesError('only a Deployment, StatefulSet or DaemonSet has a rollout', 400);
}

/** Says where each rollout stands now, without waiting for it. */
export async function showRolloutStatus(reader: Reader, selection: Selection): Promise<string> {
  const lines = (await readWorkloads(reader, selection)).map(({ metadata, spec, status }) => {
    const wanted = status?.desiredNumberScheduled ?? spec?.replicas ?? 1;
    const updated = status?.updatedNumberScheduled ?? status?.updatedReplicas ?? 0;
    const available = status?.numberAvailable ?? status?.availableReplicas ?? 0;
    const old = Math.max(0, (status?.currentNumberScheduled ?? status?.replicas ?? 0) - updated);
    const failed = status?.conditions?.find(({ reason }) => reason === 'ProgressDeadlineExceeded');
    const isObserved = status?.observedGeneration === metadata?.generation;
    const isDone = isObserved && updated >= wanted && available >= wanted && old === 0;
    const state = isDone
      ? 'successfully rolled out'
      : failed
        ? 'exceeded its progress deadline'
        : 'has not finished rolling out';
    return `${metadata?.name} ${state}: ${updated} of ${wanted} pods updated, ${available} available, ${old} old${spec?.paused ? ', paused' : ''}`;
  });
  return lines.join('\n') || NONE;
}

export async function showRolloutHistory(reader: Reader, selection: Selection): Promise<string> {
  const { name, namespace, options } = selection;
  if (!name) throw new KubernetesError('name one workload, as in `rollout history deploy/web`', 400);
  const [workload] = await readWorkloads(reader, selection);
  const kind = await resolveKind(
    reader.client,
    selection.kind.resource === 'deployments' ? 'replicasets.apps' : 'controllerrevisions.apps',
    reader.signal,
  );
  const all = await readObjects<V1ReplicaSet & V1ControllerRevision>(reader, {
    kind,
    namespace,
    options: { selector: formatSelector(workload?.spec?.selector) },
  });
  const revisions = maskObject(all)
    .filter(({ metadata }) => metadata?.ownerReferences?.some(({ uid }) => uid === workload?.metadata?.uid))
    .map(({ metadata: { annotations = {}, creationTimestamp } = {}, revision, spec, data }) => ({
      number: String(revision ?? annotations['deployment.kubernetes.io/revision']),
      createdAt: String(creationTimestamp),
      cause: annotations['kubernetes.io/change-cause'] ?? '<none>',
      template: (spec ?? (data as V1ReplicaSet | undefined)?.spec)?.template,
    }))
    .sort((a, b) => Number(a.number) - Number(b.number));
  if (Number(options.revision) > 0) {
    const found = revisions.find(({ number }) => number === options.revision);
    if (!found) throw new KubernetesError(`${name} has no revision ${options.revision}`, 404);
    return stringify(omitDefaults(found.template), { lineWidth: 0 }).trimEnd();
  }
  const rows = revisions.map(({ number, createdAt, cause, template }) => [
    number,
    createdAt,
    template?.spec?.containers.map(({ image }) => image).join() ?? '-',
    cause,
  ]);
  return alignColumns([['REVISION', 'CREATED', 'IMAGES', 'CHANGE-CAUSE'], ...rows]).join('\n');
}
