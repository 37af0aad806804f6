import { workflowInfo } from '@temporalio/workflow';
import { bookkeepingActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** Counts and records a new turn. Its reset point is the end of the workflow task in which this function returns. */
export async function startTurn(run: TicketRun) {
  const number = run.ticket.turn + 1;
  run.updateState({ turn: number, spent: { ...run.ticket.spent, turns: run.ticket.spent.turns + 1 } });
  const { episodes } = run.ticket;
  // A person's hint or retry overrides the limit on investigations.
  if (episodes?.skipped) run.updateState({ episodes: { ...episodes, skipped: undefined } });
  const { run: openedBy, others } = await bookkeepingActivities.openTurn.executeWithOptions(
    { summary: run.describeRow(`start turn ${number} of the investigation`) },
    [{ ticket: run.ticket.id, turn: number }],
  );
  // The history ends with this task's WorkflowTaskStarted event, and its WorkflowTaskCompleted event comes next.
  const resetEventId = workflowInfo().historyLength + 1;
  run.recordEvent({ type: 'turn', turn: number, run: openedBy, resetEventId });
  run.publishResetPoint({ turn: number, eventId: resetEventId });
  return { number, openedBy, others };
}
