import { createRequire } from 'node:module';
import type { Client } from '@temporalio/client';
import type proto from '@temporalio/proto';
import { MedicError } from '../../src/domain/errors.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import type { Archive } from '../../src/evidence/archive.js';
import { decryptInPlace } from './encrypt-payloads.js';
import { openKeyring } from './payload-keys.js';

export type History = proto.temporal.api.history.v1.IHistory;

// The SDK exports these two functions only from a CommonJS file.
const { historyToJSON, historyFromJSON } = createRequire(import.meta.url)('@temporalio/common/lib/proto-utils') as {
  historyToJSON(history: History): string;
  historyFromJSON(history: unknown): History;
};

/** A ticket that waits for a long time starts a new run with Temporal's Continue-As-New. */
export const getPreviousRunId = ({ events }: History): string | null =>
  events?.[0]?.workflowExecutionStartedEventAttributes?.continuedExecutionRunId || null;

export interface EarlierHistoriesOptions {
  readonly ticket: TicketId;
  /** JSON history of the run whose predecessors are wanted. */
  readonly history: string;
  readonly archive: Pick<Archive, 'getRunHistory'>;
  /** Client for fetching histories that are not archived. If omitted or `null`, only the archive is used. */
  readonly client?: Client | null;
}

/** Returns the histories oldest first, as far back as the archive or the server has them. */
export async function loadEarlierHistories({
  ticket,
  history,
  archive,
  client,
}: EarlierHistoriesOptions): Promise<string[]> {
  const found: string[] = [];
  for (let run = getPreviousRunId(parseHistory(history, ticket)); run; ) {
    const text =
      (await archive.getRunHistory(ticket, run)) ??
      (client && (await fetchHistoryText(client, ticketWorkflowId(ticket), run).catch(() => null)));
    if (!text) break;
    found.unshift(text);
    run = getPreviousRunId(parseHistory(text, ticket));
  }
  return found;
}

/** Decrypts the history, so that archives and exports stay readable after an encryption key is retired. */
export async function fetchHistory(client: Client, workflowId: string, runId?: string): Promise<History> {
  return decrypt(await client.workflow.getHandle(workflowId, runId).fetchHistory());
}

function decrypt(history: History): History {
  decryptInPlace(history, openKeyring(process.env));
  return history;
}

/** Fetches the history so far as replayable JSON text. The output of `JSON.stringify` cannot be replayed. */
export async function fetchHistoryText(client: Client, workflowId: string, runId?: string): Promise<string> {
  return historyToJSON(await fetchHistory(client, workflowId, runId));
}

/** Accepts JSON from `fetchHistoryText`, the Temporal CLI or the UI. Throws if a needed key is unavailable. */
export const parseHistory = (text: string, source: string): History => decrypt(parseHistoryJson(text, source));

function parseHistoryJson(text: string, source: string): History {
  try {
    const history = historyFromJSON(JSON.parse(text));
    if ((history.events ?? []).length > 0) return history;
  } catch (error) {
    // Avoid the JSON parser's own message, because it quotes the file, including its line breaks.
    const why = error instanceof SyntaxError ? 'the history is not valid JSON' : (error as Error).message;
    throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: ${why}`);
  }
  throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: the history has no events`);
}
