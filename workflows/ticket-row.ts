import { formatCause } from '../src/domain/diagnosis/cause.js';
import { getConfidence, getLeadingHypothesis } from '../src/domain/diagnosis/hypotheses.js';
import { describeCurrentSymptom } from '../src/domain/render/symptom-lines.js';
import { describeWaitReason } from '../src/domain/render/wait-reason.js';
import type { Ticket } from '../src/domain/ticket/ticket.js';
import type { TicketRow } from './contract.js';

/** Builds a ticket's row for lists. */
export function buildTicketRow(ticket: Ticket): TicketRow {
  const { id, phase, symptom, openedAt, pending } = ticket;
  return {
    ...{ ticket: id, phase, symptom, openedAt, belief: getLeadingCause(ticket), waitsFor: describeWaitReason(ticket) },
    current: describeCurrentSymptom(ticket),
    pending: pending && { expiresAt: pending.expiresAt },
  };
}

/** Returns the leading hypothesis, such as `process-dead/tikv-2` with confidence 0.95, or `null` if there is none. */
export function getLeadingCause({ board }: Pick<Ticket, 'board'>): TicketRow['belief'] {
  const first = getLeadingHypothesis(board);
  return first ? { cause: formatCause(first.cause), confidence: getConfidence(first) } : null;
}
