import { describeWaitReason } from '../src/domain/render/wait-reason.js';
import { getBlameField, getHeadline } from '../src/domain/summary/diagnosis.js';
import { getIncidentFields } from '../src/domain/summary/incident.js';
import { describeCurrentSymptom } from '../src/domain/summary/symptoms.js';
import { getLeadingCause } from '../src/domain/ticket/status.js';
import type { Ticket } from '../src/domain/ticket/ticket.js';
import type { TicketRow } from './contract.js';

export function buildTicketRow(ticket: Ticket): TicketRow {
  const { id, phase, symptom, openedAt, pending, severity, taken, proof, restoredAt, gitWait } = ticket;
  return {
    ticket: id,
    phase,
    symptom,
    headline: getHeadline(ticket),
    openedAt,
    belief: getLeadingCause(ticket),
    waitsFor: describeWaitReason(ticket),
    current: describeCurrentSymptom(ticket),
    pending: pending && { expiresAt: pending.expiresAt },
    severity,
    taken: taken && { by: taken.by },
    ...(proof?.blockedBy && { proof: { blockedBy: proof.blockedBy } }),
    ...(restoredAt && { restoredAt }),
    ...(ticket.isLeftStopped && { isLeftStopped: true }),
    ...(gitWait && { gitWait: { awaits: gitWait.awaits } }),
    ...getIncidentFields(ticket),
    ...getBlameField(ticket),
  };
}
