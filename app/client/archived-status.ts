import { getConfidence, leading } from '../../src/domain/diagnosis/board.js';
import { causeName } from '../../src/domain/diagnosis/cause.js';
import { memoryLines } from '../../src/domain/diagnosis/memory.js';
import { waitsFor } from '../../src/domain/render/waits-for.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { ArchivedSummary } from '../../src/evidence/archive.js';
import type { TicketStatus } from '../../workflows/contract.js';

/** Builds a ticket's status from its last archived state. */
export function archivedStatus({ ticket, closedAt }: Pick<ArchivedSummary, 'ticket' | 'closedAt'>): TicketStatus {
  const belief = leading(ticket.board);
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    phase: ticket.phase,
    severity: ticket.severity,
    symptom: ticket.symptom,
    ...(ticket.memory && { known: memoryLines(ticket.memory) }),
    openedAt: ticket.openedAt,
    belief: belief && { cause: causeName(belief.cause), confidence: getConfidence(belief) },
    waitsFor: isClosed(ticket.phase) ? '-' : `${waitsFor(ticket)}, as of ${closedAt}`,
    pending: null,
    taken: ticket.taken,
    violations: ticket.violations,
    spent: ticket.spent,
    proof: ticket.proof,
    brief: ticket.brief,
    ...(ticket.errand && { isErrand: true }),
  };
}
