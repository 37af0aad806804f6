import { condition } from '@temporalio/workflow';
import { msBetween } from '../../src/domain/ids.js';
import { renderHandoffSummary } from '../../src/domain/render/report.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import type { Takeover } from '../../src/domain/ticket/ticket.js';
import { bookkeepingActivities } from '../activity-options.js';
import type { Inbox } from './messages.js';
import { isHistoryTooLong } from './next-run.js';
import { dropProposal } from './pending.js';
import { releaseTicketLease } from './remediate.js';
import type { StopRequest, TicketRun } from './run.js';

/** Hands the ticket to an operator. Drops any pending proposal, releases the lease and announces the new owner. */
export async function assignToPerson(run: TicketRun, { by, reason }: StopRequest): Promise<void> {
  if (run.ticket.firstActAt) await releaseTicketLease(run);
  if (run.ticket.pending) dropProposal(run, { end: 'not-run', note: `taken over by ${by}` });
  // Keep an abort that arrived in the meantime.
  if (run.wish?.kind === 'take') run.wish = null;
  const takeOverText = [`taken over by ${by}: ${reason}`, ...describeAppliedSteps(run)].join('; steps run so far: ');
  run.updateState({ taken: { by, reason, at: run.now() }, brief: renderHandoffSummary(run.ticket, takeOverText) });
  run.recordEvent({ type: 'taken', by, reason });
  run.transition('taken', takeOverText);
  await sendNotice(run, 'taken', takeOverText);
}

const describeAppliedSteps = ({ ticket }: TicketRun): string[] =>
  ticket.applied.length > 0 ? [ticket.applied.map(({ describe }) => describe).join(', ')] : [];

/**
 * Waits indefinitely while an operator owns the ticket, and only reports violations that appear or clear. A hint from
 * the owner hands the ticket back. The ticket never closes automatically, because the owner knows best when the work is
 * done.
 */
export async function monitorWhileTaken(run: TicketRun, inbox: Inbox, { by }: Takeover): Promise<void> {
  const started = run.now();
  const isHealthy = () => run.ticket.violations.length === 0;
  const over = () => inbox.hinted || run.wish !== null || hasNewSymptoms(run.ticket);
  let wasHealthy = isHealthy();
  while (!over()) {
    const woken = () => over() || isHealthy() !== wasHealthy;
    const woke = await condition(woken, run.times.remindMs, { summary: `assigned to ${escapeMarkdown(by)}` });
    if (over()) break;
    if (!woke) run.recordEvent({ type: 'reminded', waitingFor: by });
    if (!woke || isHealthy()) await sendNotice(run, 'reminder', describeTakenStatus(run, by));
    wasHealthy = isHealthy();
    if (isHistoryTooLong()) break;
  }
  run.updateState({ waitedMs: run.ticket.waitedMs + msBetween(started, run.now()) });
  if (run.wish || !inbox.hinted) return;
  inbox.hinted = false;
  run.updateState({ taken: undefined, brief: null });
  run.transition('hinted', `handed back to Medic by ${by}: ${run.ticket.hints.at(-1)?.text ?? ''}`);
}

function describeTakenStatus({ ticket }: TicketRun, by: string): string {
  const { violations, id } = ticket;
  return violations.length > 0
    ? `assigned to ${by}; still failing: ${violations.map(({ message }) => message).join('; ')}`
    : `assigned to ${by}, and all violations have cleared. Close the ticket with ./medic close ${id} --reason TEXT, or return it to Medic with ./medic hint ${id} TEXT`;
}

const sendNotice = (run: TicketRun, kind: 'taken' | 'reminder', text: string) =>
  bookkeepingActivities.notify.executeWithOptions({ summary: `${kind}: ${escapeMarkdown(text)}` }, [
    { ticket: run.ticket.id, kind, text, severity: run.ticket.severity },
  ]);
