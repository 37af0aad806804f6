import { describeManualFix } from '../../src/domain/ticket/manual-fix.js';
import { getTicketTarget, listAllViolations } from '../../src/domain/ticket/ticket.js';
import { formatManualRollback } from '../../src/domain/ticket/undo.js';
import { bookkeepingActivities } from '../activity-options.js';
import { getDispatcherId, MESSAGES, type TicketClosed, type TicketResult } from '../contract.js';
import { signalWorkflow } from '../signal-workflow.js';
import { archiveTicket } from './archive.js';
import { draftTicketPostMortem } from './recall.js';
import type { TicketRun } from './run.js';

/**
 * Closes the ticket by notifying the dispatcher (the workflow that opens tickets), archiving the report and sending the
 * closing notification.
 */
export async function finish(run: TicketRun): Promise<TicketResult> {
  const { ticket } = run;
  const stopRequest = run.stopRequest;
  run.recordEvent({
    type: 'closed',
    phase: ticket.phase,
    by: stopRequest?.by ?? ticket.fixedBy?.by ?? 'medic',
    note: buildClosingNote(run),
  });
  run.publishStatus(`closed: ${ticket.phase}`);
  const closed: TicketClosed = {
    ticket: ticket.id,
    phase: ticket.phase,
    at: run.now(),
    fingerprints: listAllViolations(ticket).map((v) => v.fingerprint),
    target: getTicketTarget(ticket),
    ...(ticket.duplicateOf && { duplicateOf: ticket.duplicateOf }),
  };
  // Only incidents need these steps. Skip them if the ticket tracks an agent's task, such as verifying a deploy.
  if (!ticket.errand) {
    await signalWorkflow(getDispatcherId(ticket.subject), MESSAGES.closed, closed);
    await draftTicketPostMortem(run);
  }
  const report = await archiveTicket(run);
  run.recordEvent({ type: 'archived', report });
  const outcome = ticket.fixedBy ? `${ticket.phase}, ${describeManualFix(ticket.fixedBy)}` : ticket.phase;
  if (!ticket.errand?.askedBy)
    await bookkeepingActivities.notify.executeWithOptions({ summary: `closed: ${ticket.phase}` }, [
      { ticket: ticket.id, kind: 'closed', text: outcome, severity: ticket.severity },
    ]);
  return { ticket: ticket.id, phase: ticket.phase, proof: run.ticket.proof, report };
}

/** Builds the closing note. After an abort, it lists the steps that are still in effect. */
function buildClosingNote({ stopRequest, ticket }: TicketRun): string {
  const rest = ticket.phase === 'aborted' ? formatManualRollback(ticket.applied) : '';
  return [stopRequest?.reason ?? '', rest && `some steps are still in effect; to roll back: ${rest}`]
    .filter((part) => part !== '')
    .join('; ');
}
