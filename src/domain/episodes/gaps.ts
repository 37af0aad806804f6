import { getSupportedHypothesis, hasSeveralCauses } from '../diagnosis/hypotheses.js';
import { SYMPTOM_WINDOW_MS } from '../dispatch/correlation.js';
import { HOUR_MS } from '../dispatch/dispatcher.js';
import { getLatest, type Instant, msBetween } from '../ids.js';
import { isAlert, type Violation } from '../monitor/violation.js';
import { listAllViolations, type Ticket } from '../ticket/ticket.js';
import { addMs } from '../ticket/waits.js';
import type { Episodes, Gaps } from './state.js';

/* Gaps belong to symptoms, and not to a diagnosis: a ticket can have one fault that comes and goes beside another. */

/** A symptom is gone for good once it has been absent for this many times its longest gap. */
const GAP_FACTOR = 2;
/** A single return within this time suggests a fault that comes and goes. */
export const QUICK_RETURN_MS = 10 * 60_000;
/** Stands for a gap that fell between two polls, or while Medic was down. */
const UNSEEN_GAP_MS = 90_000;

export const getLongestGapMs = ({ gaps = {} }: Episodes): number => Math.max(0, ...Object.values(gaps));

export const filterGaps = (gaps: Gaps = {}, isKept: (gapMs: number, fingerprint: string) => boolean): Gaps =>
  Object.fromEntries(Object.entries(gaps).filter(([fingerprint, gapMs]) => isKept(gapMs, fingerprint)));

/** After an hour, a return says nothing about the next one. */
export function addGap(gaps: Gaps = {}, { fingerprint }: Violation, gapMs: number): Gaps {
  if (gapMs > HOUR_MS) return filterGaps(gaps, (_, other) => other !== fingerprint);
  return gapMs > 0 ? { ...gaps, [fingerprint]: Math.max(gaps[fingerprint] ?? 0, gapMs) } : gaps;
}

/** While a node is stopped, its other checks come and go as part of the same outage. */
export const followsFromOutage = ({ violations }: Ticket, { fingerprint, causedBy, target }: Violation): boolean =>
  violations.some(
    (one) => [fingerprint, causedBy].includes(one.fingerprint) || (one.isStopped && one.target === target),
  );

export interface Arrival {
  readonly added: readonly Violation[];
  readonly at: Instant;
}

/**
 * Measures for how long the symptoms in `added` were away. One that is new to a ticket without symptoms takes the place
 * of the last to clear, as a pod's replacement does.
 *
 * @param ticket - The ticket before `added` has joined its violations.
 */
export function measureGaps(ticket: Ticket, episodes: Episodes, { added, at }: Arrival): Gaps {
  const { violations, cleared, lastActAt } = ticket;
  const known = listAllViolations(ticket).map(({ fingerprint }) => fingerprint);
  let gaps = filterGaps(episodes.gaps, (_, fingerprint) => known.includes(fingerprint));
  for (const symptom of added) {
    const isSame = ({ fingerprint }: Violation) => fingerprint === symptom.fingerprint;
    const own = cleared.findLast(({ violation }) => isSame(violation));
    const last = violations.length === 0 ? (own ?? cleared.at(-1)) : own;
    if (!last || violations.some(isSame)) continue;
    // A node takes a moment to settle when an outage begins, and again after its repair.
    const isOfEpisode = last.violation.since >= episodes.since;
    const isSettling =
      (violations.length > 0 && isOfEpisode && msBetween(episodes.since, last.at) <= SYMPTOM_WINDOW_MS) ||
      (lastActAt !== null && last.at > lastActAt && followsFromOutage(ticket, symptom));
    const gapMs = Math.max(msBetween(last.at, at), gaps[last.violation.fingerprint] ?? 0);
    if (!isSettling) gaps = addGap(gaps, symptom, gapMs);
  }
  return gaps;
}

/** Records the gaps of the alerts that have begun anew, although Medic did not see them end. */
export function noteUnseenGaps({ episodes }: Ticket, refreshed: readonly Violation[]): Episodes | undefined {
  const again = refreshed.filter(({ firedAgainAt }) => firedAgainAt);
  return (
    episodes && { ...episodes, gaps: again.reduce((gaps, one) => addGap(gaps, one, UNSEEN_GAP_MS), episodes.gaps) }
  );
}

/** Checks whether the ticket's symptoms are gone, but have come back before after a pause as long as this one. */
export const isBetweenEpisodes = ({ episodes, violations }: Ticket): boolean =>
  episodes !== undefined && violations.length === 0 && getLongestGapMs(episodes) > 0 && !episodes.hasEnded;

/** Returns the time at which the absence of each symptom has stopped being a mere gap. */
export function getGapEnd({ episodes, violations, cleared, restoredAt, lastActAt, openedAt }: Ticket): Instant {
  // Verification sees a recovery before the monitor has cleared its symptom.
  const standing = violations.map((violation) => ({
    violation,
    at: getLatest(violation.since, lastActAt, restoredAt),
  }));
  const ends = [...cleared, ...standing].map(({ violation, at }) => {
    const gapMs = episodes?.gaps?.[violation.fingerprint];
    return gapMs ? addMs(at, GAP_FACTOR * gapMs) : undefined;
  });
  return getLatest(openedAt, ...ends);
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
  const measuredMs = GAP_FACTOR * getLongestGapMs(episodes);
  const isGapUnknown = hasSecondCause || (wasInGap && measuredMs === 0);
  const forMs = Math.max(diagnosedMs, measuredMs, isGapUnknown ? unknownGapMs : 0);
  return getLatest(getGapEnd(ticket), forMs > 0 && lastActAt ? addMs(lastActAt, forMs) : null);
}
