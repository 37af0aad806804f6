import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { ParentClosePolicy, proxySinks, sleep, startChild, workflowInfo } from '@temporalio/workflow';
import { reopenClosed } from '../src/domain/episodes/reopen.js';
import { ticketWorkflowId } from '../src/domain/ids.js';
import type { ReturnedChange } from '../src/domain/lasting/origin.js';
import { fromStoredTicket, type StoredTicket, toStoredTicket } from '../src/domain/stored-keys.js';
import { type NarrativeSinks, TASK_PRIORITIES, type TicketInput } from './contract.js';
import { buildTicketStartOptions } from './ticket-start.js';

export const startTicket = (ticket: TicketInput) =>
  startChild('ticket', {
    workflowId: ticketWorkflowId(ticket.filing.id),
    args: [ticket],
    parentClosePolicy: ParentClosePolicy.ABANDON,
    workflowTaskTimeout: workflowInfo().taskTimeoutMs,
    priority: TASK_PRIORITIES.ticket,
    ...buildTicketStartOptions(ticket),
  });

/** A fault can relapse while its ticket is still sending its last notification. */
const RELAPSE_ATTEMPTS = 5;

/**
 * Continues a closed ticket in a new workflow run, in place of the ticket that `input` would open.
 *
 * @returns False if the closed ticket's own run has not ended yet.
 */
export async function restartClosed(
  resolved: StoredTicket,
  returned: ReturnedChange | undefined,
  input: TicketInput,
): Promise<boolean> {
  const filing = { ...input.filing, id: resolved.id, recurrenceOf: null };
  const reopened = reopenClosed(fromStoredTicket(resolved), filing, returned, input.admission.limits);
  const ticket = toStoredTicket(reopened);
  for (let attempt = 1; ; attempt += 1) {
    try {
      await startTicket({ ...input, filing, carried: { v: 1, ticket } });
      // The new run starts with this event in its timeline, so it does not report it to the worker.
      const move = reopened.trail.events.findLast(({ type }) => type === 'moved');
      if (move) proxySinks<NarrativeSinks>().story.event(resolved.id, move, filing.at);
      return true;
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      if ((returned && !filing.episodes) || attempt === RELAPSE_ATTEMPTS) return false;
      await sleep('1s', { summary: `waiting for ${resolved.id} to close` });
    }
  }
}
