import { isAlertSummary } from '../dispatch/alert-tracker.js';
import { type Instant, msBetween } from '../ids.js';
import { findWorst, sortBySeverity, type Violation } from '../monitor/violation.js';
import { formatUtcTime } from '../render/format-time.js';
import { describeEnd } from '../ticket/gone-nodes.js';
import { isClosed } from '../ticket/phases.js';
import { getIncidentStart, type Ticket } from '../ticket/ticket.js';

const MAX_LINES = 3;

/** An observation more recent than this is shown without its age. */
const CURRENT_FOR_MS = 30_000;

/**
 * Describes when a fact was observed, such as `as of 6 min ago`. If `now` is omitted, as for text that is stored or
 * sent, gives the absolute time instead.
 *
 * @returns `null` if the fact is still current.
 */
function describeAge(observedAt: Instant, now?: Instant): string | null {
  const ageMs = now === undefined ? Number.POSITIVE_INFINITY : msBetween(observedAt, now);
  if (ageMs < CURRENT_FOR_MS) return null;
  if (ageMs < 120_000) return `as of ${Math.floor(ageMs / 1000)} s ago`;
  return ageMs < 7_200_000 ? `as of ${Math.floor(ageMs / 60_000)} min ago` : `as of ${formatUtcTime(observedAt, now)}`;
}

export function withAge(line: string, observedAt: Instant, now?: Instant): string {
  const age = describeAge(observedAt, now);
  return age === null ? line : `${line} (${age})`;
}

/** Lists a ticket's active symptoms, the worst first, and then those that have recovered. */
export function listSymptoms(ticket: Ticket, now?: Instant): readonly string[] {
  const since = `since ${formatUtcTime(getIncidentStart(ticket), now)}`;
  const isOpen = !isClosed(ticket.phase);
  const active = omitRepeats(sortBySeverity(ticket.violations)).map((symptom, index) => {
    const age = isOpen ? describeAge(findReportTime(ticket, symptom), now) : null;
    const notes = [
      ...(index === 0 ? [`since ${formatUtcTime(symptom.since, now)}`] : []),
      ...(age === null ? [] : [age]),
    ];
    return notes.length === 0 ? symptom.message : `${symptom.message} (${notes.join('; ')})`;
  });
  const recovered = isOpen ? listRecovered(ticket, now) : [];
  const lines = [...truncate(active), ...truncate(recovered)];
  return lines.length > 0 ? lines : [`${ticket.symptom} (${since})`];
}

/** A node's check and its pod's can report the same status, read at slightly different times. */
function omitRepeats(symptoms: readonly Violation[]): readonly Violation[] {
  const keys = symptoms.map(({ target, message }) => `${target} ${message.replace(/^pod | \(\d+ restarts?\)/g, '')}`);
  return symptoms.filter((_, at) => keys.indexOf(keys[at] ?? '') === at);
}

/** Returns `undefined` if the symptom in the ticket's title (`symptom`) is still active. */
export function describeCurrentSymptom(ticket: Pick<Ticket, 'phase' | 'symptom' | 'violations' | 'cleared'>) {
  const { phase, symptom, violations, cleared } = ticket;
  if (isClosed(phase) || cleared.length === 0 || violations.some(({ message }) => message === symptom)) return;
  const ended = cleared.findLast(({ violation }) => violation.target === cleared[0]?.violation.target)?.violation;
  return findWorst(violations)?.message ?? (ended && `${describeEnd(ended)}: ${symptom}`);
}

function listRecovered({ violations, cleared }: Ticket, now?: Instant): readonly string[] {
  // The count of a storm's further alerts is also cleared when a higher count replaces it.
  const ended = cleared.filter(({ violation }) => !isAlertSummary(violation));
  const latest = new Map(ended.map((entry) => [entry.violation.fingerprint, entry]));
  for (const { fingerprint } of violations) latest.delete(fingerprint);
  const distinct = new Set(omitRepeats([...violations, ...[...latest.values()].map(({ violation }) => violation)]));
  return [...latest.values()]
    .filter(({ violation }) => distinct.has(violation))
    .map(({ violation, at }) => `${describeEnd(violation)} at ${formatUtcTime(at, now)}: ${violation.message}`);
}

/** A symptom's message, including its measured values, describes the state at this time. */
function findReportTime({ trail }: Ticket, { fingerprint, since, measuredAt }: Violation): Instant {
  const report = trail.events.findLast(
    (event) =>
      (event.type === 'filed' || event.type === 'sighted') &&
      event.violations.some((violation) => violation.fingerprint === fingerprint),
  );
  return measuredAt ?? report?.at ?? since;
}

function truncate(lines: readonly string[]): readonly string[] {
  const more = lines.length - MAX_LINES;
  return more > 0 ? [...lines.slice(0, MAX_LINES), `and ${more} more`] : lines;
}
