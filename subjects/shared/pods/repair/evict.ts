import { setTimeout as pause } from 'node:timers/promises';
import { getObject, KubernetesError, sendJson } from '../../../../src/kubernetes/objects.js';
import { buildPath, type WorkloadObject } from '../observe/objects.js';
import { restartViaOperator } from './operator-restart.js';
import { CONFLICT, type PodRef, type RepairContext } from './patch.js';
import type { Repair, RepairOf } from './requests.js';

export function restartPod({ evict, viaOperator }: RepairOf<'restart-pod'>, context: RepairContext): Promise<string[]> {
  const restart = viaOperator ? restartViaOperator : evictPod;
  return Promise.all(Object.entries(evict).map(([name, uid]) => restart({ name, uid }, context)));
}

async function evictPod({ name, uid }: PodRef, { client, namespace, signal }: RepairContext): Promise<string> {
  const body = {
    apiVersion: 'policy/v1',
    kind: 'Eviction',
    metadata: { name },
    deleteOptions: { preconditions: { uid } },
  };
  await sendJson(client, { method: 'POST', path: `${buildPath(namespace, 'pods', name)}/eviction`, body, signal });
  return `evicted pod ${name}`;
}

const CONTROLLER_POLLS = 40;
const CONTROLLER_POLL_MS = 250;

/**
 * Evicts the broken pods after a repair has edited their workload's spec. Waits for the controller to see the new spec
 * first, so that the replacement pods use it. A refused eviction does not fail the repair, because the edit alone may
 * be enough. Later health checks show whether it was.
 */
export async function evictAfterChange(evict: Repair['evict'], context: RepairContext): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [name, uid] of Object.entries(evict)) {
    try {
      await waitForController(context);
      lines.push(await evictPod({ name, uid }, context));
    } catch (error) {
      if (!(error instanceof KubernetesError)) throw error;
      const isGone = error.status === 404 || error.status === CONFLICT;
      lines.push(
        isGone ? `Kubernetes has already replaced pod ${name}` : `could not evict pod ${name}: ${error.message}`,
      );
    }
  }
  return lines;
}

async function waitForController(context: RepairContext): Promise<void> {
  for (let polls = 0; polls < CONTROLLER_POLLS; polls += 1) {
    const { metadata, status } = await getObject<WorkloadObject>(
      context.client,
      getWorkloadPath(context),
      context.signal,
    );
    if (status?.observedGeneration === metadata?.generation) return;
    await pause(CONTROLLER_POLL_MS);
  }
  throw new KubernetesError('the Kubernetes controller has not yet observed the change to the workload', null);
}

const getWorkloadPath = ({ namespace, workload }: RepairContext): string =>
  buildPath(namespace, `${workload.kind}s`, workload.name);
