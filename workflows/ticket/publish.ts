import { condition } from '@temporalio/workflow';
import type { Step } from '../../src/domain/approval/proposal.js';
import { msBetween, type ProposalId } from '../../src/domain/ids.js';
import type { FileOrigin } from '../../src/domain/lasting/origin.js';
import {
  describeProgress,
  MAX_SYNC_WAIT_MS,
  namePublished,
  type PublicationProgress,
} from '../../src/domain/lasting/publication.js';
import { hasUnexplainedSymptoms, listWorseSymptoms, markHandled } from '../../src/domain/ticket/reopening.js';
import type { SyncNotice } from '../../src/domain/ticket/run-memory.js';
import type { PendingProposal } from '../../src/domain/ticket/ticket.js';
import { recordAppliedStep } from '../../src/domain/ticket/undo.js';
import { addMs } from '../../src/domain/ticket/waits.js';
import { catchActivityFailure, queryActivities } from '../activity-options.js';
import { escalate } from './escalate.js';
import type { StepResult } from './execute-once.js';
import { leaveGate, releaseTicketLease } from './gate.js';
import { hasMessage } from './idle.js';
import type { Inbox } from './inbox.js';
import { createSymptomNotifier, separateSymptoms } from './new-symptoms.js';
import { checkNextRun, startNextRun } from './next-run.js';
import { notify } from './notify.js';
import { dropProposal, updateProposalRecord } from './pending.js';
import { isPlaceOutdated, updatePlace } from './place.js';
import { startRecoveryCheck } from './recovery.js';
import type { TicketRun } from './run.js';

/* What follows a step that publishes a patch: the link, and the wait for the merge and the sync. */

const UNKNOWN: PublicationProgress = { result: { state: 'none' }, merge: 'unknown', sync: 'unknown' };

async function readProgress(run: TicketRun, plan: Step, proposal: ProposalId): Promise<PublicationProgress> {
  const settled = await catchActivityFailure(
    queryActivities.settle.executeWithOptions({ summary: 'check how far the published change has got' }, [
      { ticket: run.ticket.id, ...run.place, proposal, step: 1, try: 1, plan },
    ]),
  );
  return (settled.ok && settled.value.progress) || UNKNOWN;
}

const getLink = ({ ticket }: TicketRun): string | null => ticket.origins?.find(({ link }) => link)?.link ?? null;

function updateOrigin(run: TicketRun, part: Partial<FileOrigin>): void {
  run.updateState({ origins: run.ticket.origins?.map((one) => (one.patch ? { ...one, ...part } : one)) });
}

const CHECK_FIRST =
  'Medic does not run it again. Look for a branch that starts with `medic/`, or else apply the patch yourself';

const explainFailure = (end: Exclude<StepResult, { kind: 'applied' }>): string =>
  end.kind === 'uncertain' ? `it is not known whether the repair was published: ${end.reason}` : end.reason;

interface PublishEnd {
  readonly step: Step;
  readonly number: number;
  readonly end: StepResult;
}

async function recordPublished(run: TicketRun, pending: PendingProposal, { step, number }: PublishEnd): Promise<void> {
  run.updateState(recordAppliedStep(run.ticket, { permit: pending, step, number, at: run.now() }));
  await releaseTicketLease(run);
  const { result } = await readProgress(run, step, pending.proposal.id);
  const link = result.state === 'published' ? result.link : null;
  // A ticket that waits for the merge says so itself.
  const fix = step.publish?.sync ? null : `merge ${namePublished(link)}, or the fault may come back`;
  updateOrigin(run, { link: link ?? undefined, fix });
}

/** The direct repair before this step stays in place and is verified, whatever became of the step. */
export async function reportLastStep(run: TicketRun, pending: PendingProposal, ended: PublishEnd): Promise<void> {
  const { end } = ended;
  if (end.kind === 'applied') await recordPublished(run, pending, ended);
  else {
    await releaseTicketLease(run, 'unused' in end ? end.unused : undefined);
    updateOrigin(run, { fix: `${explainFailure(end)}. ${CHECK_FIRST}` });
  }
  const fix = run.ticket.origins?.find(({ patch }) => patch)?.fix;
  const text = `${run.ticket.id} has made its repair. To make it last: ${fix}`;
  await notify(run, 'announce the repair in Git', { kind: end.kind === 'applied' ? 'filed' : 'escalated', text });
}

/** Ends a plan whose only step was to publish, once that step has started. */
export async function concludeRepairInGit(run: TicketRun, pending: PendingProposal, ended: PublishEnd): Promise<void> {
  const { end } = ended;
  updateProposalRecord(run, { title: pending.proposal.title });
  if (end.kind !== 'applied') {
    await releaseTicketLease(run);
    dropProposal(run, { end: 'not-run', note: explainFailure(end) });
    updateOrigin(run, { fix: CHECK_FIRST });
    return escalate(run, explainFailure(end));
  }
  await recordPublished(run, pending, ended);
  // Nothing can be rolled back, so the plan does not count as typed changes.
  updateProposalRecord(run, { changes: undefined });
  dropProposal(run, { end: 'ran', note: '' });
  const repairedCause = run.ticket.hypotheses.find(({ id }) => id === pending.proposal.hypothesis);
  const text = `Published ${getLink(run) ?? 'the repair'}`;
  run.transition('acted', text);
  const gitWait = { awaits: 'merge or sync', text, until: addMs(run.now(), MAX_SYNC_WAIT_MS) } as const;
  run.updateState({ repairedCause, proof: null, gitWait });
}

const MAX_POLL_MS = 60_000;

/**
 * Waits, without a lease or a repair slot, until the reconciler has applied the published repair. The phase then stays
 * `verifying`, so that the repair is verified as any other.
 */
export async function awaitSync(run: TicketRun, inbox: Inbox): Promise<void> {
  const { applied, gitWait } = run.ticket;
  const step = applied.at(-1);
  if (!gitWait || !step?.ran || !step.publish?.sync) return run.updateState({ gitWait: undefined });
  const [started, { owner }, { until }] = [run.now(), step.publish.sync, gitWait];
  await leaveGate(run);
  const wait = { since: started, ...run.takeBookmark().sync };
  try {
    for (let isQuiet = false; !run.stopRequest; ) {
      const before = run.ticket.violations.map(({ fingerprint }) => fingerprint);
      const progress = await readProgress(run, step, step.ran.proposal);
      if (progress.sync === 'applied') return beginVerification(run, owner);
      const { awaits, text } = describeProgress(progress, { owner, link: getLink(run) });
      const brokenBefore = [...new Set([...run.ticket.brokenBefore, ...before])];
      run.updateState({ gitWait: { awaits, text, until }, brokenBefore });
      if (isQuiet && run.ticket.violations.length === 0) return startRecoveryCheck(run);
      const reason = await findReasonToLookAgain(run, inbox);
      if (reason) return run.transition('notBetter', `the published repair has not arrived, and ${reason}`);
      if (run.now() >= until) return await escalate(run, `the published repair has not arrived in an hour. ${text}`);
      await announceProgress(run, wait);
      if (checkNextRun(run)) await startNextRun(run, { sync: wait }, started);
      isQuiet = await pause(run, inbox, msBetween(wait.since, run.now()));
    }
  } finally {
    run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  }
}

function beginVerification(run: TicketRun, owner: string): void {
  run.updateState({ gitWait: undefined, lastActAt: run.now() });
  run.recordEvent({ type: 'settled', journal: '-', done: true, reason: `${owner} has applied the published repair` });
  run.publishStatus('verifying');
}

/** Says when the ticket begins to wait for something else, and reminds people in between. */
async function announceProgress(run: TicketRun, wait: { told?: SyncNotice }): Promise<void> {
  const { told } = wait;
  const { id, gitWait } = run.ticket;
  if (!gitWait) return;
  const { awaits, text, until } = gitWait;
  if (told?.text !== text) run.publishStatus(text);
  const isNews = told?.awaits !== awaits;
  if (isNews && told?.text !== text) run.recordEvent({ type: 'waited', why: text, until });
  const isDue = !told || (isNews && awaits === 'sync') || Date.now() - told.atMs >= run.times.remindMs;
  const kind = !told || isNews ? 'filed' : 'reminder';
  wait.told = { awaits, text, atMs: isDue || !told ? Date.now() : told.atMs };
  if (isDue) await notify(run, `say that the ticket awaits the ${awaits}`, { kind, text: `${id}: ${text}` });
}

/** The repair stands while it is under review, so a new symptom gets a ticket of its own. */
async function findReasonToLookAgain(run: TicketRun, inbox: Inbox): Promise<string | null> {
  if (run.ticket.retryRequest || inbox.hinted) return 'a person asked Medic to look again';
  if (hasUnexplainedSymptoms(run.ticket)) await separateSymptoms(run);
  await createSymptomNotifier(run)('filed');
  run.updateState({ symptomLog: markHandled(run.ticket, listWorseSymptoms(run.ticket)) });
  return null;
}

/** Waits for the next look. Returns whether the ticket has had no symptom for the whole stability window. */
async function pause(run: TicketRun, inbox: Inbox, waitedMs: number): Promise<boolean> {
  if (isPlaceOutdated(run)) await updatePlace(run);
  const { symptomChanges, times } = run;
  const isClear = run.ticket.violations.length === 0;
  const pollMs = Math.min(MAX_POLL_MS, Math.max(times.proof.sampleMs, Math.round(waitedMs / 10)));
  const isWoken = await condition(
    () => hasMessage(run, inbox) || run.symptomChanges !== symptomChanges || isPlaceOutdated(run),
    isClear ? times.stabilityMs : pollMs,
    { summary: 'waiting for the published repair to arrive' },
  );
  return isClear && !isWoken;
}
