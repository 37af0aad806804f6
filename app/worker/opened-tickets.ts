import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Instant, TicketId } from '../../src/domain/ids.js';
import { sortBySeverity } from '../../src/domain/monitor/violation.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';

/** One line of the file through which the worker tells its parent process about new tickets. */
export interface OpenedTicket {
  readonly at: Instant;
  readonly ticket: TicketId;
  /** The worst symptom and its severity. Omitted for an agent run that has no symptom. */
  readonly symptom?: string;
  readonly severity?: string;
}

export const getOpenedTicketsFile = (stateDir: string): string => join(stateDir, 'logs', 'opened-tickets.jsonl');

/** If the write fails, such as on a full disk, the line is lost but nothing else is affected. */
export async function recordOpenedTicket(stateDir: string, event: TimelineEvent): Promise<void> {
  if (event.type !== 'filed') return;
  const [worst] = sortBySeverity(event.violations);
  const line: OpenedTicket = { at: event.at, ticket: event.ticket, symptom: worst?.message, severity: worst?.severity };
  await appendFile(getOpenedTicketsFile(stateDir), `${JSON.stringify(line)}\n`, { mode: 0o600 }).catch(() => undefined);
}
