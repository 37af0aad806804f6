import { type AlertQuestion, listAlertQuestions } from '../diagnosis/alert-reading.js';
import type { TicketClosure } from '../dispatch/dispatcher.js';
import { isAlert, type Violation } from '../monitor/violation.js';
import { listAllViolations, type Ticket } from './ticket.js';

/** Only its source or its own expression can clear an alert. One that merely expired is listed too, as it may still be firing. */
export function listUnclearedAlerts({ violations, cleared }: Pick<Ticket, 'violations' | 'cleared'>): Violation[] {
  const ended = new Map(cleared.map(({ violation }) => [violation.fingerprint, violation]));
  for (const { fingerprint } of violations) ended.delete(fingerprint);
  return [...violations, ...[...ended.values()].filter(({ expired }) => expired)].filter(isAlert);
}

/** Returns the alerts whose expressions did not match in the last sample of a successful verification. */
export function findEndedAlerts({ trail, proof }: Ticket): TicketClosure['endedAlerts'] {
  const sample = trail.events.findLast((event) => event.type === 'sampled')?.sample;
  if (!sample?.alerts || proof?.result !== 'healthy') return undefined;
  const ended = sample.alerts.filter(({ state }) => state === 'over');
  return { fingerprints: ended.map(({ fingerprint }) => fingerprint), at: sample.at };
}

export const describeUnclearedAlerts = (alerts: readonly Violation[]): string =>
  alerts
    .map(({ message, expired }) =>
      expired
        ? `an alert expired without being reported as resolved: ${message}`
        : `an alert has not been reported as resolved: ${message}`,
    )
    .join('; ');

/** The status of a ticket whose repair passed Medic's own checks while an alert had not cleared. */
export const REPAIRED_NOT_VERIFIED = 'repaired, not verified';

/** Checks whether the last repair passed Medic's own checks, and only an alert still stands in the way of closing. */
export const isAwaitingAlerts = (ticket: Ticket): boolean =>
  ticket.proof?.blockedBy === 'alert' && listUnclearedAlerts(ticket).length > 0;

/** Each costs several queries in every sample. Further alerts must be resolved by their sender. */
const MAX_CHECKED_ALERTS = 5;

/** Lists the alerts whose expressions are run to confirm a recovery. */
export const listCheckedAlerts = (ticket: Ticket): readonly AlertQuestion[] =>
  listAlertQuestions(listAllViolations(ticket)).slice(0, MAX_CHECKED_ALERTS);
