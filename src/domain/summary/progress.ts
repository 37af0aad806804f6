import { formatCause } from '../diagnosis/cause.js';
import { type Instant, msBetween } from '../ids.js';
import { formatUtcTime } from '../render/format-time.js';
import { dots } from '../render/format-values.js';
import { formatAge } from '../text/age.js';
import {
  describeUnclearedAlerts,
  isAwaitingAlerts,
  listUnclearedAlerts,
  REPAIRED_NOT_VERIFIED,
} from '../ticket/alerts.js';
import type { Phase } from '../ticket/phases.js';
import { SERVICE_RESTORED } from '../ticket/status.js';
import { getIncidentStart, type Ticket } from '../ticket/ticket.js';
import type { Outcome } from './outcome.js';

/** How far a ticket has got. */
export interface Progress {
  /** Empty if the ticket has left the way from detection to a verified repair, as when it is escalated. */
  readonly stages: readonly { readonly text: string; readonly state: 'done' | 'current' | 'ahead' }[];
  /** The plans that ended without resolving the ticket. */
  readonly tried: readonly string[];
  /** The running or latest verification. */
  readonly verification: string | null;
  /** Since when the service has been healthy again. It is set before the verification ends. */
  readonly restoredAt: Instant | null;
}

export const summariseProgress = (ticket: Ticket, outcome: Outcome | null, now?: Instant): Progress => ({
  stages: listStages(ticket, outcome, now),
  tried: listPastPlans(ticket, outcome),
  verification: outcome?.verification ?? describeVerification(ticket, now),
  restoredAt: ticket.restoredAt ?? null,
});

const CURRENT_STAGE: Partial<Record<Phase, number>> = {
  filed: 1,
  investigating: 1,
  proposing: 1,
  'awaiting-approval': 2,
  remediating: 3,
  verifying: 4,
  resolved: 5,
};

function listStages(ticket: Ticket, outcome: Outcome | null, now?: Instant): Progress['stages'] {
  const { phase, trail, openedAt, agentRun, firstActAt } = ticket;
  const current = CURRENT_STAGE[ticket.gitWait ? 'remediating' : phase];
  const isUnrepaired = outcome ? outcome.approvers === null : phase === 'verifying' && firstActAt === null;
  if (current === undefined || agentRun || isUnrepaired) return [];
  const plan = trail.events.findLast((event) => event.type === 'proposed');
  const isAsked = trail.events.some(({ type, seq }) => type === 'asked' && seq > (plan?.seq ?? 0));
  // A later fault on the same ticket has stages of its own.
  const reopenedAt = ticket.episodes?.restartedAt.at(-1);
  const start = formatUtcTime(reopenedAt ?? getIncidentStart(ticket), now);
  const diagnosisMs = plan ? msBetween(reopenedAt ?? openedAt, plan.at) : -1;
  return [
    ['', `${reopenedAt ? 'Reopened' : 'Detected'} ${start}`],
    ['Diagnosis', diagnosisMs >= 0 ? `Diagnosed in ${formatAge(diagnosisMs)}` : 'Diagnosed'],
    ['Approval', isAsked ? 'Approved' : 'Pre-approved'],
    ['Repair', 'Repair ran'],
    ['Verification', 'Verified'],
  ].map(([ahead = '', done = ''], index) =>
    index < current ? { text: done, state: 'done' } : { text: ahead, state: index === current ? 'current' : 'ahead' },
  );
}

/** The reason for a denial is left out, because it is one of the ticket's notes. */
function listPastPlans({ proposals, gitWait }: Ticket, outcome: Outcome | null): readonly string[] {
  const fix = (outcome?.approvers || gitWait) && proposals.findLast(({ end }) => end === 'ran');
  return proposals
    .filter((plan) => plan.end !== null && plan !== fix)
    .map(
      ({ number, title, cause, end, note }) =>
        `#${number} ${title} (${formatCause(cause)}): ${end === 'expired' ? 'not run' : end}${note && end !== 'denied' ? `, ${note}` : ''}`,
    );
}

const CAUSE_GONE_LABELS = { true: 'yes', false: 'no', unknown: 'unknown' } as const;

function describeVerification(ticket: Ticket, now?: Instant): string | null {
  const { phase, proof, trail, restoredAt } = ticket;
  // An earlier plan's result would look like that of the plan that waits. `tried` has it.
  if (phase === 'awaiting-approval') return null;
  if (ticket.gitWait)
    return `${ticket.gitWait.text}. At ${formatUtcTime(ticket.gitWait.until, now)}, Medic hands the ticket over.`;
  if (isAwaitingAlerts(ticket))
    return `${REPAIRED_NOT_VERIFIED}: ${describeUnclearedAlerts(listUnclearedAlerts(ticket))}`;
  if (phase !== 'verifying') return proof && `${proof.result}; cause gone: ${CAUSE_GONE_LABELS[`${proof.causeGone}`]}`;
  const last = trail.events.findLast((event) => event.type === 'sampled');
  const restored = restoredAt ? `${SERVICE_RESTORED} at ${formatUtcTime(restoredAt, now)}; ` : '';
  return last ? `${dots(last.inRow, last.needed)} ${restored}${last.sample.reason}` : 'begins';
}
