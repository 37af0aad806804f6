import { setTimeout as pause } from 'node:timers/promises';
import { getTicketSubject, type TicketId } from '../../src/domain/ids.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import type { Incident } from './incidents.js';

const POLL_MS = 1_000;
const MAX_WAIT_MS = 120_000;

/** Finds the running ticket that already has each incident's alerts. A stuck ticket is passed over. */
export async function findOpenTickets(
  incidents: readonly Incident[],
  repository: Pick<TicketRepository, 'listRunning' | 'ticket'>,
): Promise<ReadonlyMap<Incident, TicketId>> {
  const subjects = new Set(incidents.map(({ subject }) => subject));
  const rows = (await repository.listRunning()).filter(({ ticket }) => subjects.has(getTicketSubject(ticket)));
  const tickets = await Promise.all(rows.map(({ ticket }) => repository.ticket(ticket).catch(() => null)));
  return new Map(
    incidents.flatMap((incident) => {
      const prints = incident.violations.map(({ fingerprint }) => fingerprint);
      const open = tickets.find((one) => one?.violations.some(({ fingerprint }) => prints.includes(fingerprint)));
      return open ? [[incident, open.id] as const] : [];
    }),
  );
}

/** Waits, for a limited time, until a running ticket or the lead of its incident has finished its diagnosis. */
export async function awaitFindings(
  id: TicketId,
  repository: Pick<TicketRepository, 'ticket'>,
  signal: AbortSignal,
): Promise<Ticket> {
  for (const until = Date.now() + MAX_WAIT_MS; ; await pause(POLL_MS)) {
    const own = await repository.ticket(id);
    const ticket = own.incident?.lead ? await repository.ticket(own.incident.lead.ticket) : own;
    const isWorking = ['filed', 'investigating', 'proposing'].includes(ticket.phase);
    if (!isWorking || signal.aborted || Date.now() > until) return ticket;
  }
}
