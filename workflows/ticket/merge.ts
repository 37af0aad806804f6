import type { TicketId } from '../../src/domain/ids.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import type { StopRequest, TicketRun } from './run.js';

/** Checks that no repair has begun and no person has taken over the ticket, so that merging it loses no work. */
const canMerge = ({ phase, firstActAt, taken }: Ticket): boolean =>
  firstActAt === null && !taken && (phase === 'filed' || phase === 'investigating' || phase === 'escalated');

/** An operator's request to abort, close or take over the ticket takes precedence over a merge. */
export function requestMerge(run: TicketRun, into: TicketId): void {
  if (canMerge(run.ticket))
    run.stopRequest ??= { kind: 'merge', into, by: 'medic', reason: `merged into ${into}, which tracks the cause` };
}

/** The merge is cancelled if a repair was proposed or started, or an operator took over, after the request. */
export function merge(run: TicketRun, { into, reason }: StopRequest): void {
  if (canMerge(run.ticket)) {
    run.updateState({ duplicateOf: into });
    run.transition('duplicated', reason);
  } else run.stopRequest = null;
}
