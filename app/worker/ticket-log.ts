import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Instant, TicketId } from '../../src/domain/ids.js';
import { findWorst } from '../../src/domain/monitor/violation.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';

/** One line of the file through which the worker tells its parent process what happens to tickets. */
export interface TicketLogEntry {
  readonly at: Instant;
  readonly seq: number;
  readonly ticket: TicketId;
  /** Scripts look for `opened` as the first word. */
  readonly text: string;
  /** The command to suggest, without the ticket's ID. */
  readonly next?: string;
}

const MAX_DETAIL_CHARACTERS = 200;

export const getTicketLogFile = (stateDir: string): string => join(stateDir, 'logs', 'ticket-log.jsonl');

/** Writes synchronously, to keep a ticket's lines in order. Most events are not logged. */
export function logTicketEvent(stateDir: string, ticket: TicketId, event: TimelineEvent): void {
  const news = describeEvent(event);
  if (!news) return;
  const entry: TicketLogEntry = { at: event.at, seq: event.seq, ticket, ...news };
  try {
    appendFileSync(getTicketLogFile(stateDir), `${JSON.stringify(entry)}\n`, { mode: 0o600 });
  } catch {
    // On a full disk, the line is lost but nothing else is affected.
  }
}

function describeEvent(event: TimelineEvent): Pick<TicketLogEntry, 'text' | 'next'> | null {
  const say = (what: string, detail: string) => `${what}: ${toOneLine(detail, MAX_DETAIL_CHARACTERS)}`;
  if (event.type === 'filed') {
    // An agent run may have no symptom.
    const worst = findWorst(event.violations);
    return { text: worst ? say(`opened (${worst.severity})`, worst.message) : 'opened', next: 'ticket watch' };
  }
  if (event.type === 'asked') return { text: say('needs approval', `plan ${event.question}`), next: 'show' };
  if (event.type !== 'moved') return null;
  if (event.why === 'reopened' || event.why === 'taken') return { text: say(event.why, event.because) };
  if (event.to === 'escalated') return { text: say(event.to, event.because), next: 'show' };
  return isClosed(event.to) ? { text: say(event.to, event.because) } : null;
}
