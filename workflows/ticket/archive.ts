import { ActivityFailure, CancellationScope, patched } from '@temporalio/workflow';
import { renderTicketReport } from '../../src/domain/render/report.js';
import { bookkeepingActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/**
 * Puts the ticket as it stands into the archive: history, trail and report.
 *
 * @returns path of the report
 */
export async function archiveTicket({ ticket }: TicketRun): Promise<string> {
  const { path } = await bookkeepingActivities.archive.executeWithOptions(
    { summary: 'archive history, timeline and report' },
    [{ ticket, report: renderTicketReport(ticket) }],
  );
  return path;
}

/**
 * Waits for a person, who may take days, and by then the server may be gone: what is known is archived beside the wait, for
 * as long as that takes. A full disk keeps nobody from being heard, and the end of the ticket archives it again.
 */
export async function archiveWhileWaiting(run: TicketRun, wait: () => Promise<void>): Promise<void> {
  if (!patched('archived-when-handed-over')) return wait();
  const scope = new CancellationScope();
  const archived = scope.run(() => archiveTicket(run)).catch(ignoreActivityFailure);
  try {
    await wait();
  } finally {
    scope.cancel();
    await archived;
  }
}

export function ignoreActivityFailure(error: unknown): void {
  if (!(error instanceof ActivityFailure)) throw error;
}
