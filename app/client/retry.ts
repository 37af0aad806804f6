import type { Client } from '@temporalio/client';
import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import { getRetryRefusal } from '../../src/domain/ticket/retry.js';
import { MESSAGES, QUERIES, type Retry, type TicketStatus } from '../../workflows/contract.js';
import { callInTime, getTicketHandle, isNotFound } from './open-run.js';

/**
 * Signals an open ticket to discard its evidence and investigate again. The ticket's status is checked first, because a
 * Temporal signal has no reply that could report a refusal.
 *
 * @throws MedicError `MEDIC_TICKET_CLOSED`, `MEDIC_RETRY_REFUSED`, or `MEDIC_USAGE` if the note is too long.
 */
export async function sendRetry(client: Client, ticket: TicketId, { by, text }: Retry): Promise<void> {
  const handle = getTicketHandle(client, ticket);
  try {
    const status = await callInTime(client, () => handle.query<TicketStatus>(QUERIES.status));
    const refusal = getRetryRefusal(status, { by, text });
    if (refusal) throw new MedicError(refusal.code, refusal.message);
    await handle.signal(MESSAGES.retry, { by, ...(text && { text }) });
  } catch (error) {
    if (await isNotFound(error)) throw new MedicError('MEDIC_TICKET_CLOSED', `${ticket} is closed`);
    throw error;
  }
}
