import { ActivityFailure, type ActivityOptions, CancellationScope } from '@temporalio/workflow';
import { renderTicketReport } from '../../src/domain/render/report.js';
import { toStoredTicket } from '../../src/domain/stored-keys.js';
import { bookkeepingActivities } from '../activity-options.js';
import { TASK_PRIORITIES } from '../contract.js';
import type { TicketRun } from './run.js';

/** Archives the ticket's history, timeline and report, and returns the path of the report. */
export async function archiveTicket(
  run: TicketRun,
  options: Pick<ActivityOptions, 'priority' | 'retry'> = {},
): Promise<string> {
  const { ticket } = run;
  const { path } = await bookkeepingActivities.archive.executeWithOptions(
    { summary: run.describeRow('archive the history, timeline and report'), ...options },
    [{ ticket: toStoredTicket(ticket), report: renderTicketReport(ticket) }],
  );
  return path;
}

/**
 * Archives the ticket in the background while it waits for an operator, who may take days to respond. By then, the
 * Temporal server may be gone. If archiving fails, for example on a full disk, it is retried for as long as the wait
 * lasts, without blocking the operator. The ticket is archived again when it ends.
 */
export async function archiveWhileWaiting(
  run: TicketRun,
  wait: (isArchived: () => boolean) => Promise<void>,
): Promise<void> {
  // The previous run has just archived a wait that goes on in this one.
  const isResumed = (run.bookmark.person ?? run.bookmark.taken) !== undefined && !run.ticket.awaitsStore;
  if (isResumed) return wait(() => false);
  let isArchived = false;
  const scope = new CancellationScope();
  const archived = scope
    .run(() => archiveTicket(run, { priority: TASK_PRIORITIES.routine }))
    .then(() => {
      isArchived = true;
    }, ignoreActivityFailure);
  try {
    await wait(() => isArchived);
  } finally {
    scope.cancel();
    await archived;
  }
}

export function ignoreActivityFailure(error: unknown): void {
  if (!(error instanceof ActivityFailure)) throw error;
}
