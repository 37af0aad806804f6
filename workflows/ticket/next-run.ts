import { CancellationScope, condition, patched, workflowInfo } from '@temporalio/workflow';
import { archiveTicket, ignoreActivityFailure } from './archive.js';
import type { Inbox } from './messages.js';
import type { TicketRun } from './run.js';

/**
 * The history is so long that a wait is better continued in a new one: the server ends a workflow whose history grows on. A ticket
 * may wait for a person for a year. Tickets of 0.1 went on in a new run only between two turns.
 */
export const isHistoryTooLong = (): boolean =>
  workflowInfo().continueAsNewSuggested && patched('waits-go-on-in-a-new-run');

/** Phases between two steps: all that matters is in the state. */
const RESUMABLE_PHASES: readonly string[] = ['investigating', 'proposing', 'escalated'];

/** May the ticket go on in a new run now? What somebody said and was not heard yet would be lost with this one. */
export function canContinueAsNew(run: TicketRun, inbox: Inbox): boolean {
  if (!workflowInfo().continueAsNewSuggested || !RESUMABLE_PHASES.includes(run.ticket.phase)) return false;
  return isHistoryTooLong() ? !hasUnhandledMessage(run, inbox) : run.ticket.phase === 'investigating';
}

const hasUnhandledMessage = (run: TicketRun, inbox: Inbox): boolean =>
  run.wish !== null || inbox.decision !== null || inbox.amendment !== null || (inbox.hinted && isEscalated(run));

/** While it investigates a hint is read from the state. */
const isEscalated = ({ ticket }: TicketRun): boolean => ticket.phase === 'escalated';

/**
 * Puts this run into the archive, where the next one finds it; a full disk keeps nobody from being heard.
 *
 * @returns whether the next run may begin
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
