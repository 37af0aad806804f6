import type { KubernetesObject } from '@kubernetes/client-node';
import type { ObjectChange } from '../../../../src/domain/changes/change.js';
import type { KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { listObjects } from '../../../../src/kubernetes/objects.js';
import type { ObjectChangeRequest } from '../../../../src/subject/object-changes.js';
import { getScaled } from '../compare/read.js';
import { formatWorkload, listTargets } from '../lookup.js';
import { readRevisions } from '../observe/revisions.js';
import { type ChangeContext, writeObject } from '../repair/patch.js';
import type { Workload } from '../state.js';
import { applyEdits } from './edits.js';
import { formatObject, getListPath, getObjectPath, type ObjectRef, readLive } from './kinds.js';
import { listUsers, type ObjectUser } from './users.js';

export interface Request extends ObjectChangeRequest, ChangeContext {
  readonly workloads: readonly Workload[];
  readonly getHash: () => Promise<KeyedHash>;
  /** Replaces the healthy copy of the object. */
  readonly healthy?: KubernetesObject;
}

export type Survey = Awaited<ReturnType<typeof surveyObject>>;

/** Reads an object as the plan's earlier steps will leave it, and what else decides about a change to it. */
export async function surveyObject(change: ObjectChange, ref: ObjectRef, request: Request) {
  const { client, namespace, signal, target } = request;
  const [name, path] = [formatObject(ref), getObjectPath(namespace, ref)];
  const live = await readLive(request, ref);
  const isTarget = ({ workload }: ObjectUser) => workload.pods.flatMap(listTargets).includes(target);
  const users = (await listUsers(request, request.workloads, { ref, live }))
    .filter((user) => isConcerned(change, user))
    .sort((a, b) => Number(isTarget(b)) - Number(isTarget(a)));
  const { changes } = request.memory.current();
  const planned = request.earlier.flatMap((site) => (site.name === name && changes[site.id]?.edits) || []);
  const dryRun = (desired: KubernetesObject) => writeObject({ ...request, isDryRun: true }, path, live, desired);
  const own = users.find(({ workload }) => formatWorkload(workload) === name);
  const history = own && (await readRevisions(request, { kind: own.workload.kind, object: own.definition }, signal));
  const wanted = change.kind === 'roll-back' ? (change.revision ?? own?.workload.goodRevision) : undefined;
  // An autoscaler leaves a workload without replicas alone.
  const autoscalers = own?.workload.replicas
    ? await listObjects<KubernetesObject>(client, getListPath(namespace, 'horizontalpodautoscaler'), signal).catch(
        () => [],
      )
    : [];
  return {
    ref,
    users,
    revisions: history?.all ?? [],
    currentRevision: history?.current,
    revision: history?.all.find((one) => one.name === wanted),
    isGoodRevision: wanted !== undefined && wanted === own?.workload.goodRevision,
    dryRun,
    current: live && planned.length > 0 ? await dryRun(applyEdits(live, planned)) : live,
    healthy: request.healthy ?? users.find((user) => user.healthy)?.healthy,
    isAutoscaled: autoscalers.some((one) => getScaled(one) === name),
  };
}

/** A TidbCluster defines several workloads. A change to it is allowed only if all its edits are to one of them. */
function isConcerned(change: ObjectChange, { workload }: ObjectUser): boolean {
  if (change.kind !== 'patch-object' || !/^tidbcluster/i.test(change.object)) return true;
  return change.edits.every(({ field }) => field.startsWith(`spec.${workload.owner?.component}.`));
}
