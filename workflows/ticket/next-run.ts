import { CancellationScope, condition, patched, workflowInfo } from '@temporalio/workflow';
import { archiveTicket, ignoreActivityFailure } from './archive.js';
import type { Inbox } from './inbox.js';
import type { TicketRun } from './run.js';

/**
 * Checks whether the history is long enough that a wait should continue in a new run. The server terminates a workflow
 * whose history keeps growing, and a ticket may wait a year for an operator. In Medic 0.1, tickets continued as new
 * only between turns.
 */
export const isHistoryTooLong = (): boolean =>
  workflowInfo().continueAsNewSuggested && patched('waits-go-on-in-a-new-run');

/** Phases in which no step is running, so the state holds everything needed to continue. */
const RESUMABLE_PHASES: readonly string[] = ['investigating', 'proposing', 'escalated'];

/**
 * Checks whether the ticket may continue as new now. It may not while an operator's message is unhandled, because the
 * message would be lost with this workflow run.
 */
export function canContinueAsNew(run: TicketRun, inbox: Inbox): boolean {
  if (!workflowInfo().continueAsNewSuggested || !RESUMABLE_PHASES.includes(run.ticket.phase)) return false;
  return isHistoryTooLong() ? !hasUnhandledMessage(run, inbox) : run.ticket.phase === 'investigating';
}

const hasUnhandledMessage = (run: TicketRun, inbox: Inbox): boolean =>
  run.wish !== null || inbox.decision !== null || inbox.amendment !== null || (inbox.hinted && isEscalated(run));

/**
 * Checks whether the ticket is escalated. An escalated ticket must handle a pending hint before continue-as-new. A
 * ticket that is investigating need not, because it reads hints from the state that is carried over to the next run.
 */
const isEscalated = ({ ticket }: TicketRun): boolean => ticket.phase === 'escalated';

/**
 * Archives this workflow run before continue-as-new, so that the next run can find it. An incoming message interrupts
 * archiving, so a full disk does not block operators.
 *
 * @returns Whether the next run may start.
 */
export async function archiveBeforeNextRun(run: TicketRun, inbox: Inbox): Promise<boolean> {
  if (!patched('archived-before-the-next-run')) return true;
  const scope = new CancellationScope();
  let isDone = false;
  const archived = scope
    .run(() => archiveTicket(run))
    .then(() => {
      isDone = true;
    })
    .catch(ignoreActivityFailure);
  await condition(() => isDone || hasUnhandledMessage(run, inbox));
  scope.cancel();
  await archived;
  return isDone && !hasUnhandledMessage(run, inbox);
}
