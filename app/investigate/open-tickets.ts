import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { getTicketSubject, type TicketId } from '../../src/domain/ids.js';
import type { Violation } from '../../src/domain/monitor/violation.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { groupBy } from '../../src/util/group-by.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { absorb, type Incident } from './incidents.js';

const POLL_MS = 1_000;
const MAX_WAIT_MS = 120_000;

/** A running Medic may have grouped the alert differently, or have opened its ticket before an upgrade. */
const isSameAlert = (a: Violation, b: Violation): boolean =>
  a.fingerprint === b.fingerprint ||
  (a.alert?.labels.alertname !== undefined && isDeepStrictEqual(a.alert.labels, b.alert?.labels));

/** Marks the incidents that have a running ticket, and merges those that share one. A stuck ticket is passed over. */
export async function markOpenTickets(
  incidents: readonly Incident[],
  repository: Pick<TicketRepository, 'listRunning' | 'ticket'>,
): Promise<readonly Incident[]> {
  const subjects = new Set(incidents.map(({ subject }) => subject));
  const rows = (await repository.listRunning()).filter(({ ticket }) => subjects.has(getTicketSubject(ticket)));
  const tickets = await Promise.all(rows.map(({ ticket }) => repository.ticket(ticket).catch(() => null)));
  const marked = incidents.map((incident): Incident => {
    const [open] = incident.violations.flatMap((violation) =>
      tickets.filter((one) => one?.violations.some((known) => isSameAlert(known, violation))),
    );
    return { ...incident, openTicket: open?.incident?.lead?.ticket ?? open?.id };
  });
  return [...groupBy(marked, (one) => one.openTicket ?? one).values()].map((same) => same.reduce(absorb));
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
