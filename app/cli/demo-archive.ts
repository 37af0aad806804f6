import type { Client } from '@temporalio/client';
import { instant, type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { renderTicketReport } from '../../src/domain/render/report.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { createArchive } from '../../src/evidence/archive.js';
import { QUERIES } from '../../workflows/contract.js';
import { readDispatchers } from '../client/dispatcher-states.js';
import { fetchHistoryText } from '../client/history.js';
import { findOpenRunId } from '../client/open-run.js';
import type { RunningMedic } from '../instance/bring-up.js';

/**
 * Archives each open ticket in its current state, so that it can be read with `medic show` and `medic timeline`. The
 * demo's Temporal server stops with the demo, so open tickets would otherwise be lost.
 */
export async function archiveOpenTickets({ client, home }: Pick<RunningMedic, 'client' | 'home'>): Promise<void> {
  const open = (await readDispatchers(client)).flatMap(({ desk }) => desk.tickets.map(({ id }) => id));
  await Promise.all(open.map((id) => archiveOpenTicket(id, { client, home })));
}

async function archiveOpenTicket(id: TicketId, { client, home }: { readonly client: Client; readonly home: string }) {
  const run = await findOpenRunId(client, id);
  if (run === null) return;
  const workflow = ticketWorkflowId(id);
  const ticket = await client.workflow.getHandle(workflow, run).query<Ticket>(QUERIES.ticket);
  await createArchive({ home }).save({
    ticket,
    closedAt: instant(Date.now()),
    phase: ticket.phase,
    trail: ticket.trail.events,
    report: renderTicketReport(ticket),
    history: await fetchHistoryText(client, workflow, run),
    run,
  });
}
