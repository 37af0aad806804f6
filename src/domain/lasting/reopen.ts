import { INITIAL_PROGRESS } from '../diagnosis/progress.js';
import { ALONE } from '../fleet/members.js';
import { findWorst } from '../monitor/violation.js';
import type { Limits } from '../ticket/limits.js';
import { renewLimits } from '../ticket/reopening.js';
import type { NewTicketInput, Ticket } from '../ticket/ticket.js';
import { appendTimelineEvent, type TimelineEventData } from '../ticket/timeline.js';
import { describeReturn, type ReturnedChange } from './origin.js';

/** A ticket is reopened once. If its change returns yet again, that opens a new ticket, which a person gets at once. */
export const canReopen = ({ phase, returned }: Ticket): boolean => phase === 'resolved' && !returned;

/** True from the return of a change until a person asks Medic to try again. */
export const isLeftToPerson = ({ returned, retry, hints }: Ticket): boolean =>
  returned !== undefined && [retry, ...hints].every((request) => !request || request.at < returned.at);

/**
 * Opens a resolved ticket again, with its diagnosis and history. Its steps no longer count as applied, because their
 * rollbacks describe files that have been rewritten since.
 *
 * @param returned - Omitted if only the symptoms are known to be back. They are then diagnosed afresh.
 */
export function reopenResolved(
  ticket: Ticket,
  { at, violations }: NewTicketInput,
  returned: ReturnedChange | undefined,
  allowance: Limits,
): Ticket {
  const because = returned ? describeReturn(returned) : 'checks failed again soon after the repair';
  const events: readonly TimelineEventData[] = [
    { type: 'moved', from: ticket.phase, to: 'filed', why: 'reopened', because },
    { type: 'sighted', violations },
  ];
  const note = returned ? 'the repair did not last' : 'checks failed again soon afterwards';
  const { message = ticket.symptom, severity = ticket.severity } = findWorst(violations) ?? {};
  return {
    ...ticket,
    phase: 'filed',
    ...(returned ? { returned, origins: [returned] } : { hypotheses: [], transcript: null }),
    symptom: message,
    severity,
    violations,
    cleared: [],
    symptomLog: { handled: {}, unhandled: [], reopenCount: (ticket.symptomLog?.reopenCount ?? 0) + 1, reopenedAt: at },
    proposals: ticket.proposals.map((plan) => (plan.end === 'ran' ? { ...plan, note } : plan)),
    progress: INITIAL_PROGRESS,
    limits: { ...renewLimits(ticket, at, allowance), acts: ticket.spent.acts + allowance.acts },
    brokenBefore: [],
    applied: [],
    permits: [],
    firstActAt: null,
    proof: null,
    restoredAt: undefined,
    brief: null,
    taken: undefined,
    manualWork: undefined,
    fixedBy: undefined,
    upstream: undefined,
    incident: ticket.incident && ALONE,
    withheldPage: undefined,
    trail: events.reduce((trail, event) => appendTimelineEvent(trail, at, event).trail, ticket.trail),
  };
}
