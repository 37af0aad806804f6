import { join, resolve } from 'node:path';
import type { Section } from '../../src/domain/render/card.js';
import { buildOverview } from '../../src/domain/render/overview.js';
import { formatAge } from '../../src/domain/text/age.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { allSettled } from '../client/all-settled.js';
import { formatTicketCommands } from './command-hints.js';
import { EXIT } from './exit-codes.js';
import { fitToScreen } from './fit-to-screen.js';
import { printJson, type Screen } from './screen.js';
import { withSession } from './session.js';
import { describeWaitingFor } from './tickets.js';

export interface ShowOptions {
  readonly home: string;
  readonly json?: boolean;
}

/** Implements `medic show T`. Shows the key facts about one ticket on a single screen. */
export const showTicket = (text: string, options: ShowOptions, screen: Screen): Promise<number> =>
  withSession({ home: options.home, screen }, async ({ book }) => {
    const id = await book.resolve(text);
    const [status, ticket] = await allSettled([book.status(id), book.ticket(id)]);
    if (options.json) printJson(screen, 'ticket', { ...status, board: ticket.board });
    else printTicket({ status, ticket, home: options.home, now: Date.now() }, screen);
    return EXIT.ok;
  });

export interface TicketView {
  readonly status: Pick<TicketStatus, 'waitsFor' | 'pending'>;
  readonly ticket: Ticket;
  readonly home: string;
  /** Current time, in epoch ms. */
  readonly now: number;
}

/** Prints the output of `medic show`, truncated to fit a terminal but complete in a pipe. */
export function printTicket(view: TicketView, screen: Screen): void {
  const { ticket, now } = view;
  const sections = [...buildOverview(ticket, new Date(now).toISOString()), ...buildFooterSections(view)];
  const [head = '', ...lines] = fitToScreen({ head: headline(view), sections }, screen);
  screen.out(screen.paint.bold(head));
  for (const line of lines) screen.out(line);
}

function headline({ status, ticket, now }: TicketView): string {
  const { id, phase, severity, openedAt } = ticket;
  const waits = isClosed(phase) ? '' : ` · waiting for ${describeWaitingFor(status, now)}`;
  return `${id}  ${phase} · severity ${severity} · opened ${formatAge(now - Date.parse(openedAt))} ago${waits}`;
}

function buildFooterSections({ ticket, home }: TicketView): readonly Section[] {
  const { id, phase } = ticket;
  return [
    ...(isClosed(phase) ? [['report', [join(resolve(home), 'tickets', `${id.replace('/', '-')}.md`)]] as const] : []),
    ['you can', formatTicketCommands(ticket, home)],
  ];
}
