import pTimeout from 'p-timeout';
import type { OpenTicket } from '../../src/domain/dispatch/correlation.js';
import { isAlert } from '../../src/domain/monitor/violation.js';
import { MAX_HOLD_MS } from '../../src/drift/snapshot/keeper.js';
import { cacheBriefly } from '../../src/util/cache-briefly.js';
import { nullIfNotFound } from '../client/open-run.js';

const TIMEOUT_MS = 5_000;
/** The nodes of a service ask at about the same time. */
const CACHE_MS = 5_000;

/**
 * Returns a check for whether a service has a ticket with a firing alert. The answer comes from the tickets, so it is
 * the same after a restart and on another worker. Tickets that cannot be listed count as open, for as long as one would.
 */
export function createAlertCheck(listTickets: () => Promise<readonly OpenTicket[]>, now: () => number) {
  let unknownSinceMs: number | undefined;
  const isRecent = (sinceMs: number) => now() - sinceMs < MAX_HOLD_MS;
  const holds = ({ quiet, openedAt, active }: OpenTicket) =>
    !quiet && isRecent(Date.parse(openedAt)) && active.some((one) => isAlert(one) && one.severity !== 'info');

  async function check(): Promise<boolean> {
    try {
      const tickets = await pTimeout(listTickets().catch(nullIfNotFound), { milliseconds: TIMEOUT_MS });
      unknownSinceMs = undefined;
      return tickets?.some(holds) === true;
    } catch {
      unknownSinceMs ??= now();
      return isRecent(unknownSinceMs);
    }
  }

  return cacheBriefly<boolean>(check, CACHE_MS, now);
}
