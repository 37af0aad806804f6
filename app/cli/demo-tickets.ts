import type { Client } from '@temporalio/client';
import type { DeskState } from '../../src/domain/dispatch/desk.js';
import { parseTicketId, subjectOf, type TicketId, ticketId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import { deskId, QUERIES } from '../../workflows/contract.js';
import type { TicketBook } from '../client/ticket-book.js';
import type { Screen } from './screen.js';
import { createStoryPrinter } from './story-printer.js';
import { follow } from './trail.js';

export interface Followed {
  readonly ticket: TicketId;
  readonly phase: Phase;
}

export interface Following {
  readonly client: Client;
  readonly book: TicketBook;
  readonly screen: Screen;
  /** What times are counted from. */
  readonly start: string;
  /** Nothing of the fault is left. */
  readonly isOver: () => Promise<boolean>;
  readonly home: string;
}

/**
 * Follows the first ticket to its end. One fault may open several, of which one repairs it while the others clear by
 * themselves, and two at once need two: as long as none has repaired all or found its person, the next one is followed, too.
 */
export async function followTickets(
  first: TicketId,
  { client, book, screen, start, home, isOver }: Following,
): Promise<Followed> {
  let followed: Followed = { ticket: first, phase: 'filed' };
  for (let ticket: TicketId | null = first; ticket; ticket = await nextTicket(client, ticket)) {
    const printer = createStoryPrinter(screen, { depth: 'brief', start, answerable: { id: ticket, home } });
    const phase = await follow(book, ticket, printer, { until: (at) => waitsForSomebody(at, screen) });
    const hasActed = (await book.status(ticket)).spent.acts > 0;
    if (ticket === first || hasActed || !isClosed(phase)) followed = { ticket, phase };
    if (!isClosed(phase) || (hasActed && (await isOver()))) break;
  }
  return followed;
}

/** Without a terminal nobody is there to answer, so a demo that waits for a person is over. */
const waitsForSomebody = (phase: Phase, { isTty }: Screen): boolean =>
  phase === 'escalated' || (phase === 'awaiting-approval' && !isTty);

async function nextTicket(client: Client, after: TicketId): Promise<TicketId | null> {
  const { nextNumber } = await client.workflow.getHandle(deskId(subjectOf(after))).query<DeskState>(QUERIES.desk);
  const number = (parseTicketId(after)?.number ?? nextNumber) + 1;
  return number < nextNumber ? ticketId(subjectOf(after), number) : null;
}
