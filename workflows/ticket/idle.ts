import { condition } from '@temporalio/workflow';
import { hasIntermittentCause } from '../../src/domain/diagnosis/hypotheses.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import { canVerifyAgain, verifyAgain } from './late-recovery.js';
import type { Inbox } from './messages.js';
import type { TicketRun } from './run.js';
import { waitForPerson } from './wait-for-person.js';

/**
 * Checks whether the incident may have resolved itself: there are no violations, no action was taken, and no
 * intermittent cause is known.
 */
export const canAutoClose = ({ ticket }: TicketRun): boolean =>
  ticket.violations.length === 0 && ticket.firstActAt === null && !hasIntermittentCause(ticket.board);

/**
 * Closes a ticket whose violations all cleared before any action started, provided that they stay clear for the
 * stability window.
 *
 * @returns Whether the ticket closed.
 */
export async function tryAutoClose(run: TicketRun, inbox: Inbox): Promise<boolean> {
  if (!canAutoClose(run)) return false;
  const disturbed = () => !canAutoClose(run) || run.wish !== null || inbox.hinted;
  run.publishStatus('all violations have cleared; waiting to confirm recovery');
  const back = await condition(disturbed, run.times.stabilityMs, { summary: 'waiting to confirm recovery' });
  if (back) return false;
  run.transition(
    'selfCleared',
    `no violations for ${Math.round(run.times.stabilityMs / 1000)} s, and no action was taken`,
  );
  return true;
}

/** Waits indefinitely on an escalated ticket for a hint, close, abort or recovery, and sends reminders. Holds no lease. */
export async function waitWhileEscalated(run: TicketRun, inbox: Inbox, remind: () => Promise<void>): Promise<void> {
  const started = Date.now();
  const awaitsRecovery = canVerifyAgain(run);
  const hasRecovered = () => awaitsRecovery && run.ticket.violations.length === 0;
  await waitForPerson(run, {
    what: 'a person',
    expiresAt: null,
    isWoken: () =>
      inbox.hinted || run.wish !== null || canAutoClose(run) || hasRecovered() || hasNewSymptoms(run.ticket),
    remind,
    telling: { kind: 'escalated', text: run.ticket.brief ?? run.ticket.symptom },
  });
  run.updateState({ waitedMs: run.ticket.waitedMs + (Date.now() - started) });
  if (run.wish || (await tryAutoClose(run, inbox))) return;
  if (!inbox.hinted) return hasRecovered() ? verifyAgain(run) : undefined;
  inbox.hinted = false;
  run.updateState({ brief: null });
  run.transition('hinted', `hint received: ${run.ticket.hints.at(-1)?.text ?? ''}`);
}
