import { describeWaitReason } from '../../src/domain/render/wait-reason.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import { buildCommonStatus } from '../../src/domain/ticket/status.js';
import type { ArchivedSummary } from '../../src/evidence/archive.js';
import type { TicketStatus } from '../../workflows/contract.js';

/** Builds a ticket's status from its last archived state. */
export function archivedStatus({ ticket, closedAt }: Pick<ArchivedSummary, 'ticket' | 'closedAt'>): TicketStatus {
  return {
    ...buildCommonStatus(ticket),
    waitsFor: isClosed(ticket.phase) ? '-' : `${describeWaitReason(ticket)}, as of ${closedAt}`,
    pending: null,
  };
}
