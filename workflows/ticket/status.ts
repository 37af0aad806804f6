import { workflowInfo } from '@temporalio/workflow';
import { formatRecalledKnowledge } from '../../src/domain/diagnosis/memory.js';
import { describeCurrentSymptom } from '../../src/domain/render/symptom-lines.js';
import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import type { TicketStatus } from '../contract.js';
import { getLeadingCause } from '../ticket-row.js';
import type { TicketRun } from './run.js';

/** Builds the status for a row of `medic tickets` and the header of `medic show`. */
export function buildTicketStatus(run: TicketRun): TicketStatus {
  const { ticket } = run;
  return {
    ticket: ticket.id,
    subject: ticket.subject,
    phase: ticket.phase,
    severity: ticket.severity,
    symptom: ticket.symptom,
    current: describeCurrentSymptom(ticket),
    ...(ticket.memory && { known: formatRecalledKnowledge(ticket.memory) }),
    openedAt: ticket.openedAt,
    belief: getLeadingCause(ticket),
    waitsFor: describeWaitReason(ticket),
    pending: ticket.pending && {
      proposal: ticket.pending.proposal,
      ruling: ticket.pending.ruling,
      basis: ticket.pending.basis,
      basisHash: ticket.pending.basisHash,
      expiresAt: ticket.pending.expiresAt,
      // A policy decision made by an older version has no run ID, so it is bound to the current run.
      run: ticket.pending.run ?? workflowInfo().runId,
      need: ticket.pending.need ?? null,
      approvals: ticket.pending.approvals ?? [],
      steps: ticket.pending.steps,
      margin: ticket.pending.margin,
      changes: ticket.pending.changes,
    },
    ahead: run.ahead,
    taken: ticket.taken,
    violations: ticket.violations,
    spent: ticket.spent,
    proof: ticket.proof,
    brief: ticket.brief,
    ...(ticket.errand && { isErrand: true }),
  };
}
