import type { Client } from '@temporalio/client';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';

const DESCRIBE_MS = 8_000;

/** The run in which a ticket is open, also again after it had ended; `null`: the server knows of none. */
export async function openRunOf(client: Client, ticket: TicketId): Promise<string | null> {
  const handle = client.workflow.getHandle(ticketWorkflowId(ticket));
  try {
    const { status, runId } = await client.withDeadline(Date.now() + DESCRIBE_MS, () => handle.describe());
    return status.name === 'RUNNING' ? runId : null;
  } catch (error) {
    if (await isNotFound(error)) return null;
    throw error;
  }
}

/** The server knows of no such workflow. Temporal's client is loaded only then: who reads the archive alone does not wait for it. */
export async function isNotFound(error: unknown): Promise<boolean> {
  const { WorkflowNotFoundError } = await import('@temporalio/client');
  return error instanceof WorkflowNotFoundError;
}
