import { type Instant, msBetween, type TicketId } from '../ids.js';
import { listUnclearedAlerts } from '../ticket/alerts.js';
import { describeManualFix } from '../ticket/manual-fix.js';
import { type ClosedPhase, isClosed } from '../ticket/phases.js';
import { getIncidentStart, type Ticket } from '../ticket/ticket.js';
import { type RecoverySummary, summariseRecovery } from './recovery.js';

export interface Outcome {
  readonly phase: ClosedPhase;
  /** The repair that resolved the ticket, or else why it was closed. */
  readonly text: string;
  /** Who approved Medic's repair. Empty if it was pre-approved, and `null` if no repair resolved the ticket. */
  readonly approvers: readonly string[] | null;
  /** From the first failing sample to the first sign of the recovery that was then verified. */
  readonly recoveredInMs: number | null;
  /** What verification observed. `null` if the ticket closed without it. */
  readonly verification: string | null;
  /** What Medic saw of a recovery that was not its own work. */
  readonly observed?: readonly string[];
}

export function summariseOutcome(ticket: Ticket): Outcome | null {
  const { phase, trail, fixedBy, proposals, proof, duplicateOf } = ticket;
  if (!isClosed(phase)) return null;
  const plan = phase === 'resolved' && !fixedBy ? proposals.findLast(({ end }) => end === 'ran') : undefined;
  const isVerified = proof?.result === 'healthy' && (phase === 'resolved' || phase === 'self-cleared');
  const recoveredAt = findRecoveryTime(ticket);
  const closing = trail.events.findLast((event) => event.type === 'moved');
  const merged = duplicateOf && `merged into ${duplicateOf}, which now tracks these symptoms`;
  const cure = findCure(ticket);
  const recovery = cure ? describeCure(cure) : summariseRecovery(ticket);
  const recoveredAfter = cure || (phase === 'self-cleared' && recovery?.lead) ? recovery?.text : undefined;
  return {
    phase,
    text:
      plan?.title ?? (fixedBy && describeManualFix(fixedBy)) ?? merged ?? recoveredAfter ?? closing?.because ?? phase,
    approvers: plan ? listApprovers(ticket, plan.number) : null,
    recoveredInMs: isVerified && recoveredAt ? msBetween(getIncidentStart(ticket), recoveredAt) : null,
    verification: isVerified ? `the checks pass, ${describeCauseGone(proof.causeGone)}` : null,
    ...(recovery && { observed: [...(recoveredAfter ? [] : [recovery.text]), ...recovery.details] }),
  };
}

/** Verification may begin long after the symptoms cleared, as when it waits for a person to finish. */
function findRecoveryTime({ trail, violations, cleared, lastActAt }: Ticket): Instant | undefined {
  const samples = trail.events.filter((event) => event.type === 'sampled');
  const verifiedFrom = samples.findLast(({ inRow }) => inRow === 1)?.at;
  const last = violations.length === 0 ? cleared.at(-1) : undefined;
  if (!verifiedFrom || !last || last.violation.expired || last.at > verifiedFrom) return verifiedFrom;
  const failedAt = samples.findLast(({ sample }) => sample.healthy === 'no')?.at;
  return [failedAt, lastActAt].some((at) => at && at > last.at) ? verifiedFrom : last.at;
}

/** Another ticket's repair, after which this ticket's symptoms cleared. */
export interface Cure {
  readonly ticket: TicketId;
  readonly repair: string;
}

/** Returns `null` unless the ticket recovered as an effect of one that had run a repair. An expired alert did not recover. */
export function findCure(ticket: Ticket): Cure | null {
  const { phase, incident, violations } = ticket;
  const { ticket: lead, repair } = incident?.lead ?? {};
  const hasRecovered =
    (phase === 'self-cleared' || phase === 'no-fault') && violations.length + listUnclearedAlerts(ticket).length === 0;
  return hasRecovered && lead && repair ? { ticket: lead, repair } : null;
}

export const describeCure = ({ ticket, repair }: Cure): RecoverySummary => ({
  text: `recovered after the repair in ${ticket}: ${repair}`,
  details: [`${ticket} has the cause and the steps`],
  lead: null,
});

const listApprovers = ({ trail }: Ticket, plan: number): string[] => [
  ...new Set(
    trail.events.flatMap((event) =>
      event.type === 'decided' && event.proposal === plan && event.answer === 'approve' ? event.by : [],
    ),
  ),
];

const describeCauseGone = (isGone: boolean | 'unknown'): string =>
  isGone === true ? 'and the cause is gone' : 'but Medic could not check whether the cause is gone';

export const describeApprovers = (approvers: readonly string[]): string =>
  approvers.length > 0 ? `approved by ${approvers.join(' and ')}` : 'pre-approved by the policy';
