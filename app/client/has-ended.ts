import type { Client } from '@temporalio/client';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { ATTRIBUTES } from '../../workflows/ticket-start.js';
import { isNotFound } from './open-run.js';

const DESCRIBE_TIMEOUT_MS = 8_000;

/** Checks whether a ticket is closed. Returns `false` if the server does not know the ticket. */
export async function hasEnded(client: Client, ticket: TicketId): Promise<boolean> {
  const handle = client.workflow.getHandle(ticketWorkflowId(ticket));
  try {
    const { status, typedSearchAttributes } = await client.withDeadline(Date.now() + DESCRIBE_TIMEOUT_MS, () =>
      handle.describe(),
    );
    // Check the ticket's phase too, because a ticket enters a closed phase while its workflow is still running.
    const phase = typedSearchAttributes.get(ATTRIBUTES.phase) as Phase | undefined;
    return status.name !== 'RUNNING' || (phase !== undefined && isClosed(phase));
  } catch (error) {
    if (await isNotFound(error)) return false;
    throw error;
  }
}
