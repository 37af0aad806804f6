import { hasIntermittentCause } from '../../src/domain/diagnosis/hypotheses.js';
import { isBetweenEpisodes } from '../../src/domain/episodes/gaps.js';
import { listRemovedNodes } from '../../src/domain/ticket/gone-nodes.js';
import { getManualWork, hasRecoveredAfterRepair, mayBeFixedByHand } from '../../src/domain/ticket/manual-fix.js';
import type { TicketRun } from './run.js';

/* What it means for a ticket that its symptoms are gone. */

export const looksFixedByHand = (run: TicketRun): boolean =>
  run.ticket.violations.length === 0 && mayBeFixedByHand(run.ticket, run.now());

/** True if no symptoms remain, neither Medic nor a person worked on it, and nothing suggests that they will return. */
export const canAutoClose = (run: TicketRun): boolean => {
  const { violations, firstActAt, hypotheses, phase } = run.ticket;
  if (phase === 'escalated' && listRemovedNodes(run.ticket).length > 0) return false;
  return (
    violations.length === 0 &&
    firstActAt === null &&
    !hasIntermittentCause(hypotheses) &&
    !isBetweenEpisodes(run.ticket) &&
    !getManualWork(run.ticket, run.now())
  );
};

export const needsNoRepair = (run: TicketRun): boolean =>
  canAutoClose(run) || looksFixedByHand(run) || (hasRecoveredAfterRepair(run.ticket) && !isBetweenEpisodes(run.ticket));
