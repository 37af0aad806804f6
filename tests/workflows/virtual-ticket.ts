import { ticketWorkflowId } from '../../src/domain/ids.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { QUERIES, type TicketInput, type TicketStatus } from '../../workflows/contract.js';
import { type VirtualWorkflow, withVirtualTime } from '../support/temporal-virtual-time.js';
import { type AllActivities, ticketInput } from './ticket-double.js';

interface VirtualTicket extends VirtualWorkflow {
  status(): Promise<TicketStatus>;
  timeline(): Promise<TimelineEvent[]>;
}

/** Runs a ticket workflow on a virtual clock for the duration of `work`. */
export function withVirtualTicket(
  { activities, input = ticketInput() }: { readonly activities: AllActivities; readonly input?: TicketInput },
  work: (ticket: VirtualTicket) => Promise<void>,
): Promise<void> {
  const options = { workflowType: 'ticket', workflowId: ticketWorkflowId(input.filing.id), input, activities };
  return withVirtualTime(options, (workflow) =>
    work({ ...workflow, status: () => workflow.query(QUERIES.status), timeline: () => workflow.query(QUERIES.trail) }),
  );
}
