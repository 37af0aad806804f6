import type { Client } from '@temporalio/client';
import { MedicError } from '../../src/domain/errors.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { MAX_RETRY_NOTE_LENGTH, MESSAGES, type Retry } from '../../workflows/contract.js';
import { isNotFound } from './open-run.js';

/**
 * Asks an open ticket to discard its evidence and investigate again.
 *
 * @throws MedicError `MEDIC_TICKET_CLOSED` if the ticket's workflow is not running, or `MEDIC_USAGE` if the note is too
 *   long.
 */
export async function sendRetry(client: Client, ticket: TicketId, { by, text }: Retry): Promise<void> {
  if (text !== undefined && text.length > MAX_RETRY_NOTE_LENGTH)
    throw new MedicError(
      'MEDIC_USAGE',
      `the note has ${text.length} characters, but the limit is ${MAX_RETRY_NOTE_LENGTH}`,
    );
  try {
    await client.workflow.getHandle(ticketWorkflowId(ticket)).signal(MESSAGES.retry, { by, ...(text && { text }) });
  } catch (error) {
    if (await isNotFound(error)) throw new MedicError('MEDIC_TICKET_CLOSED', `${ticket} is closed`);
    throw error;
  }
}
