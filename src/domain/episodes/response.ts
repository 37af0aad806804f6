import { isAboutRisk } from '../dispatch/cause-groups.js';
import { HOUR_MS } from '../dispatch/dispatcher.js';
import { getLatest, type Instant, msBetween } from '../ids.js';
import type { ReturnedChange } from '../lasting/origin.js';
import { describeInterruptedPlan } from '../render/next-commands.js';
import type { Limits } from '../ticket/limits.js';
import { discardDiagnosis, getNewSymptoms, hasNewSymptoms, listOutlasting, renewLimits } from '../ticket/reopening.js';
import type { Ticket } from '../ticket/ticket.js';
import { addMs } from '../ticket/waits.js';
import { getCauseKey, getEpisodes, getErrorsFrom, getStart, hasInvestigated, listEarlierEpisodes } from './episodes.js';
import { filterGaps, getLongestGapMs, QUICK_RETURN_MS } from './gaps.js';
import { isCauseShown, isCauseTestDue } from './known-fault.js';
import type { DatedComparison, EpisodeResponse, Episodes, FaultComparison, Likeness } from './state.js';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * HOUR_MS;

export const MAX_INVESTIGATIONS = {
  /** For one ticket, and for the tickets of one target. */
  perHour: 6,
  /** Each adds to the ticket's state, whose size Temporal limits. */
  perTicket: 30,
  /** After the first, while no evidence shows a different fault. */
  inDoubt: 2,
};

export const TOO_MANY_TICKETS = 'this target had too many tickets in the last hour';

/** The cause behind a standing symptom can change, so a waiting ticket looks again, less often as time passes. */
const LOOK_INTERVAL_MS = { afterChange: 30_000, least: 5 * MINUTE_MS, most: 15 * MINUTE_MS };
/** Such a look counts the errors of this long as current. */
const RECENT_ERRORS_MS = 2 * MINUTE_MS;
const OVERDUE_MS = { least: 10 * MINUTE_MS, afterClosing: 5 * MINUTE_MS };

export const isWaitingForPerson = (ticket: Ticket): boolean =>
  ticket.phase === 'escalated' || ticket.phase === 'awaiting-approval' || isPlanHeld(ticket);

/** A freeze or a maintenance window can keep a plan from starting for as long as an approver can. */
function isPlanHeld({ phase, pending, trail }: Ticket): boolean {
  if (phase !== 'remediating' || pending?.ran) return false;
  const move = trail.events.findLastIndex(({ type }) => type === 'moved');
  const answers = trail.events.slice(move).filter((event) => event.type === 'gate');
  return answers.length > 0 && answers.every(({ granted }) => !granted);
}

/** Returns when a waiting ticket has to read fresh evidence, or `null` if it has no reason to. */
export function getNextLook(ticket: Ticket): Instant | null {
  const { episodes, phase, violations, taken, evidence, openedAt } = ticket;
  if (!episodes || episodes.due || violations.length === 0 || !isWaitingForPerson(ticket)) return null;
  if (episodes.isUnchecked) return openedAt;
  // Medic stays out of the way of someone who is working on the fault, or has to finish a plan by hand.
  if (taken || isAboutRisk(violations)) return null;
  if (phase === 'escalated' && describeInterruptedPlan(ticket)) return null;
  const last = getLatest(openedAt, episodes.comparison?.at, evidence.at(-1)?.at);
  // A symptom that joined without an investigation, or one that cleared while others stay, may mean another cause.
  const change = ticket.trail.events.find(({ type, at }) => at > last && (type === 'sighted' || type === 'cleared'));
  if (change) return addMs(change.at, LOOK_INTERVAL_MS.afterChange);
  const ageMs = msBetween(getLatest(episodes.since, episodes.restartedAt.at(-1)), last);
  return addMs(last, Math.min(LOOK_INTERVAL_MS.most, Math.max(LOOK_INTERVAL_MS.least, Math.round(ageMs / 12))));
}

/** Returns when a ticket without symptoms has to test for their cause, or `null` if it need not. */
export function getNextCauseTest(ticket: Ticket): Instant | null {
  if (!isWaitingForPerson(ticket) && !(ticket.phase === 'investigating' && ticket.incident?.lead)) return null;
  if (isCauseTestDue(ticket)) return ticket.openedAt;
  const last = ticket.episodes?.causeTest;
  return last && isCauseShown(ticket) ? addMs(last.at, LOOK_INTERVAL_MS.least) : null;
}

/** Returns when a waiting ticket's symptoms have outlasted their supposed cause for long enough to get a look. */
export function getOutlastTime(ticket: Ticket, stabilityMs: number): Instant | null {
  const isIdle = isWaitingForPerson(ticket) && !ticket.pending?.ran && !hasNewSymptoms(ticket);
  if (!ticket.episodes || !isIdle || !hasInvestigated(ticket) || listOutlasting(ticket).length === 0) return null;
  return addMs(ticket.cleared.at(-1)?.at ?? ticket.episodes.since, stabilityMs);
}

export const getLookStart = (episodes: Episodes, at: Instant): Instant =>
  getLatest(getErrorsFrom(episodes), episodes.isUnchecked ? null : addMs(at, -RECENT_ERRORS_MS));

/**
 * Returns when an episode has lasted so much longer than the earlier ones that neither their page nor their diagnosis
 * can stand for it. People who were told that the fault was over are not left in that belief for long.
 */
export function getOverdueTime({ since, longestMs, told }: Episodes): Instant {
  return addMs(since, told?.isClosed ? OVERDUE_MS.afterClosing : Math.max(OVERDUE_MS.least, 2 * longestMs));
}

/** Checks whether the symptom has come and gone, and is doing nothing else now. */
export const isFlapping = ({ episodes, violations }: Ticket, at: Instant): boolean =>
  episodes !== undefined && getLongestGapMs(episodes) > 0 && (violations.length === 0 || at < getOverdueTime(episodes));

/** Says why the ticket must not begin another investigation now, whatever the evidence. */
export function findRateLimit(ticket: Ticket, at: Instant): string | undefined {
  const { restartedAt } = getEpisodes(ticket);
  const { perHour, perTicket } = MAX_INVESTIGATIONS;
  const isRecent = (time: Instant) => msBetween(time, at) < HOUR_MS;
  if (ticket.taken) return `${ticket.taken.by} has taken over this ticket`;
  if (restartedAt.length >= perTicket) return `this ticket has reached its limit of ${perTicket} investigations`;
  if (ticket.flapping && ticket.turn === 0 && isRecent(ticket.openedAt)) return TOO_MANY_TICKETS;
  return restartedAt.filter(isRecent).length >= perHour
    ? `this ticket has had ${perHour} investigations in the last hour`
    : undefined;
}

export interface FreshEvidence extends FaultComparison {
  readonly returned?: ReturnedChange;
  readonly isCauseShown?: true;
}

/** Decides what a ticket does about fresh evidence. A plan stays unless that evidence is against its cause. */
export function chooseResponse(ticket: Ticket, evidence: FreshEvidence, at: Instant): EpisodeResponse {
  if (!ticket.pending) return respondToComparison(ticket, evidence, at);
  if (evidence.isCauseShown || ticket.pending.ran) return { kind: 'keep' };
  if (evidence.likeness === 'different') return respondToComparison(ticket, evidence, at);
  return hasLostSymptom(ticket) ? investigateInDoubt(ticket, evidence.likeness, at) : { kind: 'keep' };
}

/** This is the only rule for a fault that comes back. */
function respondToComparison(ticket: Ticket, { likeness, returned }: FreshEvidence, at: Instant): EpisodeResponse {
  const { isUnchecked, skipped, comparison } = getEpisodes(ticket);
  const isWaiting = isWaitingForPerson(ticket);
  const isDifferent = likeness === 'different';
  if (returned && !ticket.pending && !ticket.taken && !(isWaiting && ticket.returned))
    return { kind: 'hand-over', returned };
  if (likeness === 'same' && !isWaiting && hasOutlivedRepair(ticket)) return { kind: 'hand-over' };
  if (!isDifferent && (ticket.taken || isStillInvestigating(ticket))) return { kind: 'keep' };

  const limit = findRateLimit(ticket, at) ?? (isDifferent ? undefined : findDoubtLimit(ticket, likeness, at));
  if (skipped || isDifferent || (likeness === 'unknown' && isUnchecked)) {
    if (!limit) return { kind: 'investigate' };
    const hasSaidSo = skipped && isWaiting && (!isDifferent || comparison?.likeness === 'different');
    return { kind: hasSaidSo ? 'keep' : 'skip', limit };
  }
  // The cause is known, but nobody is being asked to act on it: the ticket had closed, or its plan was withdrawn.
  if (!isWaiting)
    return limit || (likeness === 'same' && findConclusion(ticket)) ? { kind: 'hand-over' } : { kind: 'investigate' };
  const hasNews = !ticket.pending && (likeness === 'similar' || hasLostSymptom(ticket));
  return hasNews ? investigateInDoubt(ticket, likeness, at) : { kind: 'keep' };
}

/** The diagnosis may be incomplete, but nothing contradicts it, so it stays if a limit has been reached. */
function investigateInDoubt(ticket: Ticket, likeness: Likeness, at: Instant): EpisodeResponse {
  const limit = findRateLimit(ticket, at) ?? findDoubtLimit(ticket, likeness, at);
  return limit ? { kind: 'keep', limit } : { kind: 'investigate' };
}

/** Checks whether the last plan seemed to work, and its verification has just ended because the symptom came back. */
export function hasOutlivedRepair({ trail, proposals }: Ticket): boolean {
  const last = trail.events.findLast(({ type }) => type === 'turn' || type === 'moved');
  return last?.type === 'moved' && last.why === 'notBetter' && proposals.at(-1)?.isKept === true;
}

/** Returns the handover with which the latest investigation ended, if it did. */
export function findConclusion({ trail }: Ticket) {
  const last = trail.events.findLast(({ type }) => type === 'turn' || type === 'escalated');
  return last?.type === 'escalated' ? last : undefined;
}

/** An investigation that has not reached its end, or whose plan has just failed, reads the service again by itself. */
function isStillInvestigating({ phase, trail }: Ticket): boolean {
  const last = trail.events.findLast(({ type }) => type === 'turn' || type === 'moved');
  return phase === 'investigating' && !(last?.type === 'moved' && ['dispatched', 'expired'].includes(last.why));
}

/** The diagnosis may have been about a symptom that has cleared since. */
const hasLostSymptom = ({ episodes, cleared, violations, evidence }: Ticket): boolean =>
  !episodes?.isUnchecked &&
  cleared.some(
    ({ violation, at }) =>
      at > (evidence.at(-1)?.at ?? at) &&
      !violation.causedBy &&
      violations.every((one) => !one.isStopped && one.invariant !== violation.invariant),
  );

function findDoubtLimit(ticket: Ticket, likeness: Likeness, at: Instant): string | undefined {
  const episodes = getEpisodes(ticket);
  const { inDoubt, restartedAt, investigation, since } = episodes;
  const last = restartedAt.at(-1);
  if (inDoubt < MAX_INVESTIGATIONS.inDoubt || !last) return undefined;
  if (last < since && at >= getOverdueTime(episodes)) return undefined;
  const wasWorthwhile = !episodes.skipped && investigation.replaced !== getCauseKey(ticket);
  if (likeness === 'similar' && (wasWorthwhile || msBetween(last, at) >= DAY_MS)) return undefined;
  return `Medic has investigated this symptom ${inDoubt + 1} times, and nothing shows a different fault`;
}

/** No page has been about a fault that is new. */
const outdate = ({ told }: Episodes): Episodes['told'] => told && { ...told, isOutdated: true };

/**
 * A different fault has no history of its own, and nobody has been told of one that followed a recovery. Short gaps are
 * kept, because the fault that comes and goes may still be there beside it.
 */
const forgetFault = ({ gaps }: Episodes): Pick<Episodes, 'longestMs' | 'gaps'> => ({
  longestMs: 0,
  gaps: filterGaps(gaps, (gapMs) => gapMs < QUICK_RETURN_MS),
});

export function recordComparison(episodes: Episodes, comparison: DatedComparison): Episodes {
  const checked = { ...episodes, isUnchecked: undefined, comparison };
  // While investigations are skipped, the same old evidence is compared each time, so it is news only once.
  if (comparison.likeness !== 'different' || (episodes.skipped && episodes.comparison?.likeness === 'different'))
    return checked;
  const told = episodes.isUnchecked ? outdate(episodes) : episodes.told;
  return { ...checked, ...forgetFault(episodes), inDoubt: 0, told };
}

/**
 * Sets the diagnosis aside for a new investigation, which sees none of the earlier evidence.
 *
 * @param allowance - The limits that the ticket was opened with.
 */
export function beginInvestigation(ticket: Ticket, at: Instant, allowance: Limits): Partial<Ticket> {
  const episodes = getEpisodes(ticket);
  const { due, comparison, inDoubt, restartedAt, investigation } = episodes;
  const discarded = discardDiagnosis(ticket, at, allowance);
  const next = {
    ...episodes,
    due: undefined,
    skipped: undefined,
    isUnchecked: undefined,
    restartedAt: [...restartedAt, at],
    earlier: listEarlierEpisodes(ticket),
  };
  // A further symptom of one outage makes the earlier evidence incomplete, but not irrelevant.
  if (!due && !episodes.isUnchecked) {
    const errorsFrom = getErrorsFrom({ ...episodes, since: getStart(getNewSymptoms(ticket), at) });
    const same = { ...investigation, errorsFrom: getLatest(errorsFrom, investigation.errorsFrom) };
    return {
      ...discarded,
      returned: undefined,
      episodes: { ...next, comparison: undefined, inDoubt: 0, told: outdate(episodes), investigation: same },
    };
  }
  const isDifferent = !due || comparison?.likeness === 'different';
  return {
    ...discarded,
    ...(isDifferent && { limits: { ...renewLimits(ticket, at, allowance), acts: ticket.spent.acts + allowance.acts } }),
    transcript: null,
    returned: undefined,
    origins: undefined,
    // The whole responses stay in the evidence store.
    evidence: ticket.evidence.map((one) => ({ ...one, head: '', tail: '' })),
    episodes: {
      ...next,
      ...(!due && { comparison: undefined, told: outdate(episodes), ...forgetFault(episodes) }),
      inDoubt: isDifferent ? 0 : inDoubt + 1,
      investigation: {
        errorsFrom: due?.errorsFrom ?? getErrorsFrom(episodes),
        turns: ticket.turn,
        evidence: ticket.evidence.length,
        // A plan that was denied, or did not help, still counts against the same fault.
        proposals: isDifferent ? ticket.proposals.length : investigation.proposals,
        replaced: getCauseKey(ticket),
      },
    },
  };
}

/** Drops the diagnosis without a new investigation. The evidence stays, so that later episodes are compared with it. */
export function skipInvestigation(ticket: Ticket, limit: string, at: Instant, allowance: Limits): Partial<Ticket> {
  const episodes = getEpisodes(ticket);
  const earlier = listEarlierEpisodes(ticket);
  return {
    ...discardDiagnosis(ticket, at, allowance),
    returned: undefined,
    origins: undefined,
    episodes: {
      ...episodes,
      due: undefined,
      isUnchecked: undefined,
      skipped: limit,
      earlier,
      told: episodes.due ? episodes.told : outdate(episodes),
    },
  };
}

export const describeSkip = (limit: string): string => `this episode was not investigated, because ${limit}`;
