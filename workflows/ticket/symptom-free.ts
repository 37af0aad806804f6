import { isBetweenEpisodes } from '../../src/domain/episodes/gaps.js';
import { mayCauseStand } from '../../src/domain/episodes/known-fault.js';
import { listRemovedNodes } from '../../src/domain/ticket/gone-nodes.js';
import { getManualWork, mayBeFixedByHand } from '../../src/domain/ticket/manual-fix.js';
import type { TicketRun } from './run.js';

/* What it means for a ticket that its symptoms are gone. */

export const looksFixedByHand = (run: TicketRun): boolean =>
  run.ticket.violations.length === 0 && mayBeFixedByHand(run.ticket, run.now());

/** True if the cause still shows, or has yet to be tested. */
export const mayReturn = ({ ticket }: TicketRun): boolean => mayCauseStand(ticket);

/** True if no symptoms remain, neither Medic nor a person worked on it, and nothing suggests that they will return. */
export const canAutoClose = (run: TicketRun): boolean => {
  const { violations, firstActAt, phase } = run.ticket;
  if (phase === 'escalated' && listRemovedNodes(run.ticket).length > 0) return false;
  return (
    violations.length === 0 &&
    firstActAt === null &&
    !mayReturn(run) &&
    !isBetweenEpisodes(run.ticket) &&
    !getManualWork(run.ticket, run.now())
  );
};
