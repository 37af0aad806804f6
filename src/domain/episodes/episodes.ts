import { formatCause } from '../diagnosis/cause.js';
import { getSupportedHypothesis, hasIntermittentCause, hasSeveralCauses } from '../diagnosis/hypotheses.js';
import { SYMPTOM_WINDOW_MS } from '../dispatch/correlation.js';
import { HOUR_MS } from '../dispatch/dispatcher.js';
import { type Instant, msBetween } from '../ids.js';
import { isAlert, type Violation } from '../monitor/violation.js';
import { shortHash } from '../text/short-hash.js';
import { getIncidentStart, listAllViolations, type Ticket } from '../ticket/ticket.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { addMs } from '../ticket/waits.js';
import { maskNumbers } from './signs.js';
import type { EarlierEpisode, Episodes } from './state.js';

/** A fault logs its first errors a little before a check or an alert notices it. */
const DETECTION_MS = 60_000;
/** A symptom is gone for good once it has been absent for this many times its longest gap. */
const GAP_FACTOR = 2;
/** A single return within this time suggests a fault that comes and goes. */
export const QUICK_RETURN_MS = 10 * 60_000;
const MAX_EARLIER = 5;

export const getLatest = (first: Instant, ...others: readonly (Instant | null | undefined)[]): Instant =>
  others.reduce<Instant>((latest, at) => (at && at > latest ? at : latest), first);

/** Returns the time before which an error cannot belong to an episode. */
export const getErrorsFrom = ({ since, previousEnd }: Pick<Episodes, 'since' | 'previousEnd'>): Instant =>
  getLatest(addMs(since, -DETECTION_MS), previousEnd);

export function openEpisodes(since: Instant, previousEnd?: Instant): Episodes {
  return {
    count: 1,
    since,
    previousEnd,
    longestMs: 0,
    longestGapMs: 0,
    investigation: { errorsFrom: getErrorsFrom({ since, previousEnd }), turns: 0, evidence: 0, proposals: 0 },
    restartedAt: [],
    inDoubt: 0,
    earlier: [],
  };
}

/** A ticket from a version without episodes counts as one. */
export const getEpisodes = (ticket: Ticket): Episodes =>
  ticket.episodes ?? openEpisodes(ticket.symptomLog?.reopenedAt ?? getIncidentStart(ticket));

/** An alert's sender may have a fast clock, so the result is never after `now`. */
export const getStart = (symptoms: readonly Pick<Violation, 'since'>[], now: Instant): Instant =>
  [now, ...symptoms.map(({ since }) => since)].sort()[0] ?? now;

/** Counts an episode that Medic noticed at `at`. The one before it ended at `previousEnd`. */
export function countEpisode(
  episodes: Episodes,
  symptoms: readonly Violation[],
  previousEnd: Instant,
  at: Instant,
): Episodes {
  const gapMs = msBetween(previousEnd, at);
  return {
    ...episodes,
    count: episodes.count + 1,
    since: getLatest(getStart(symptoms, at), previousEnd),
    previousEnd,
    longestMs: Math.max(episodes.longestMs, msBetween(episodes.since, previousEnd)),
    // After so long, a return says nothing about the next one.
    longestGapMs: gapMs > HOUR_MS ? 0 : Math.max(episodes.longestGapMs, gapMs),
    hasEnded: undefined,
    isUnchecked: true,
  };
}

/**
 * Starts an episode if the ticket had no symptom, or if one of `added` has been there before. While a node is stopped, its
 * other checks come and go as part of the same outage.
 *
 * @param ticket - The ticket before `added` has joined its violations.
 */
export function noteSymptoms(ticket: Ticket, added: readonly Violation[], at: Instant): Episodes | undefined {
  const { episodes, violations, cleared } = ticket;
  if (!episodes || added.length === 0) return episodes;
  const isPartOfOutage = ({ fingerprint, causedBy, target, since }: Violation) =>
    msBetween(episodes.since, since) <= SYMPTOM_WINDOW_MS ||
    violations.some(
      (one) => [fingerprint, causedBy].includes(one.fingerprint) || (one.isStopped && one.target === target),
    );
  const fresh = added.filter((one) => !isPartOfOutage(one)).map(({ fingerprint }) => fingerprint);
  const ended = cleared.findLast(({ violation }) => violations.length === 0 || fresh.includes(violation.fingerprint));
  return ended ? countEpisode(episodes, added, ended.at, at) : episodes;
}

/** Checks whether the ticket's symptoms are gone, but have come back before after a pause as long as this one. */
export const isBetweenEpisodes = ({ episodes, violations }: Ticket): boolean =>
  episodes !== undefined && violations.length === 0 && episodes.longestGapMs > 0 && !episodes.hasEnded;

/** Returns the time at which the absence of symptoms stops being a mere gap. */
export function getGapEnd(ticket: Ticket): Instant {
  const { since, longestGapMs } = getEpisodes(ticket);
  return addMs(getLatest(since, ticket.cleared.at(-1)?.at), GAP_FACTOR * longestGapMs);
}

/**
 * A symptom that comes and goes on a stopped node starts no episode, but it may have a cause of its own. Returns when its
 * absence stops being a mere gap. A return at the start of the outage, or after the repair, is only the node settling.
 */
function getGapEndWithinEpisode({ cleared, lastActAt }: Ticket, { since }: Episodes): Instant | undefined {
  const ends = cleared.flatMap(({ violation, at }, index) => {
    const earlier = cleared.slice(0, index).filter((one) => one.violation.fingerprint === violation.fingerprint);
    const before = earlier.at(-1);
    if (!before || !lastActAt || violation.since > lastActAt) return [];
    const gapMs = msBetween(before.at, violation.since);
    // A "different fault" may be one that the ticket had all along, beside the one that it repaired.
    const keepsReturning = isAlert(violation) && earlier.length > 1;
    const isGap =
      (keepsReturning || msBetween(since, before.at) > SYMPTOM_WINDOW_MS) && gapMs > 0 && gapMs < QUICK_RETURN_MS;
    return isGap ? addMs(at, GAP_FACTOR * gapMs) : [];
  });
  return ends.sort().at(-1);
}

/**
 * Returns the time until which a repair cannot be told from a healthy gap. The gap is known from earlier episodes, or
 * from the diagnosis.
 *
 * @param unknownGapMs - Applies if the checks already passed when the plan was made, so that their passing proves nothing.
 *   Also applies if an alert may have a second cause, which the plan did not repair.
 */
export function getProofEnd(ticket: Ticket, unknownGapMs: number): Instant | null {
  const { episodes, lastActAt, hypotheses, failingBeforePlan } = ticket;
  if (!episodes) return null;
  const symptoms = listAllViolations(ticket);
  const wasInGap = failingBeforePlan?.length === 0 && !symptoms.some((one) => isAlert(one) || one.unknown);
  const hasSecondCause = symptoms.length > 1 && symptoms.some(isAlert) && hasSeveralCauses(hypotheses);
  const diagnosedMs = getSupportedHypothesis(hypotheses)?.returnsWithinMs ?? 0;
  const measuredMs = GAP_FACTOR * episodes.longestGapMs;
  const isGapUnknown = hasSecondCause || (wasInGap && measuredMs === 0);
  const forMs = Math.max(diagnosedMs, measuredMs, isGapUnknown ? unknownGapMs : 0);
  const afterRepair = forMs > 0 && lastActAt ? addMs(lastActAt, forMs) : null;
  const gapEnd = episodes.longestGapMs > 0 ? getGapEnd(ticket) : getGapEndWithinEpisode(ticket, episodes);
  return gapEnd ? getLatest(gapEnd, afterRepair) : afterRepair;
}

/** Checks whether a ticket's fault has come back before, so that a short healthy spell proves little. */
export function hasComeBack(ticket: Ticket): boolean {
  const { episodes, recurrenceOf, flapping, memory, hypotheses, proposals } = ticket;
  const fingerprints = listAllViolations(ticket).map(({ fingerprint }) => fingerprint);
  return (
    (episodes?.count ?? 1) > 1 ||
    recurrenceOf !== null ||
    flapping ||
    (memory?.recurring ?? []).length > 0 ||
    hasIntermittentCause(hypotheses) ||
    new Set(fingerprints).size < fingerprints.length ||
    proposals.filter(({ end }) => end === 'ran').length > 1
  );
}

/** Identifies a diagnosis by its cause and the words that it quotes, because a model phrases a claim anew each time. */
export function getCauseKey({ hypotheses }: Ticket): string {
  const found = getSupportedHypothesis(hypotheses);
  const quotes = found?.facts?.flatMap(({ quote }) => (quote ? maskNumbers(quote) : [])) ?? [];
  return found ? shortHash([formatCause(found.cause), ...quotes.sort()].join('\n')) : '';
}

export const hasInvestigated = (ticket: Ticket): boolean => ticket.turn > getEpisodes(ticket).investigation.turns;

/** Lists the ticket's investigations so far, as context for the next one. */
export function listEarlierEpisodes(ticket: Ticket): readonly EarlierEpisode[] {
  const { earlier, investigation, skipped } = getEpisodes(ticket);
  if (skipped || !hasInvestigated(ticket)) return earlier;
  const found = getSupportedHypothesis(ticket.hypotheses);
  const latest = {
    ticket: ticket.id,
    since: ticket.evidence[investigation.evidence]?.at ?? ticket.openedAt,
    cause: found && !found.isSymptom ? found.claim : null,
    repair: ticket.proposals.slice(investigation.proposals).findLast(({ end }) => end === 'ran')?.title,
  };
  return [...earlier, latest].slice(-MAX_EARLIER);
}

const REPEATED_EVENTS: readonly string[] = ['sighted', 'cleared', 'episode', 'reminded'];
const MAX_REPEATED_EVENTS = 30;

/** Drops the oldest repeats of a flapping symptom, which would otherwise push the diagnosis out of the timeline. */
export function foldRepeats(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const from = events.findLastIndex(({ type }) => !REPEATED_EVENTS.includes(type)) + 1;
  return [...events.slice(0, from), ...events.slice(from).slice(-MAX_REPEATED_EVENTS)];
}
