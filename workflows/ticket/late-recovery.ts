import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { msBetween } from '../../src/domain/ids.js';
import { listUnclearedAlerts } from '../../src/domain/ticket/alerts.js';
import { getManualWork, MAX_RECOVERY_DELAY_MS } from '../../src/domain/ticket/manual-fix.js';
import type { TicketRun } from './run.js';

export function isSoonAfterVerification(run: TicketRun): boolean {
  const { proof } = run.ticket;
  return proof !== null && msBetween(proof.at, run.now()) <= MAX_RECOVERY_DELAY_MS;
}

/**
 * Checks whether the last repair should be verified again. Returns true if the repair removed the cause but the service
 * had not recovered by the verification deadline, for example because a restarted store was still catching up, or if
 * only an alert or a different failure stood in the way. Each repair is verified again at most once, and never after a
 * person has worked on the fault.
 */
export function canVerifyAgain(run: TicketRun): boolean {
  if (getManualWork(run.ticket, run.now())) return false;
  const { proof, proposals, agentRun, reverifiedProposal } = run.ticket;
  const repair = proposals.findLast(({ end }) => end === 'ran' || end === 'undone');
  if (agentRun || repair?.end !== 'ran' || repair.number === reverifiedProposal || !isSoonAfterVerification(run))
    return false;
  // The repair's probe says nothing about a cause that has been found since, which may only have paused.
  const { cause } = proposals.at(-1) ?? repair;
  if (formatCause(cause) !== formatCause(repair.cause)) return false;
  if (proof?.blockedBy) return !listUnclearedAlerts(run.ticket).some(({ expired }) => expired);
  if (run.ticket.episodes && isUnchangedSinceRollback(run)) return false;
  // The probe may only have lagged for longer than verification waited.
  if (repair.isProbeUnchanged) return true;
  return proof?.result === 'unhealthy' && proof.causeGone === true;
}

/** A repair that harmed another service leaves no symptom on this ticket, so their absence is no recovery. */
function isUnchangedSinceRollback({ ticket }: TicketRun): boolean {
  const last = ticket.trail.events.findLast(({ type }) => type === 'moved' || type === 'cleared');
  if (ticket.violations.length > 0) return false;
  return last?.type === 'moved' && last.from === 'undoing' && last.to === 'escalated';
}

export function verifyAgain(run: TicketRun): void {
  const repair = run.ticket.proposals.findLast(({ end }) => end === 'ran');
  run.updateState({ reverifiedProposal: repair?.number, brief: null });
  run.transition('recovered', 'the failing checks recovered after the verification deadline');
}
