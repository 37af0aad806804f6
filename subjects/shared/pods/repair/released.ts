import type { KubernetesObject, V1ConfigMap } from '@kubernetes/client-node';
import { readLive } from '../changes/kinds.js';
import { prepareObjectChange } from '../changes/prepare.js';
import { writeChange } from '../changes/run.js';
import type { Request } from '../changes/survey.js';
import { formatWorkload } from '../lookup.js';
import { getConfigMapKey, getContent, getGoodContent } from '../observe/config-maps.js';
import { evictAfterChange } from './evict.js';
import { type RepairContext, refuse } from './patch.js';
import { toChange } from './plan.js';
import { type ObjectRepair, type RepairOf, toBytes } from './requests.js';

type Context = RepairContext & Pick<Request, 'workloads' | 'getHash'>;

/**
 * Runs a step, or its rollback, that version 0.4 or earlier planned as a request of its own. The request becomes the
 * typed change that its action is now, if the object is still as the approver saw it.
 */
export async function runReleasedRequest(repair: ObjectRepair, context: Context): Promise<readonly string[]> {
  const { workload } = context;
  if (repair.action === 'roll-back-revision' && workload.revision !== repair.from)
    refuse(`${formatWorkload(workload)} is no longer at revision ${repair.from}`);
  if (
    repair.action === 'raise-memory-limit' &&
    toBytes(workload.memoryLimits[repair.container]) !== toBytes(repair.from)
  )
    refuse(`the memory limit of ${repair.container} is no longer ${repair.from}`);
  const prepared = await prepareObjectChange(toChange(repair, workload), {
    ...context,
    stepId: JSON.stringify(repair),
    target: '',
    isBuiltIn: true,
    earlier: [],
    secrets: [],
    healthy: repair.action === 'restore-configmap' ? await swapCopies(repair, context) : undefined,
  });
  if ('code' in prepared) refuse(prepared.reason);
  const { id, name, uid, refusal } = prepared.object;
  if (refusal) refuse(refusal.reason);
  if (uid !== repair.uid) refuse(`${name} has been deleted and created again`);
  const { line } = await writeChange(id, 'apply', context);
  return [line, ...(await evictAfterChange(repair.evict, context))];
}

/** Returns the content that the request names by its hash, and keeps the present content for the rollback. */
async function swapCopies(repair: RepairOf<'restore-configmap'>, context: Context): Promise<KubernetesObject> {
  const { configMap: name, from, to } = repair;
  const { memory, workload } = context;
  const key = getConfigMapKey(workload, name);
  const stored = await memory.reload();
  const copies = [getGoodContent(stored, workload, name), stored.replacedConfigMaps[key]];
  const wanted = copies.find((copy) => copy?.hash === to) ?? refuse(`Medic has no copy ${to} of configmap/${name}`);
  const current = getContent((await readLive<V1ConfigMap>(context, { kind: 'configmap', name })) ?? {});
  if (current.hash !== from) refuse(`configmap/${name} has changed again`);
  await memory.update((old) => ({ ...old, replacedConfigMaps: { ...old.replacedConfigMaps, [key]: current } }));
  const nonEmpty = (entries: Readonly<Record<string, string>>) =>
    Object.keys(entries).length > 0 ? entries : undefined;
  const copy: V1ConfigMap = { data: nonEmpty(wanted.data), binaryData: nonEmpty(wanted.binaryData) };
  return copy;
}
