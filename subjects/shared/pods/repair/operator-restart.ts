import { setTimeout as pause } from 'node:timers/promises';
import type { V1Pod } from '@kubernetes/client-node';
import { getObject, ignoreMissing, KubernetesError, sendJson } from '../../../../src/kubernetes/objects.js';
import { buildPath } from '../observe/objects.js';
import { CONFLICT, type PodRef, type RepairContext, readExpected, writeObject } from './patch.js';

const REQUEST = 'tidb.pingcap.com/evict-leader';
/** TiDB Operator 1.5 and later drop the request after this time, even if Medic is no longer running. */
const EXPIRY = 'tidb.pingcap.com/tikv-evict-leader-expiration-time';

export const OPERATOR_WAIT_MS = 300_000;
const POLL_MS = 2_000;

/**
 * Asks TiDB Operator to move a store's leaders away and delete its pod. The operator waits without limit while any store
 * is down, so the request is withdrawn if the step ends first. Otherwise the pod could be deleted hours later, without a
 * quorum check or an approval.
 */
export async function restartViaOperator(pod: PodRef, context: RepairContext): Promise<string> {
  const path = buildPath(context.namespace, 'pods', pod.name);
  const { metadata } = await readExpected(context, path, pod.uid);
  const untilMs = context.now() + OPERATOR_WAIT_MS;
  const expiry = new Date(untilMs).toISOString();
  const restarted = `TiDB Operator is replacing pod ${pod.name}`;
  try {
    const annotations = { ...metadata?.annotations, [REQUEST]: 'delete-pod', [EXPIRY]: expiry };
    await writeObject(context, path, { metadata }, { metadata: { ...metadata, annotations } });
    while (context.now() < untilMs && !context.signal?.aborted) {
      // One failed read is no reason to give up.
      if ((await readRunningPod(pod, context).catch(() => undefined)) === null) return restarted;
      await pause(POLL_MS, null, { signal: context.signal }).catch(() => undefined);
    }
  } catch (error) {
    // The request may have been stored although its response was lost.
    await withdraw(pod, expiry, context).catch(() => undefined);
    throw error;
  }
  const why = `TiDB Operator has not restarted pod ${pod.name}. It waits while a store is down or this one has leaders`;
  const wasRunning = await withdraw(pod, expiry, context).catch((error: Error) => {
    throw new KubernetesError(
      `${why}. Remove the pod's annotation ${REQUEST}, which Medic could not: ${error.message}`,
      null,
    );
  });
  if (!wasRunning) return restarted;
  throw new KubernetesError(`${why}. Medic withdrew the request`, CONFLICT);
}

/** Returns `null` once the pod has been deleted. */
async function readRunningPod({ name, uid }: PodRef, { client, namespace, signal }: RepairContext) {
  const pod = await getObject<V1Pod>(client, buildPath(namespace, 'pods', name), signal).catch(ignoreMissing);
  return pod?.metadata?.uid === uid && !pod.metadata.deletionTimestamp ? pod : null;
}

const getAnnotationPath = (name: string): string => `/metadata/annotations/${name.replace('/', '~1')}`;

/** Removes only this step's request, even if the step was cancelled. Returns false if the pod has been deleted. */
async function withdraw(pod: PodRef, expiry: string, context: RepairContext): Promise<boolean> {
  const running = await readRunningPod(pod, { ...context, signal: undefined });
  const annotations = running?.metadata?.annotations ?? {};
  if (annotations[EXPIRY] === expiry) {
    const own = [REQUEST, EXPIRY].filter((name) => name in annotations);
    const body = [
      { op: 'test', path: getAnnotationPath(EXPIRY), value: expiry },
      ...own.map((name) => ({ op: 'remove', path: getAnnotationPath(name) })),
    ];
    await sendJson(context.client, { method: 'PATCH', path: buildPath(context.namespace, 'pods', pod.name), body });
  }
  return running !== null;
}
