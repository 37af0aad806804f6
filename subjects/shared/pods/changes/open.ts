import { failure } from '../../../../src/domain/result.js';
import type { KeyedHash } from '../../../../src/drift/snapshot/keyed-hash.js';
import { KubernetesError } from '../../../../src/kubernetes/objects.js';
import { forbid, reject } from '../../../../src/policy/changes/refusal.js';
import type { ObjectChanges } from '../../../../src/subject/object-changes.js';
import { listTargets } from '../lookup.js';
import { mayInclude } from '../observe/workload-refs.js';
import { type ChangeContext, FORBIDDEN } from '../repair/patch.js';
import type { WithPods } from '../state.js';
import { findCorrection, readSync } from './correction.js';
import { type Kind, parseObjectName, readLive } from './kinds.js';
import { prepareObjectChange } from './prepare.js';
import { readEffect } from './run.js';
import { listUsers } from './users.js';

const WORKLOAD_KINDS: readonly Kind[] = ['deployment', 'statefulset', 'daemonset', 'tidbcluster'];

/** @param entries - The service's workloads, as medic.yaml names them. */
export function openObjectChanges(
  context: ChangeContext & { readonly getHash: () => Promise<KeyedHash> },
  entries: readonly string[],
  read: (signal?: AbortSignal) => Promise<WithPods>,
): ObjectChanges {
  async function readWorkloads(signal?: AbortSignal) {
    const { workloads } = (await read(signal)).kubernetes;
    if (!workloads.known) throw new KubernetesError(workloads.reason, null);
    return workloads.value;
  }

  return {
    prepare: (change, request) =>
      readWorkloads(request.signal)
        .then((workloads) => prepareObjectChange(change, { ...context, ...request, workloads }))
        .catch(toRefusal),
    findCorrection: (change, request) =>
      readWorkloads(request.signal)
        .then((workloads) => findCorrection(change, { ...context, ...request, workloads }))
        .catch((error: unknown) => failure(toRefusal(error).reason)),
    readSync: (object, signal) =>
      Promise.all([readWorkloads(signal), context.getHash()])
        .then(([workloads, hash]) => readSync(object, { ...context, signal, workloads, hash }))
        .catch(() => 'unknown'),
    readEffect: (id, signal) => readEffect(id, { ...context, signal }).catch(() => 'unknown'),
    async listUsers({ name, namespace, uid }, signal) {
      const ref = parseObjectName(name);
      if (!ref || namespace !== context.namespace) return null;
      // A neighbour that is slow to read would otherwise count as affected, and block the change.
      if (WORKLOAD_KINDS.includes(ref.kind) && !mayInclude(entries, ref.kind, ref.name)) return null;
      const workloads = await readWorkloads(signal);
      const live = await readLive({ ...context, signal }, ref);
      // Another cluster can have an object of the same name.
      if (live?.metadata?.uid !== uid) return null;
      const users = await listUsers({ ...context, signal }, workloads, { ref, live });
      return users.length > 0 ? users.flatMap(({ workload }) => workload.pods.slice(0, 1).flatMap(listTargets)) : null;
    },
  };
}

function toRefusal(error: unknown) {
  if (!(error instanceof KubernetesError)) throw error;
  return (error.status === FORBIDDEN ? forbid : reject)(`the dry run failed (${error.message})`);
}
