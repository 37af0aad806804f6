import { instant } from '../../../../src/domain/ids.js';
import type { LogSeen } from '../../../../src/evidence/seen-changes.js';
import { type Reconciler, readReconciler } from '../../../../src/kubernetes/reconciler.js';
import type { PodMemoryStore } from './memory.js';
import type { Namespace } from './objects.js';
import { listRollouts, listSyncs, type WorkloadHistory } from './rollouts.js';

interface Deps extends Namespace {
  readonly memory: PodMemoryStore;
  readonly now: () => number;
}

/** A sync that leaves the workload itself alone is noticed this late, unless a ticket opens. */
const ROUTINE_MS = 5 * 60_000;
/** The workloads of one sync change at the same time. */
const FRESH_MS = 2_000;

/** Returns a function that takes each reading of one workload, and logs its rollouts and its reconciler's syncs. */
export function createRolloutLogger(logSeen: LogSeen, { client, memory, now }: Deps) {
  let last: { readonly revisions: WorkloadHistory['revisions']; readonly atMs: number } | undefined;
  let dueAtMs = 0;

  /** A Kustomization gives only its latest revision, so Medic remembers the one before. */
  async function logSyncs(reconciler: Reconciler): Promise<void> {
    const [latest] = reconciler.syncs;
    if (!latest?.isLatestTime) return void (await logSeen(listSyncs(reconciler, now())));
    const known = memory.current().syncs[reconciler.name];
    if (known?.revision === latest.revision) return;
    const syncs = known ? listSyncs({ ...reconciler, syncs: [known, latest] }, now()) : [];
    const notBefore = last ? instant(Math.min(dueAtMs - 2 * ROUTINE_MS, Date.parse(latest.at))) : known?.at;
    if (await logSeen(syncs.map((one) => ({ ...one, notBefore }))))
      await memory.update((old) => ({ ...old, syncs: { ...old.syncs, [reconciler.name]: latest } }));
  }

  return async (history: WorkloadHistory): Promise<void> => {
    const isNew = history.revisions !== last?.revisions;
    if (isNew || now() >= dueAtMs) {
      await logSeen(listRollouts(history, now(), last?.atMs));
      const maxAgeMs = isNew ? FRESH_MS : ROUTINE_MS;
      const reconciler = await readReconciler(client, history.object.metadata, { now, maxAgeMs });
      // A full disk must not fail the sample. The next reading tries again.
      if (reconciler) await logSyncs(reconciler).catch(() => {});
      dueAtMs = now() + ROUTINE_MS;
    }
    last = { revisions: history.revisions, atMs: now() };
  };
}
