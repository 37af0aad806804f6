import { setTimeout as pause } from 'node:timers/promises';
import type { V1ConfigMap } from '@kubernetes/client-node';
import { getField, setField } from '../../../../src/kubernetes/fields.js';
import { getObject, KubernetesError, sendJson } from '../../../../src/kubernetes/objects.js';
import { type HttpResult, noResponse } from '../../../../src/subject/observer.js';
import { formatWorkload } from '../lookup.js';
import { getConfigMapKey, getContent, getGoodContent } from '../observe/config-maps.js';
import { buildPath, type WorkloadObject } from '../observe/objects.js';
import { readRevisions } from '../observe/revisions.js';
import { RAISED_LIMIT_ANNOTATION } from '../observe/workload.js';
import { explainBrokenBudget } from './budgets.js';
import { restartViaOperator } from './operator-restart.js';
import { CONFLICT, FORBIDDEN, type PodRef, type RepairContext, readExpected, refuse, writeObject } from './patch.js';
import { type Repair, type RepairOf, toBytes } from './requests.js';

export const executeRepair = (repair: Repair, context: RepairContext): Promise<HttpResult> =>
  toResponse(
    repair.action === 'restart-pod'
      ? restartPod(repair, context)
      : applyRepair(repair, context).then(async (line) => [line, ...(await evictAfterChange(repair.evict, context))]),
  );

/** A status of `null` means that a write may or may not have reached the server. */
export async function toResponse(report: Promise<readonly string[]>): Promise<HttpResult> {
  try {
    return { status: 200, body: (await report).join('; '), node: null };
  } catch (error) {
    if (!(error instanceof KubernetesError)) throw error;
    // A server error, such as a timeout, does not show that the write failed.
    const isUncertain = error.status === null || error.status >= 500;
    if (isUncertain) return noResponse(error.message);
    return { status: error.status, body: error.message.replace(/^HTTP \d+: /, ''), node: null };
  }
}

function restartPod({ evict, viaOperator }: RepairOf<'restart-pod'>, context: RepairContext): Promise<string[]> {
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

export function applyRepair(
  repair: Exclude<Repair, { action: 'restart-pod' }>,
  context: RepairContext,
): Promise<string> {
  switch (repair.action) {
    case 'roll-back-revision':
      return setRevision(repair, context);
    case 'restore-configmap':
      return setConfigMap(repair, context);
    case 'raise-memory-limit':
      return setMemoryLimit(repair, context);
  }
}

async function setRevision({ uid, from, to }: RepairOf<'roll-back-revision'>, context: RepairContext) {
  const { workload, signal } = context;
  const object = await readExpected<WorkloadObject>(context, getWorkloadPath(context), uid);
  const { all, current } = await readRevisions(context, { kind: workload.kind, object }, signal);
  const template = all.find(({ name }) => name === to)?.template;
  if (current !== from) refuse(`${formatWorkload(workload)} is no longer at revision ${from}`);
  if (!template) refuse(`Kubernetes no longer has revision ${to}`);
  await checkBudgets(object, context, to);
  await writeObject(context, getWorkloadPath(context), object, setField(object, 'spec.template', template));
  return `set ${formatWorkload(workload)} to revision ${to}`;
}

async function setConfigMap({ uid, configMap, from, to }: RepairOf<'restore-configmap'>, context: RepairContext) {
  const { namespace, memory, workload } = context;
  const [path, key] = [buildPath(namespace, 'configmaps', configMap), getConfigMapKey(workload, configMap)];
  const stored = await memory.reload();
  const wanted = [getGoodContent(stored, workload, configMap), stored.replacedConfigMaps[key]].find(
    (copy) => copy?.hash === to,
  );
  if (!wanted) refuse(`Medic has no saved copy of version ${to} of configmap/${configMap}`);
  const object = await readExpected<V1ConfigMap>(context, path, uid);
  const current = getContent(object);
  if (current.hash !== from) refuse(`configmap/${configMap} has changed again`);
  if (!context.isDryRun)
    await memory.update((old) => ({ ...old, replacedConfigMaps: { ...old.replacedConfigMaps, [key]: current } }));
  const restored: V1ConfigMap = { ...object, data: wanted.data, binaryData: wanted.binaryData };
  await writeObject(context, path, object, restored);
  return `set configmap/${configMap} to copy ${to}`;
}

/** Under TiDB Operator, this changes the `TidbCluster`, because the operator would revert a change to the StatefulSet. */
async function setMemoryLimit({ uid, container, from, to }: RepairOf<'raise-memory-limit'>, context: RepairContext) {
  const { owner } = context.workload;
  if (owner && !owner.component)
    refuse(`a Kubernetes operator other than TiDB Operator controls ${formatWorkload(context.workload)}`);
  const [path, field] = owner
    ? [buildPath(context.namespace, 'tidbclusters', owner.name), `spec.${owner.component}.limits.memory`]
    : [getWorkloadPath(context), `spec.template.spec.containers[${container}].resources.limits.memory`];
  const object = await readExpected<WorkloadObject>(context, path, uid);
  const value = String(getField(object, field) ?? 'unset');
  if (toBytes(value) !== toBytes(from)) refuse(`the memory limit of ${container} is ${value}, not ${from}`);
  if (!owner) await checkBudgets(object, context);
  const marked = setField(object, `metadata.annotations[${RAISED_LIMIT_ANNOTATION}]`, `${container}=${to}`);
  await writeObject(context, path, object, setField(marked, field, to));
  return `set the memory limit of ${container} to ${to}`;
}

/** These actions must keep working with the role of an earlier release, which cannot read budgets. */
async function checkBudgets(definition: WorkloadObject, context: RepairContext, revision?: string): Promise<void> {
  const user = { workload: context.workload, definition };
  const broken = await explainBrokenBudget(context, user, { rollout: { revision } }).catch((error: KubernetesError) => {
    if (error.status !== FORBIDDEN) throw error;
  });
  if (broken) refuse(broken);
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
