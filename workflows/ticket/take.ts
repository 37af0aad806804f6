import { condition } from '@temporalio/workflow';
import { msBetween } from '../../src/domain/ids.js';
import { formatRetryPrompt } from '../../src/domain/render/next-commands.js';
import { renderHandoffSummary } from '../../src/domain/render/report.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { recordManualWork } from '../../src/domain/ticket/manual-fix.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import type { Takeover } from '../../src/domain/ticket/ticket.js';
import { addMs } from '../../src/domain/ticket/waits.js';
import { releaseTicketLease } from './gate.js';
import { checkLastingRecovery, hasMessage } from './idle.js';
import type { Inbox } from './inbox.js';
import { checkNextRun, isNextRunDue, startNextRun } from './next-run.js';
import { notify } from './notify.js';
import { dropProposal } from './pending.js';
import type { StopRequest, TicketRun } from './run.js';
import { looksFixedByHand } from './symptom-free.js';

/** Also drops any pending proposal, releases the lease and announces the new owner. */
export async function assignToPerson(run: TicketRun, { by, reason }: StopRequest): Promise<void> {
  if (run.ticket.firstActAt) await releaseTicketLease(run);
  if (run.ticket.pending) dropProposal(run, { end: 'not-run', note: `taken over by ${by}` });
  // Clear only the takeover request, so that an abort request that arrived in the meantime is not lost.
  if (run.stopRequest?.kind === 'take') run.stopRequest = null;
  const takeOverText = [`taken over by ${by}: ${reason}`, ...describeAppliedSteps(run)].join('; steps run so far: ');
  run.updateState({ taken: { by, reason, at: run.now() }, brief: renderHandoffSummary(run.ticket, takeOverText) });
  const isFaulty = run.ticket.violations.length > 0 && !run.ticket.agentRun;
  if (isFaulty) run.updateState(recordManualWork(run.ticket, { by, note: reason, at: run.now() }));
  run.recordEvent({ type: 'taken', by, reason });
  run.transition('taken', takeOverText);
  await sendNotice(run, 'taken', takeOverText);
}

const describeAppliedSteps = ({ ticket }: TicketRun): string[] =>
  ticket.applied.length > 0 ? [ticket.applied.map(({ describe }) => describe).join(', ')] : [];

/**
 * Waits indefinitely while an operator owns the ticket, reporting when health checks fail or recover. The operator
 * hands the ticket back with `medic ticket hint` or `medic retry`. If the service recovers and stays healthy, Medic verifies
 * the recovery and credits the operator with the fix.
 */
export async function monitorWhileTaken(run: TicketRun, inbox: Inbox, { by }: Takeover): Promise<void> {
  const started = run.now();
  const isHealthy = () => run.ticket.violations.length === 0;
  const over = () => hasMessage(run, inbox) || hasNewSymptoms(run.ticket) || looksFixedByHand(run);
  const nextReminder = () => addMs(run.now(), run.times.remindMs);
  let { wasHealthy, remindAt } = run.takeBookmark().taken ?? { wasHealthy: isHealthy(), remindAt: nextReminder() };
  while (!over()) {
    if (checkNextRun(run)) await startNextRun(run, { taken: { wasHealthy, remindAt } }, started);
    const waitMs = Math.max(1, msBetween(run.now(), remindAt));
    const woken = () => over() || isHealthy() !== wasHealthy || isNextRunDue(run);
    const woke = await condition(woken, waitMs, { summary: `assigned to ${escapeMarkdown(by)}` });
    if (over()) break;
    if (woke && run.history.isLong && isHealthy() === wasHealthy) continue;
    if (!woke) run.recordEvent({ type: 'reminded', waitingFor: by });
    if (!woke || isHealthy()) await sendNotice(run, 'reminder', describeTakenStatus(run, by));
    wasHealthy = isHealthy();
    remindAt = nextReminder();
  }
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  if (run.stopRequest || run.ticket.retryRequest || inbox.amendment?.isOwnPlan) return;
  if (!inbox.hinted)
    return looksFixedByHand(run) ? checkLastingRecovery(run, inbox, () => looksFixedByHand(run)) : undefined;
  inbox.hinted = false;
  const note = run.ticket.hints.at(-1)?.text ?? '';
  // The operator has handed the ticket back with `medic ticket hint`. If the service is still failing, do not credit them with
  // a fix. An operator who has fixed the fault says so with `medic retry`.
  if (!isHealthy()) run.updateState({ manualWork: undefined });
  else if (run.ticket.manualWork) run.updateState(recordManualWork(run.ticket, { by, note, at: run.now() }));
  run.updateState({ taken: undefined, brief: null });
  run.transition('hinted', `handed back to Medic by ${by}: ${note}`);
}

function describeTakenStatus({ ticket }: TicketRun, by: string): string {
  const { violations, id } = ticket;
  return violations.length > 0
    ? `assigned to ${by}; still failing: ${violations.map(({ message }) => message).join('; ')}`
    : `assigned to ${by}, and all symptoms have cleared. Close the ticket with ./medic ticket close ${id} --reason TEXT. ${formatRetryPrompt(id)}`;
}

const sendNotice = (run: TicketRun, kind: 'taken' | 'reminder', text: string) =>
  notify(run, `notify people: ${escapeMarkdown(text)}`, { kind, text });
