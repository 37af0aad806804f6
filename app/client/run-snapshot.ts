import type { Client } from '@temporalio/client';
import { instant, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { renderTicketReport } from '../../src/domain/render/report.js';
import { fromStoredTicket, type StoredTicket } from '../../src/domain/stored-keys.js';
import type { ArchivedTicket } from '../../src/evidence/archive.js';
import { QUERIES } from '../../workflows/contract.js';
import { fetchHistoryText } from './history.js';
import { findOpenRunId } from './open-run.js';

/** Returns the current state of a ticket's open workflow run as an archive record, or `null` if no run is open. */
export async function snapshotOpenRun(client: Client, id: TicketId): Promise<ArchivedTicket | null> {
  const run = await findOpenRunId(client, id);
  if (run === null) return null;
  const workflow = ticketWorkflowId(id);
  const ticket = fromStoredTicket(await client.workflow.getHandle(workflow, run).query<StoredTicket>(QUERIES.ticket));
  return {
    ticket,
    closedAt: instant(Date.now()),
    phase: ticket.phase,
    trail: ticket.trail.events,
    report: renderTicketReport(ticket),
    history: await fetchHistoryText(client, workflow, run),
    run,
  };
}
