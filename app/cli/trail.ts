import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import { tellTime } from '../../src/domain/render/tell-time.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TrailEvent } from '../../src/domain/ticket/trail.js';
import type { TicketBook } from '../client/ticket-book.js';
import { EXIT } from './exit-codes.js';
import { printLine } from './paragraph.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';
import { showTicket } from './show.js';
import { createStoryPrinter, jsonLines, printStory, type StoryPrinter } from './story-printer.js';

export interface TrailOptions {
  readonly home: string;
  readonly json?: boolean;
}

/** `medic timeline T`: everything that happened, so far or for good, with all details. */
export const printTrail = (text: string, options: TrailOptions, screen: Screen): Promise<number> =>
  withSession({ home: options.home, screen }, async ({ book }) => {
    const events = await book.trail(await book.resolve(text));
    if (options.json) printJson(screen, 'trail', events);
    else {
      const [first] = events;
      if (first && screen.isTty) printLine(screen, `times count from ${tellTime(first.at)}`, screen.paint.dim);
      printStory(events, screen, { depth: 'whole' });
    }
    return EXIT.ok;
  });

const GOOD_ENDS: ReadonlySet<Phase> = new Set(['resolved', 'self-cleared', 'no-fault']);

/**
 * `medic watch T`: on a terminal the ticket as it stands, then what happens until it is closed; elsewhere its whole story. Ends with 6
 * unless it ended well. Ctrl-C only stops watching.
 */
export const watchTicket = (text: string, options: TrailOptions, screen: Screen): Promise<number> =>
  withSession({ home: options.home, screen }, async ({ book, client }) => {
    const { home, json } = options;
    const id = await book.resolve(text);
    const printer = json ? jsonLines(screen) : createStoryPrinter(screen, { depth: 'brief', answerable: { id, home } });
    const isRead = screen.isTty && !json;
    const { phase, trail } = await book.ticket(id);
    if (isRead) await showTicket(text, { home }, screen);
    // Of an archive nothing more is to come, also where the ticket was open.
    if (client === null || (isRead && isClosed(phase))) {
      for (const event of isRead ? [] : await book.trail(id)) printer.print(event);
      screen.endLine();
      return endCode(phase);
    }
    const onOutage = () => screen.err('nothing answers; watching on until it does (Ctrl-C stops watching)');
    return endCode(await follow(book, id, printer, { onOutage, after: isRead ? trail.nextSeq - 1 : 0 }));
  });

const endCode = (phase: Phase): number => (GOOD_ENDS.has(phase) ? EXIT.ok : EXIT.notRemediated);

const POLL_MS = 250;

export interface FollowOptions {
  /** Events up to this number were told already. */
  readonly after?: number;
  /** Stops at this open phase too; a closed one always ends it. */
  readonly until?: (phase: Phase) => boolean;
  /** Called once for each outage of the server or of the worker. */
  readonly onOutage?: () => void;
}

/**
 * Prints events as they come; returns the phase in which it ended. An outage of the server or of the worker is waited
 * out, and so is a ticket that was only just announced.
 */
export async function follow(
  book: TicketBook,
  id: TicketId,
  printer: StoryPrinter,
  { until = () => false, onOutage = () => {}, after = 0 }: FollowOptions = {},
): Promise<Phase> {
  let seen = after;
  let isOut = false;
  for (;;) {
    const events = await newEvents(book, id, seen);
    if (events === null && !isOut) onOutage();
    isOut = events === null;
    for (const event of events ?? []) {
      seen = event.seq;
      printer.print(event);
      const phase = endOf(event, until);
      if (phase) return phase;
    }
    await new Promise((later) => setTimeout(later, POLL_MS));
  }
}

function endOf(event: TrailEvent, until: (phase: Phase) => boolean): Phase | null {
  if (event.type === 'closed') return event.phase;
  return event.type === 'moved' && !isClosed(event.to) && until(event.to) ? event.to : null;
}

/** `null`: nothing answered. */
async function newEvents(book: TicketBook, id: TicketId, after: number): Promise<readonly TrailEvent[] | null> {
  try {
    return await book.trail(id, after);
  } catch (error) {
    // A damaged archive does not heal by waiting.
    if (error instanceof MedicError && error.code === 'MEDIC_ARCHIVE_UNREADABLE') throw error;
    return null;
  }
}
