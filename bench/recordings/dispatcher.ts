import {
  correlate,
  type OpenTicket,
  withoutViolations,
  withViolations,
} from '../../src/domain/dispatch/correlation.js';
import { ticketId } from '../../src/domain/ids.js';
import { formatViolationName, type Violation } from '../../src/domain/monitor/violation.js';
import { advanceWatchState, INITIAL_WATCH_STATE } from '../../src/domain/monitor/watch-state.js';
import { PROFILES } from '../../subjects/tikv/profiles.js';
import { createFleetTikv } from '../../subjects/tikv/subject.js';
import type { TimedState } from './states.js';

/** A ticket that Medic would have opened if it had been monitoring the cluster during a recorded fault. */
export interface SimulatedTicket {
  readonly target: string | null;
  /** Time at which the ticket opened, in seconds after the fault. */
  readonly fromS: number;
  /** Time at which all the ticket's violations had cleared, or `null` if they did not clear during the recording. */
  readonly untilS: number | null;
  /** The ticket's failing checks in order, each with its seconds since the fault: `+25 store-up tikv0: ...`. */
  readonly told: readonly string[];
}

const { watch } = PROFILES.real;
const { checks: invariants } = createFleetTikv({ name: 'played', units: () => [], hosts: [] });

/**
 * Returns the tickets that Medic would open for these cluster states at its usual sample interval.
 *
 * @param phase - Offset of the samples, in seconds, from each multiple of five seconds.
 */
export function simulateTickets(moments: readonly TimedState[], phase = 0): readonly SimulatedTicket[] {
  const ticketingChecks = invariants.filter(({ use }) => use === 'files');
  const openedTickets: { target: string | null; fromS: number; untilS: number | null; told: string[] }[] = [];
  let open: readonly OpenTicket[] = [];
  let state = INITIAL_WATCH_STATE;
  for (const { s, clusterState } of moments.filter((moment) => ((moment.s - phase) * 1_000) % watch.sampleMs === 0)) {
    const checks = ticketingChecks.map((healthCheck) => healthCheck.check(clusterState));
    const next = advanceWatchState(state, checks, { subject: 'played', at: clusterState.at, ...watch });
    state = next.state;
    const report = { subject: 'played', watch: '', seq: 0, at: clusterState.at, ...next.findings };
    const dispatch = correlate(open, report);
    const opened = dispatch.open.map(({ target, violations }) => {
      openedTickets.push({ target, fromS: s, untilS: null, told: [] });
      const ticket = ticketId('played', openedTickets.length);
      return { ticket, openedAt: clusterState.at, target, violations };
    });
    open = [...open, ...opened.map(({ ticket, openedAt, target }) => ({ id: ticket, openedAt, target, active: [] }))];
    for (const { ticket, violations } of [...dispatch.attach, ...opened]) {
      getByTicketId(openedTickets, ticket).told.push(...violations.map((one) => formatTimedViolation(s, one)));
      open = open.map((one) => (one.id === ticket ? withViolations(one, violations) : one));
      getByTicketId(openedTickets, ticket).target = open.find(({ id }) => id === ticket)?.target ?? null;
    }
    for (const { ticket, violations } of dispatch.clear)
      open = open.map((one) => (one.id === ticket ? withoutViolations(one, violations) : one));
    for (const { id } of open.filter(({ active }) => active.length === 0)) getByTicketId(openedTickets, id).untilS = s;
    open = open.filter(({ active }) => active.length > 0);
  }
  return openedTickets;
}

const formatTimedViolation = (s: number, violation: Violation): string =>
  `+${s} ${formatViolationName(violation)}: ${violation.message}`;

const getByTicketId = <T>(openedTickets: readonly T[], id: string): T =>
  openedTickets[Number(id.split('/')[1]) - 1] as T;
