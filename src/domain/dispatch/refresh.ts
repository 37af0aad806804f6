import { msBetween, type TicketId } from '../ids.js';
import type { Report, Violation } from '../monitor/violation.js';
import type { OpenTicket } from './correlation.js';

const MIN_REFRESH_MS = 45_000;
const MAX_REFRESH_MS = 15 * 60_000;

/**
 * Lists the failing health checks on open tickets whose measured values or cause have changed. A changed cause is
 * always listed, and so is an alert that has begun anew. Changed values are listed about once a minute at first, and
 * less often as the ticket gets older, because each update adds to the Temporal histories of both the dispatcher and the ticket.
 */
export function listRefreshes(
  tickets: readonly OpenTicket[],
  { at, active }: Report,
): readonly { readonly ticket: TicketId; readonly violations: readonly Violation[] }[] {
  const reported = new Map(active.map((violation) => [violation.fingerprint, violation]));
  return tickets.flatMap(({ id, openedAt, quiet, active: known }) => {
    if (quiet) return [];
    const intervalMs = Math.min(MAX_REFRESH_MS, Math.max(MIN_REFRESH_MS, msBetween(openedAt, at) / 4));
    const isDue = known.every(({ measuredAt = openedAt }) => msBetween(measuredAt, at) >= intervalMs);
    const violations = known.flatMap((before) => {
      const now = reported.get(before.fingerprint);
      if (!now) return [];
      const { message, causedBy, firedAgainAt } = now;
      const isChanged =
        causedBy !== before.causedBy || firedAgainAt !== before.firedAgainAt || (isDue && message !== before.message);
      return isChanged ? [{ ...before, message, causedBy, firedAgainAt, measuredAt: at }] : [];
    });
    return violations.length > 0 ? [{ ticket: id, violations }] : [];
  });
}
