import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { getConfidence, getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { formatRecalledKnowledge } from '../../src/domain/diagnosis/memory.js';
import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import type { ArchivedSummary } from '../../src/evidence/archive.js';
import type { TicketStatus } from '../../workflows/contract.js';

/** Builds a ticket's status from its last archived state. */
export function archivedStatus({ ticket, closedAt }: Pick<ArchivedSummary, 'ticket' | 'closedAt'>): TicketStatus {
  const belief = getLeadingHypothesis(ticket.board);
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    phase: ticket.phase,
    severity: ticket.severity,
    symptom: ticket.symptom,
    ...(ticket.memory && { known: formatRecalledKnowledge(ticket.memory) }),
    openedAt: ticket.openedAt,
    belief: belief && { cause: formatCause(belief.cause), confidence: getConfidence(belief) },
    waitsFor: isClosed(ticket.phase) ? '-' : `${describeWaitReason(ticket)}, as of ${closedAt}`,
    pending: null,
    taken: ticket.taken,
    violations: ticket.violations,
    spent: ticket.spent,
    proof: ticket.proof,
    brief: ticket.brief,
    ...(ticket.errand && { isErrand: true }),
  };
}
