import type { Client } from '@temporalio/client';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { type Decision, getDispatcherId, MESSAGES, QUERIES, type TicketStatus } from '../../workflows/contract.js';
import type { TicketRepository } from './ticket-repository.js';

/**
 * Returns every ticket that a service ever had. It is meant for a Medic instance that was started for a single lab
 * fault, and so has few tickets.
 */
export async function listAllTickets(
  client: Client,
  subject: string,
  repository: TicketRepository,
): Promise<readonly TicketStatus[]> {
  const { nextNumber } = await client.workflow.getHandle(getDispatcherId(subject)).query<DispatcherState>(QUERIES.desk);
  const numbers = Array.from({ length: nextNumber - 1 }, (_, at) => at + 1);
  return Promise.all(numbers.map((number) => repository.status(ticketId(subject, number))));
}

/** Sends an unsigned approval of a ticket's pending plan, in place of the person who would approve it in production. */
export async function approveAsOperator(
  client: Client,
  { ticket, pending }: TicketStatus,
  author: Pick<Decision, 'by' | 'note'>,
): Promise<void> {
  if (!pending) return;
  const decision: Decision = {
    proposal: pending.proposal.id,
    basisHash: pending.basisHash,
    answer: 'approve',
    ...author,
  };
  await client.workflow.getHandle(ticketWorkflowId(ticket)).signal(MESSAGES.decide, decision);
}
