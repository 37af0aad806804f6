import { getConfidence, leading } from '../src/domain/diagnosis/board.js';
import { causeName } from '../src/domain/diagnosis/cause.js';
import { describeCurrentSymptom } from '../src/domain/render/symptom-lines.js';
import { waitsFor } from '../src/domain/render/waits-for.js';
import type { Ticket } from '../src/domain/ticket/ticket.js';
import type { TicketRow } from './contract.js';

/** What lists show of a ticket. */
export function buildTicketRow(ticket: Ticket): TicketRow {
  const { id, phase, symptom, openedAt, pending } = ticket;
  return {
    ...{ ticket: id, phase, symptom, openedAt, belief: getLeadingCause(ticket), waitsFor: waitsFor(ticket) },
    current: describeCurrentSymptom(ticket),
    pending: pending && { expiresAt: pending.expiresAt },
  };
}

/** `process-dead/tikv-2 (0.95)` or null. */
export function getLeadingCause({ board }: Pick<Ticket, 'board'>): TicketRow['belief'] {
  const first = leading(board);
  return first ? { cause: causeName(first.cause), confidence: getConfidence(first) } : null;
}
