import type { Client } from '@temporalio/client';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { getTicketSubject, parseTicketId, type TicketId, ticketId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { getDispatcherId, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import { approveAsOperator } from '../client/lab-tickets.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { createNarrativePrinter } from './narrative-printer.js';
import type { Screen } from './screen.js';
import { followTimeline } from './timeline.js';

export interface FollowResult {
  readonly ticket: TicketId;
  readonly phase: Phase;
}

export interface FollowTicketsOptions {
  readonly client: Client;
  readonly repository: TicketRepository;
  readonly screen: Screen;
  /** The timestamp that relative times are measured from. */
  readonly start: string;
  /** Checks whether the fault is completely gone. */
  readonly isFaultGone: () => Promise<boolean>;
  /** Checks whether the demo should approve a ticket's pending plan automatically, instead of waiting for a person. */
  readonly approves: (status: TicketStatus) => boolean;
  readonly home: string;
}

/**
 * Follows the first ticket to its end, then follows later tickets until everything is repaired or a ticket is waiting
 * for a person. A single fault can open several tickets, of which one makes the repair and the rest close without
 * acting. Two simultaneous faults need two tickets.
 */
export async function followTickets(
  first: TicketId,
  { client, repository, screen, start, home, isFaultGone, approves }: FollowTicketsOptions,
): Promise<FollowResult> {
  const needsOperator = async (ticket: TicketId, phase: Phase): Promise<boolean> => {
    const status = phase === 'awaiting-approval' ? await repository.status(ticket) : null;
    if (!status || !approves(status)) return isWaitingForOperator(phase, screen);
    await approveAsOperator(client, status, { by: 'demo', note: 'in production, a person approves this plan' });
    return false;
  };
  let followed: FollowResult = { ticket: first, phase: 'filed' };
  for (let ticket: TicketId | null = first; ticket; ticket = await nextTicket(client, ticket)) {
    const printer = createNarrativePrinter(screen, { depth: 'brief', start, answerable: { id: ticket, home } });
    const phase = await followTimeline(repository, ticket, printer, { until: needsOperator.bind(null, ticket) });
    const hasActed = (await repository.status(ticket)).spent.acts > 0;
    if (ticket === first || hasActed || !isClosed(phase)) followed = { ticket, phase };
    if (!isClosed(phase) || (hasActed && (await isFaultGone()))) break;
  }
  return followed;
}

/**
 * Checks whether the demo must stop waiting. Without a terminal no one can respond, so a ticket that needs a person
 * ends the demo.
 */
const isWaitingForOperator = (phase: Phase, { isTty }: Screen): boolean =>
  phase === 'escalated' || (phase === 'awaiting-approval' && !isTty);

async function nextTicket(client: Client, after: TicketId): Promise<TicketId | null> {
  const { nextNumber } = await client.workflow
    .getHandle(getDispatcherId(getTicketSubject(after)))
    .query<DispatcherState>(QUERIES.desk);
  const number = (parseTicketId(after)?.number ?? nextNumber) + 1;
  return number < nextNumber ? ticketId(getTicketSubject(after), number) : null;
}
