import { condition } from '@temporalio/workflow';
import { hasIntermittentCause } from '../../src/domain/diagnosis/hypotheses.js';
import { hasNewSymptoms } from '../../src/domain/ticket/reopening.js';
import type { Inbox } from './messages.js';
import type { TicketRun } from './run.js';
import { waitForPerson } from './wait-for-person.js';

/** Nothing is violated, nothing was done, and nothing is known that comes and goes: it may be over by itself. */
export const canAutoClose = ({ ticket }: TicketRun): boolean =>
  ticket.violations.length === 0 && ticket.firstActAt === null && !hasIntermittentCause(ticket.board);

/**
 * A ticket whose violations all cleared before any act was started waits for the stability window; if they stay away
 * it closes by itself.
 *
 * @returns whether it closed
 */
export async function tryAutoClose(run: TicketRun, inbox: Inbox): Promise<boolean> {
  if (!canAutoClose(run)) return false;
  const disturbed = () => !canAutoClose(run) || run.wish !== null || inbox.hinted;
  run.show('nothing is violated any more; waiting for it to stay so');
  const back = await condition(disturbed, run.times.stabilityMs, { summary: 'does the clear hold?' });
  if (back) return false;
  run.move('selfCleared', `no violation for ${Math.round(run.times.stabilityMs / 1000)} s, and nothing was done`);
  return true;
}

/** Escalated: waits for a hint, a close or an abort, with reminders, as long as it takes. Holds no lease. */
export async function waitWhileEscalated(run: TicketRun, inbox: Inbox, remind: () => Promise<void>): Promise<void> {
  const started = Date.now();
  await waitForPerson(run, {
    what: 'a person',
    expiresAt: null,
    woken: () => inbox.hinted || run.wish !== null || canAutoClose(run) || hasNewSymptoms(run.ticket),
    remind,
    telling: { kind: 'escalated', text: run.ticket.brief ?? run.ticket.symptom },
  });
  run.change({ waitedMs: run.ticket.waitedMs + (Date.now() - started) });
  if (run.wish || (await tryAutoClose(run, inbox))) return;
  if (!inbox.hinted) return;
  inbox.hinted = false;
  run.change({ brief: null });
  run.move('hinted', `a hint: ${run.ticket.hints.at(-1)?.text ?? ''}`);
}
