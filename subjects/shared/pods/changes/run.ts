import type { KubernetesObject } from '@kubernetes/client-node';
import { diffFields, getField, setField } from '../../../../src/kubernetes/fields.js';
import type { QuorumState } from '../../../../src/policy/quorum-state.js';
import type { ObjectEffect } from '../../../../src/subject/object-changes.js';
import { formatWorkload } from '../lookup.js';
import type { StoredChange } from '../observe/memory.js';
import type { WorkloadObject } from '../observe/objects.js';
import { readRevisions } from '../observe/revisions.js';
import { explainBrokenBudget } from '../repair/budgets.js';
import { evictAfterChange } from '../repair/evict.js';
import { type ChangeContext, refuse, writeObject } from '../repair/patch.js';
import type { Workload } from '../state.js';
import { replaceClaim } from './claims.js';
import { applyEdits, getVersion, hasValues, listEdits, reverseEdits } from './edits.js';
import { getObjectPath, type ObjectRef, parseObjectName, readLive } from './kinds.js';
import { listPodsToReplace } from './safety.js';
import { listUsers } from './users.js';

interface WriteContext extends ChangeContext {
  readonly workloads: readonly Workload[];
}

type Direction = 'apply' | 'undo';

/** How far a stored change is in effect, and the object that making it or rolling it back would give. */
interface Standing {
  readonly effect: ObjectEffect;
  readonly desired: Readonly<Partial<Record<Direction, KubernetesObject>>>;
}

async function load(id: string, context: ChangeContext) {
  const stored = (await context.memory.reload()).changes[id];
  const ref = stored && parseObjectName(stored.site.name);
  if (!stored || !ref) refuse('Medic no longer has its record of this change');
  const live = await readLive(context, ref);
  return { stored, ref, live, ...(await readStanding(stored, { ref, live }, context)) };
}

async function readStanding(
  { site, edits, created, revisions }: StoredChange,
  { ref, live }: { readonly ref: ObjectRef; readonly live: KubernetesObject | null },
  context: ChangeContext,
): Promise<Standing> {
  const uid = live?.metadata?.uid;
  if (created)
    return { effect: uid === site.uid ? 'absent' : live ? 'applied' : 'unknown', desired: { apply: created } };
  if (!live || uid !== site.uid) return { effect: 'unknown', desired: {} };
  if (!revisions)
    return {
      effect: toEffect(hasValues(live, edits, 'after'), hasValues(live, edits, 'before')),
      desired: { apply: applyEdits(live, edits), undo: applyEdits(live, reverseEdits(edits)) },
    };
  const workload = { kind: ref.kind as Workload['kind'], object: live as WorkloadObject };
  const { all, current } = await readRevisions(context, workload, context.signal);
  const [from, to] = [revisions.from, revisions.to].map((name) => all.find((one) => one.name === name));
  // Until the controller has seen a write, only the template shows which revision the workload has.
  const isAt = (revision: typeof from) =>
    revision !== undefined &&
    (current === revision.name || diffFields(getField(live, 'spec.template'), revision.template).length === 0);
  const [undo, apply] = [from, to].map((one) => one && setField(live, 'spec.template', one.template));
  return { effect: toEffect(isAt(to), isAt(from)), desired: { apply, undo } };
}

function toEffect(isAfter: boolean, isBefore: boolean): ObjectEffect {
  if (isAfter) return 'applied';
  return isBefore ? 'absent' : 'unknown';
}

export const readEffect = async (id: string, context: ChangeContext): Promise<ObjectEffect> =>
  (await load(id, context)).effect;

/** Makes a stored change or rolls it back, and replaces the broken pods that would not get it by themselves. */
export async function runChange(
  id: string,
  direction: Direction,
  context: WriteContext & { readonly quorum: QuorumState },
): Promise<readonly string[]> {
  const { line, affected, podEffect } = await writeChange(id, direction, context);
  const lines = [line];
  for (const workload of affected) {
    const pods = listPodsToReplace(workload, context.quorum, podEffect);
    lines.push(...(await evictAfterChange(pods, { ...context, workload })));
  }
  return lines;
}

/** A rollback keeps later edits of other fields. `affected` lists the workloads whose pods need the change. */
export async function writeChange(id: string, direction: Direction, context: WriteContext) {
  const { stored, ref, live, effect, ...standing } = await load(id, context);
  const { name, [direction]: podEffect } = stored.site;
  const isUndo = direction === 'undo';
  if (isUndo && effect === 'absent') return { line: `${name} already has its earlier values`, affected: [] };
  if (isUndo ? effect !== 'applied' : effect !== 'absent' || getVersion(live) !== stored.version)
    refuse(`${name} has changed since this step ${isUndo ? 'ran' : 'was planned'}`);
  const desired = standing.desired[direction] ?? refuse(`Kubernetes no longer has that version of ${name}`);
  if (stored.created && live) {
    await replaceClaim(context, ref, { old: live, created: desired });
    return { line: `replaced ${name}`, affected: [] };
  }
  const users = await listUsers(context, context.workloads, { ref, live });
  const user = users.find(({ workload }) => formatWorkload(workload) === podEffect?.workload);
  const broken = podEffect && user && (await explainBrokenBudget(context, user, podEffect, stored.isBuiltIn));
  if (broken) refuse(broken);

  const path = getObjectPath(context.namespace, ref);
  const { edits } = stored;
  const tried = await writeObject({ ...context, isDryRun: true }, path, live, desired);
  const isAsPlanned = () =>
    !live || (listEdits(live, tried).length <= edits.length && hasValues(tried, edits, 'after'));
  if (!isUndo && !stored.revisions && !isAsPlanned())
    refuse(`Kubernetes would now change ${name} in another way than the plan shows`);
  // Steps are rolled back in reverse order, but the new pods must start with the old configuration.
  for (const earlier of isUndo ? stored.activates.toReversed() : [])
    await writeChange(earlier, 'undo', { ...context, workloads: [] });
  await writeObject(context, path, live, desired);

  const affected = podEffect?.rollout || ref.kind === 'configmap' ? users.map(({ workload }) => workload) : [];
  return { line: `${isUndo ? 'rolled back' : live ? 'changed' : 'created'} ${name}`, affected, podEffect };
}
