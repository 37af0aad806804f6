import type { Instant, TicketId } from '../ids.js';
import type { Severity } from '../monitor/violation.js';

/** The moments of a ticket that people are told of. */
export type NoticeKind = 'filed' | 'needs-you' | 'reminder' | 'escalated' | 'taken' | 'closed';

export const NOTIFICATION_KINDS = [
  'filed',
  'needs-you',
  'reminder',
  'escalated',
  'taken',
  'closed',
  'budget',
  'trouble',
] as const satisfies readonly (NoticeKind | 'budget' | 'trouble')[];

export type NotificationKind = (typeof NOTIFICATION_KINDS)[number];

/** What is sent to people, in one form for every kind of receiver. */
export interface Notification {
  /** The same over every retry, so that a receiver that drops repeats sees it once. */
  readonly event: string;
  readonly kind: NotificationKind;
  readonly at: Instant;
  /** `null`: the budget, or a trouble of Medic itself, which belong to no ticket. */
  readonly ticket: TicketId | null;
  /** Of a trouble: its name, which is the same for as long as it lasts. */
  readonly about?: string;
  /** What was told before under the same name is over. */
  readonly over?: true;
  readonly severity: Severity;
  /** One line. */
  readonly title: string;
  /** All that is known, as Markdown; a brief may have a page. */
  readonly text: string;
  /** A verb to type. */
  readonly next: string;
}

const WORDS: Readonly<Record<NotificationKind, string>> = {
  filed: 'filed',
  'needs-you': 'needs you',
  reminder: 'still waits',
  escalated: 'escalated',
  taken: 'is taken',
  closed: 'closed',
  budget: 'budget',
  trouble: 'Medic itself',
};

const TITLE_CHARACTERS = 200;

/** `tikv/1 needs you: #2 start-store tikv-2` */
export function titleOf({ kind, ticket, text }: Pick<Notification, 'kind' | 'ticket' | 'text'>): string {
  const who = ticket === null ? WORDS[kind] : `${ticket} ${WORDS[kind]}`;
  const first = firstLine(text).replace(/^#+ /, '').trim();
  // What was handed over names its ticket.
  const title = ticket !== null && first.startsWith(`${ticket} `) ? first : `${who}: ${first}`;
  return title.length <= TITLE_CHARACTERS ? title : `${title.slice(0, TITLE_CHARACTERS - 1)}…`;
}

const firstLine = (text: string): string => text.split('\n').find((line) => line.trim() !== '') ?? '';

/** What the title does not say yet; empty where it says all. */
export function beyondTitle({ title, text }: Pick<Notification, 'title' | 'text'>): string {
  const first = firstLine(text);
  return title.endsWith(first.replace(/^#+ /, '').trim())
    ? text.slice(text.indexOf(first) + first.length).trim()
    : text;
}

/** The verb to type: the decision card where an answer is awaited. */
export function nextOf({ kind, ticket }: Pick<Notification, 'kind' | 'ticket'>): string {
  if (kind === 'trouble') return './medic doctor';
  if (ticket === null) return './medic budget';
  return `./medic ${kind === 'needs-you' ? 'decide' : 'show'} ${ticket}`;
}
