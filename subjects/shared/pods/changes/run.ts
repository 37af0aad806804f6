import type { KubernetesObject } from '@kubernetes/client-node';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import type { ObjectEffect } from '../../../../src/subject/object-changes.js';
import type { StoredChange } from '../observe/memory.js';
import { explainBrokenBudget } from '../repair/budgets.js';
import { evictAfterChange } from '../repair/execute.js';
import { type ChangeContext, refuse, writeObject } from '../repair/patch.js';
import type { Workload } from '../state.js';
import { applyEdits, getVersion, hasValues, listEdits, reverseEdits } from './edits.js';
import { getObjectPath, parseObjectName, readLive } from './kinds.js';
import { listPodsToReplace } from './safety.js';
import { listUsers } from './users.js';

interface RunContext extends ChangeContext {
  readonly workloads: readonly Workload[];
  readonly quorum: QuorumState;
}

async function load(id: string, context: ChangeContext) {
  const stored = (await context.memory.reload()).changes[id];
  const ref = stored && parseObjectName(stored.site.name);
  if (!stored || !ref) refuse('Medic no longer has its record of this change');
  return { stored, ref, live: await readLive(context, ref) };
}

function getEffect({ site, edits, created }: StoredChange, live: KubernetesObject | null): ObjectEffect {
  if (created) return live ? 'applied' : 'absent';
  if (live?.metadata?.uid !== site.uid) return 'unknown';
  if (hasValues(live, edits, 'after')) return 'applied';
  return hasValues(live, edits, 'before') ? 'absent' : 'unknown';
}

export async function readEffect(id: string, context: ChangeContext): Promise<ObjectEffect> {
  const { stored, live } = await load(id, context);
  return getEffect(stored, live);
}

/** Makes a stored change or rolls it back. A rollback keeps later edits of other fields. */
export async function runChange(
  id: string,
  direction: 'apply' | 'undo',
  context: RunContext,
): Promise<readonly string[]> {
  const { stored, ref, live } = await load(id, context);
  const { name, [direction]: effect } = stored.site;
  const [isUndo, state] = [direction === 'undo', getEffect(stored, live)];
  if (isUndo && state === 'absent') return [`${name} already has its earlier values`];
  if (isUndo ? state !== 'applied' : state !== 'absent' || getVersion(live) !== stored.version)
    refuse(`${name} has changed since this step ${isUndo ? 'ran' : 'was planned'}`);
  const users = await listUsers(context, context.workloads, { ref, live });
  const broken = effect && users[0] && (await explainBrokenBudget(context, users[0], effect));
  if (broken) refuse(broken);

  const path = getObjectPath(context.namespace, ref);
  const edits = isUndo ? reverseEdits(stored.edits) : stored.edits;
  const desired = stored.created ?? applyEdits(live ?? {}, edits);
  const tried = await writeObject({ ...context, isDryRun: true }, path, live, desired);
  if (live && !isUndo && (listEdits(live, tried).length > edits.length || !hasValues(tried, edits, 'after')))
    refuse(`Kubernetes would now change ${name} in another way than the plan shows`);
  // Steps are rolled back in reverse order, but the new pods must start with the old configuration.
  for (const earlier of isUndo ? stored.activates.toReversed() : [])
    await runChange(earlier, 'undo', { ...context, workloads: [] });
  await writeObject(context, path, live, desired);

  const lines = [`${isUndo ? 'rolled back' : live ? 'changed' : 'created'} ${name}`];
  for (const { workload } of effect?.rollout || ref.kind === 'configmap' ? users : [])
    lines.push(
      ...(await evictAfterChange(listPodsToReplace(workload, context.quorum, effect), { ...context, workload })),
    );
  return lines;
}
