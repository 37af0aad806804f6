import { INITIAL_PROGRESS } from '../diagnosis/progress.js';
import { ALONE } from '../fleet/members.js';
import { type Instant, msBetween } from '../ids.js';
import { describeReturn, type ReturnedChange } from '../lasting/origin.js';
import { findWorst, isMoreSevere, type Violation } from '../monitor/violation.js';
import type { Limits } from '../ticket/limits.js';
import { renewLimits } from '../ticket/reopening.js';
import type { NewTicketInput, Ticket } from '../ticket/ticket.js';
import { listAllViolations } from '../ticket/ticket.js';
import { appendTimelineEvent, type TimelineEventData } from '../ticket/timeline.js';
import { listLastPlanSteps } from '../ticket/undo.js';
import { countEpisode, getEpisodes, getStart, listEarlierEpisodes, openEpisodes } from './episodes.js';
import { addGap, getLongestGapMs, QUICK_RETURN_MS } from './gaps.js';
import { MAX_INVESTIGATIONS } from './response.js';
import type { Episodes, FaultComparison } from './state.js';

/** Returns when a closed ticket's symptoms were last seen. A repair can be verified before the monitor clears them. */
export const getLastEnd = ({ violations, cleared, restoredAt, proof, trail, openedAt }: Ticket): Instant =>
  (violations.length === 0 ? cleared.at(-1)?.at : undefined) ??
  restoredAt ??
  proof?.at ??
  trail.events.at(-1)?.at ??
  openedAt;

interface Return {
  readonly symptoms: readonly Violation[];
  readonly comparison: FaultComparison;
  /** True if a change that the ticket reverted is back. */
  readonly isUndone: boolean;
  readonly at: Instant;
}

/**
 * Decides whether a symptom that returns after its ticket has closed reopens that ticket. A different fault gets a new
 * one. So does a fault that strikes again after a repair had worked, such as a second crash, because it needs its own.
 *
 * @returns The episodes of the ticket that takes the symptom.
 */
export function followTicket(
  ticket: Ticket,
  { symptoms, comparison, isUndone, at }: Return,
): { readonly episodes: Episodes; readonly reopens: boolean } {
  const [before, end] = [getEpisodes(ticket), getLastEnd(ticket)];
  const fresh = {
    ...openEpisodes(getStart(symptoms, at), end),
    earlier: listEarlierEpisodes(ticket),
    comparison: { ...comparison, at },
  };
  if (comparison.likeness === 'different') return { episodes: fresh, reopens: false };

  const gapMs = msBetween(end, at);
  const longestMs = Math.max(gapMs, getLongestGapMs(before));
  const gaps = symptoms.reduce((known, one) => addGap(known, one, longestMs), before.gaps);
  const counted = countEpisode({ ...before, gaps }, symptoms, end, at);
  const isResolved = ticket.phase === 'resolved';
  const isKnown = ({ fingerprint, severity }: Violation) =>
    !isMoreSevere(severity, ticket.severity) &&
    listAllViolations(ticket).some((one) => one.fingerprint === fingerprint);
  const hasRelapsed = ticket.proof?.isEarly === true && symptoms.some(({ since }) => since <= end);
  const hasCleared = ticket.phase === 'self-cleared' || ticket.phase === 'no-fault';
  const reopens = isResolved ? isUndone || hasRelapsed : hasCleared && (isUndone || symptoms.every(isKnown));
  if (reopens && before.restartedAt.length < MAX_INVESTIGATIONS.perTicket) {
    const told = before.told && !isResolved ? ({ ...before.told, isClosed: true } as const) : undefined;
    // A gap that a repair caused says nothing about the fault's own rhythm.
    const ownGaps = isResolved ? undefined : counted.gaps;
    const undone = isUndone && { isUnchecked: undefined, comparison: fresh.comparison, gaps: ownGaps };
    return { episodes: { ...counted, due: undefined, told, ...undone }, reopens };
  }
  // One late return may be bad luck. A quick or second one shows that the fault comes and goes.
  const comesAndGoes = comparison.likeness !== 'unknown' && (before.count > 1 || longestMs < QUICK_RETURN_MS);
  return { episodes: { ...fresh, count: counted.count, gaps: comesAndGoes ? gaps : undefined }, reopens: false };
}

/** True from the return of a change until a person asks Medic to try again. */
export const isLeftToPerson = ({ returned, retry, hints }: Ticket): boolean =>
  returned !== undefined && [retry, ...hints].every((request) => !request || request.at < returned.at);

/** Lists the steps that Medic does not propose again while their ticket is left to a person. */
export const listUndoneSteps = (ticket: Ticket): Ticket['applied'] =>
  ticket.phase === 'escalated' && isLeftToPerson(ticket) ? (ticket.undone ?? []) : [];

/**
 * Opens a closed ticket again, with its diagnosis and history. Its steps no longer count as applied, because their
 * rollbacks describe files that have been rewritten since.
 *
 * @param returned - Omitted if only the symptoms are known to be back. The ticket then checks whether its diagnosis still holds.
 */
export function reopenClosed(
  ticket: Ticket,
  { at, violations, episodes, elsewhere }: NewTicketInput,
  returned: ReturnedChange | undefined,
  allowance: Limits,
): Ticket {
  const isResolved = ticket.phase === 'resolved';
  const relapse = isResolved ? 'checks failed again soon after the repair' : 'the symptom is back';
  const because = returned ? describeReturn(returned) : relapse;
  const events: readonly TimelineEventData[] = [
    { type: 'moved', from: ticket.phase, to: 'filed', why: 'reopened', because },
    { type: 'sighted', violations },
  ];
  const note = returned ? 'the repair did not last' : 'checks failed again soon afterwards';
  const { message = ticket.symptom, severity = ticket.severity } = findWorst(violations) ?? {};
  return {
    ...ticket,
    phase: 'filed',
    episodes,
    flapping: false,
    returned,
    ...(returned && { origins: [returned], undone: listLastPlanSteps(ticket) }),
    // Only a dispatcher of an earlier version reopens a ticket without episodes.
    ...(!returned && !episodes && { hypotheses: [], transcript: null }),
    symptom: message,
    severity,
    violations,
    cleared: [],
    symptomLog: {
      handled: ticket.symptomLog?.handled ?? {},
      unhandled: [],
      reopenCount: (ticket.symptomLog?.reopenCount ?? 0) + 1,
      reopenedAt: at,
    },
    proposals: ticket.proposals.map((plan) => (isResolved && plan.end === 'ran' ? { ...plan, note } : plan)),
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
    recovery: undefined,
    failingBeforePlan: undefined,
    upstream: undefined,
    incident: ticket.incident && ALONE,
    explainedBy: undefined,
    elsewhere,
    withheldPage: undefined,
    paged: ticket.paged && !isResolved ? { ...ticket.paged, isClosed: true } : undefined,
    trail: events.reduce((trail, event) => appendTimelineEvent(trail, at, event).trail, ticket.trail),
  };
}
