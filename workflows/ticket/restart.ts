import { selectDiscarded } from '../../src/domain/ticket/responses.js';
import type { Restart } from '../../src/domain/ticket/timeline.js';
import type { RestartQuestion } from '../activity-contract.js';
import type { TicketRun } from './run.js';

/*
 * A reset can return to any workflow task, and workflow code cannot tell that it happened. The activities that precede
 * a diagnosis and an approval request therefore report it, and so does a waiting ticket's next look.
 */

export function askAboutRestart({ ticket }: Pick<TicketRun, 'ticket'>): RestartQuestion {
  const last = ticket.trail.events.findLast((event) => event.type === 'carried');
  return last && !last.isIncomplete ? { knownRestart: last.run } : {};
}

export function recordRestart(run: TicketRun, restart: Restart | undefined): void {
  if (!restart) return;
  const responses = selectDiscarded(restart.responses, run.ticket.trail.events);
  run.recordEvent({ type: 'carried', ...restart, responses });
}
