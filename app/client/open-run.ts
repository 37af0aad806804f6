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

const BACKWARDS_PAGE_SIZE = 32;

/** Yields a workflow run's events, newest first. Their payloads are not decoded. */
export async function* readHistoryBackwards(
  { workflowService, options }: Client,
  execution: { readonly workflowId: string; readonly runId: string },
) {
  const request = { namespace: options.namespace, execution, maximumPageSize: BACKWARDS_PAGE_SIZE };
  let nextPageToken: Uint8Array = new Uint8Array();
  do {
    const page = await workflowService.getWorkflowExecutionHistoryReverse({ ...request, nextPageToken });
    yield* page.history?.events ?? [];
    ({ nextPageToken } = page);
  } while (nextPageToken.length > 0);
}

/**
 * Checks whether an error means that the workflow does not exist. Temporal's client is imported lazily, so that
 * commands that only read archived tickets do not have to load it.
 */
export async function isNotFound(error: unknown): Promise<boolean> {
  const { WorkflowNotFoundError } = await import('@temporalio/client');
  return error instanceof WorkflowNotFoundError;
}
