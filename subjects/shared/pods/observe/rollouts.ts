import { instant } from '../../../../src/domain/ids.js';
import type { SeenChange } from '../../../../src/evidence/seen-changes.js';
import { diffFields } from '../../../../src/kubernetes/fields.js';
import { findWriter, type Writer } from '../../../../src/kubernetes/managed-fields.js';
import type { Reconciler } from '../../../../src/kubernetes/reconciler.js';
import type { WorkloadObject, WorkloadRef } from './objects.js';
import { diffTemplates, type Revision, type RevisionHistory } from './revisions.js';

/** Kubernetes and the reconcilers keep their own histories. What is older than this is left there. */
const MAX_AGE_MS = 24 * 3_600_000;
const MAX_FIELDS = 3;

export interface WorkloadHistory extends WorkloadRef {
  readonly object: WorkloadObject;
  readonly revisions: RevisionHistory;
}

/**
 * Lists the last day's rollouts. A workload's first revision is none.
 *
 * @param lastReadMs - When the history was last read, if it has been.
 */
export function listRollouts(history: WorkloadHistory, nowMs: number, lastReadMs?: number): readonly SeenChange[] {
  const { kind, name, object, revisions } = history;
  return revisions.all.flatMap((revision, index): SeenChange | [] => {
    const time = revision.number > 1 && findTime(history, index, { nowMs, lastReadMs });
    if (!time || nowMs - Date.parse(time.at) > MAX_AGE_MS) return [];
    const previous = findPrevious(history, revision);
    const fields = previous ? diffTemplates(previous.template, revision.template) : [];
    const isRestart = fields.length > 0 && fields.every(({ path }) => /restarted-?at$/i.test(path));
    const shown = fields.slice(0, MAX_FIELDS).map(({ text }) => text.replace(/^spec\./, ''));
    const details = [...shown, ...(fields.length > MAX_FIELDS ? ['and more'] : [])].join('; ');
    const rollout = `rolled out revision ${revision.number}${details && `: ${details}`}`;
    return {
      ...time,
      key: `${object.metadata?.uid} ${revision.number}`,
      kind: 'rollout',
      summary: `${kind}/${name} ${isRestart ? 'was restarted' : rollout}`,
      revision: String(revision.number),
      previousRevision: String(revision.number - 1),
      changedBy: findAuthor(history, revision).changedBy,
      series: `${kind}/${name} ${revision.name}`,
    };
  });
}

const findPrevious = ({ revisions }: WorkloadHistory, revision: Revision): Revision | undefined =>
  revisions.all.find(({ number }) => number === revision.number - 1);

/** Only the fields that the current revision set show who made it. The rest of the template has its earlier owners. */
function findAuthor(history: WorkloadHistory, revision: Revision): Writer {
  const previous = findPrevious(history, revision);
  if (!previous || !isCurrent(history, revision)) return {};
  const set = diffFields(previous.template, revision.template, 'spec.template').filter(
    ({ after }) => after !== undefined,
  );
  return findWriter(history.object, ...set.map(({ path }) => path));
}

/** The workload may have been read a moment before its revisions. */
const isCurrent = ({ object, revisions }: WorkloadHistory, { name, number }: Revision): boolean =>
  revisions.current === name &&
  Number(object.metadata?.annotations?.['deployment.kubernetes.io/revision'] ?? number) === number;

/** A template that returns, as in a rollback, has no time of its own. Only its author's latest write has one. */
function findTime(
  history: WorkloadHistory,
  index: number,
  { nowMs, lastReadMs }: { readonly nowMs: number; readonly lastReadMs: number | undefined },
): Pick<SeenChange, 'at' | 'notBefore'> | null {
  const { all } = history.revisions;
  const hasReturned = (at: number) =>
    all[at]?.wasRenumbered || all.slice(at + 1).some(({ createdAtMs }) => createdAtMs > (all[at]?.createdAtMs ?? 0));
  const revision = all[index] as Revision;
  // After one return, the order of a ControllerRevision's times no longer shows the next.
  if (!hasReturned(index) && (history.kind === 'deployment' || !hasReturned(index + 1)))
    return { at: instant(revision.createdAtMs) };
  if (!isCurrent(history, revision)) return null;
  const { changedAt } = findAuthor(history, revision);
  if (lastReadMs !== undefined)
    return changedAt ? { at: changedAt } : { at: instant(nowMs), notBefore: instant(lastReadMs) };
  const newestMs = Math.max(...all.map(({ createdAtMs }) => createdAtMs));
  return changedAt ? { at: changedAt, notBefore: instant(Math.min(newestMs, Date.parse(changedAt))) } : null;
}

const shorten = (revision: string): string => revision.replace(/^([\da-f]{12})[\da-f]{28,}$/, '$1');

/** Lists the last day's syncs. The first that a resource ever made installed it, and is none. */
export function listSyncs({ tool, kind, name, syncs }: Reconciler, nowMs: number): readonly SeenChange[] {
  return syncs.flatMap(({ revision, at, release, author, hasFailed }, index): SeenChange | [] => {
    const previous = syncs[index - 1];
    const isSame = previous?.revision === revision && release === undefined;
    if (isSame || (!previous && (release ?? 1) === 1) || nowMs - Date.parse(at) > MAX_AGE_MS) return [];
    const range = [...new Set([previous?.revision ?? revision, revision])].map(shorten).join(' -> ');
    const what = release === undefined ? `synced ${range}` : `deployed release ${release}, with chart ${range}`;
    return {
      // A sync's time can differ once it has ended, so the one before it tells two syncs of one revision apart.
      key: `${kind} ${name} ${revision} ${release ?? previous?.at}`,
      at,
      kind: 'sync',
      source: tool,
      summary: `${kind} ${name} ${what}${hasFailed ? ', which failed' : ''}`,
      revision,
      previousRevision: previous?.revision,
      author,
    };
  });
}
