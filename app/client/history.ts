import { createRequire } from 'node:module';
import type { Client } from '@temporalio/client';
import type proto from '@temporalio/proto';
import { MedicError } from '../../src/domain/errors.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import type { Archive } from '../../src/evidence/archive.js';

export type History = proto.temporal.api.history.v1.IHistory;

// The SDK exports these two only from a CommonJS file (temporal.md 3).
const { historyToJSON, historyFromJSON } = createRequire(import.meta.url)('@temporalio/common/lib/proto-utils') as {
  historyToJSON(history: History): string;
  historyFromJSON(history: unknown): History;
};

/** The run that this one continues, as a ticket that waits for long goes on in a new one; `null`: it is the first. */
export const continuedRun = ({ events }: History): string | null =>
  events?.[0]?.workflowExecutionStartedEventAttributes?.continuedExecutionRunId || null;

export interface EarlierOptions {
  readonly ticket: TicketId;
  /** JSON text of the run that continues them. */
  readonly history: string;
  readonly archive: Pick<Archive, 'historyOf'>;
  /** Asked for what is not in the archive. Absent or `null`: nobody is. */
  readonly client?: Client | null;
}

/** Histories of the runs that a ticket went on from: as far back as the archive or the server know them, the oldest first. */
export async function earlierHistories({ ticket, history, archive, client }: EarlierOptions): Promise<string[]> {
  const found: string[] = [];
  for (let run = continuedRun(parseHistory(history, ticket)); run; ) {
    const text =
      (await archive.historyOf(ticket, run)) ??
      (client && (await fetchHistoryText(client, ticketWorkflowId(ticket), run).catch(() => null)));
    if (!text) break;
    found.unshift(text);
    run = continuedRun(parseHistory(text, ticket));
  }
  return found;
}

/** The history so far as JSON text that replays; not the same as `JSON.stringify`, which does not. */
export async function fetchHistoryText(client: Client, workflowId: string, runId?: string): Promise<string> {
  return historyToJSON(await client.workflow.getHandle(workflowId, runId).fetchHistory());
}

/** Reads a JSON history of `fetchHistoryText`, of the Temporal CLI or of its UI. Throws `MEDIC_HISTORY_UNREADABLE`. */
export function parseHistory(text: string, source: string): History {
  try {
    const history = historyFromJSON(JSON.parse(text));
    if ((history.events ?? []).length > 0) return history;
  } catch (error) {
    // The parser quotes the file, line breaks and all.
    const why = error instanceof SyntaxError ? 'it is no JSON' : (error as Error).message;
    throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: ${why}`);
  }
  throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: it has no events`);
}
