import { formatCause } from '../diagnosis/cause.js';
import { getSupportedHypothesis, hasIntermittentCause } from '../diagnosis/hypotheses.js';
import { SYMPTOM_WINDOW_MS } from '../dispatch/correlation.js';
import { getLatest, type Instant, msBetween } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
import { shortHash } from '../text/short-hash.js';
import { getIncidentStart, listAllViolations, type Ticket } from '../ticket/ticket.js';
import type { TimelineEvent } from '../ticket/timeline.js';
import { addMs } from '../ticket/waits.js';
import { type Arrival, followsFromOutage, measureGaps } from './gaps.js';
import { maskNumbers } from './signs.js';
import type { EarlierEpisode, Episodes } from './state.js';

/** A fault logs its first errors a little before a check or an alert notices it. */
const DETECTION_MS = 60_000;
const MAX_EARLIER = 5;

/** Returns the time before which an error cannot belong to an episode. */
export const getErrorsFrom = ({ since, previousEnd }: Pick<Episodes, 'since' | 'previousEnd'>): Instant =>
  getLatest(addMs(since, -DETECTION_MS), previousEnd);

/** The errors of earlier episodes that no repair ended may still explain a fault that comes and goes. */
export const getPreviousIncidentEnd = ({ count, previousEnd, earlier }: Episodes): Instant | undefined =>
  count === 1 || earlier.at(-1)?.repair ? previousEnd : undefined;

export function openEpisodes(since: Instant, previousEnd?: Instant): Episodes {
  return {
    count: 1,
    since,
    previousEnd,
    longestMs: 0,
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
  return {
    ...episodes,
    count: episodes.count + 1,
    since: getLatest(getStart(symptoms, at), previousEnd),
    previousEnd,
    longestMs: Math.max(episodes.longestMs, msBetween(episodes.since, previousEnd)),
    hasEnded: undefined,
    isUnchecked: true,
  };
}

/**
 * Starts an episode if the ticket had no symptom, or if one of `added` has been there before and is not part of an
 * outage that goes on.
 *
 * @param ticket - The ticket before `added` has joined its violations.
 */
export function noteSymptoms(ticket: Ticket, arrival: Arrival): Episodes | undefined {
  const [{ episodes, violations, cleared }, { added, at }] = [ticket, arrival];
  if (!episodes || added.length === 0) return episodes;
  const isPartOfOutage = (one: Violation) =>
    msBetween(episodes.since, one.since) <= SYMPTOM_WINDOW_MS || followsFromOutage(ticket, one);
  const fresh = added.filter((one) => !isPartOfOutage(one)).map(({ fingerprint }) => fingerprint);
  const ended = cleared.findLast(({ violation }) => violations.length === 0 || fresh.includes(violation.fingerprint));
  const measured = { ...episodes, gaps: measureGaps(ticket, episodes, arrival) };
  return ended ? countEpisode(measured, added, ended.at, at) : measured;
}

/**
 * Starts an episode if an alert has begun anew, although Medic did not see it end. Returns nothing otherwise, and while
 * a stopped node shows that the outage goes on.
 */
export function countUnseenReturn(ticket: Ticket, refreshed: readonly Violation[], at: Instant): Episodes | undefined {
  const { episodes, violations } = ticket;
  if (!episodes || violations.some(({ isStopped }) => isStopped)) return undefined;
  // The alerts of one fault begin within moments of each other.
  const again = refreshed.flatMap(({ firedAgainAt, ...one }) =>
    firedAgainAt && msBetween(episodes.since, firedAgainAt) > SYMPTOM_WINDOW_MS ? { ...one, since: firedAgainAt } : [],
  );
  if (again.length === 0) return undefined;
  return countEpisode(episodes, again, getLatest(episodes.since, addMs(getStart(again, at), -DETECTION_MS)), at);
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
