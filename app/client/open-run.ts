import type { Client } from '@temporalio/client';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';

const DESCRIBE_TIMEOUT_MS = 8_000;

/**
 * Returns the ID of a ticket's current workflow run, even if the ticket was closed and then reopened. Returns `null` if
 * Temporal has no open run for the ticket.
 */
export async function findOpenRunId(client: Client, ticket: TicketId): Promise<string | null> {
  const handle = client.workflow.getHandle(ticketWorkflowId(ticket));
  try {
    const { status, runId } = await client.withDeadline(Date.now() + DESCRIBE_TIMEOUT_MS, () => handle.describe());
    return status.name === 'RUNNING' ? runId : null;
  } catch (error) {
    if (await isNotFound(error)) return null;
    throw error;
  }
}

/**
 * Checks whether an error means that the workflow does not exist. Temporal's client is imported lazily, so that
 * commands that only read archived tickets do not have to load it.
 */
export async function isNotFound(error: unknown): Promise<boolean> {
  const { WorkflowNotFoundError } = await import('@temporalio/client');
  return error instanceof WorkflowNotFoundError;
}
