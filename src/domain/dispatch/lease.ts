import type { Instant, Target, TicketId } from '../ids.js';
import { msBetween } from '../ids.js';
import type { Report, Violation } from '../monitor/violation.js';
import { addMs } from '../ticket/waits.js';
import { type ActionRecord, type DispatcherState, getMaintenanceState, HOUR_MS, type Lease } from './dispatcher.js';
import { findActiveWindow, findSilenceOfTarget } from './maintenance.js';

export interface LeaseRequest {
  readonly run: string;
  readonly ticket: TicketId;
  /** The service for which the lease is requested. Defaults to the ticket's service. */
  readonly subject?: string;
  readonly target: Target;
  readonly action: string;
  readonly key: string;
  readonly forMs: number;
  /** The rate limit for a pre-approved action: at most `times` runs of the action on the target within `withinMs`. */
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
  /** The fleet's gate holds the lock. Only a request from before it existed makes the dispatcher hold one. */
  readonly isLockedByGate?: true;
  /** For a ticket of another service, the nodes that its step may interrupt. */
  readonly disturbs?: readonly Target[];
}

export interface LeaseRefusal {
  /** `rate` and `stopped` mean that the plan needs approval. For the others, the ticket waits. */
  readonly why: 'frozen' | 'maintenance' | 'held' | 'rate' | 'stopped';
  readonly reason: string;
  /** Set if the ticket is in the gate's queue, and will be told when its turn comes. */
  readonly ahead?: number;
}

export type LeaseResponse = (
  | { readonly granted: true; readonly lease: Lease }
  | ({ readonly granted: false } & LeaseRefusal)
) & {
  /** Set if the request got as far as the fleet's gate, which the ticket must then leave. */
  readonly isAtGate?: true;
};

/** Applies the service's freeze, maintenance windows and rate limits. A repeated request is not counted again. */
export function grantLease(
  dispatcher: DispatcherState,
  request: LeaseRequest,
  now: Instant,
  heedsTargetSilence?: () => boolean,
): { dispatcher: DispatcherState; answer: LeaseResponse } {
  const refusal = findLeaseRefusal(dispatcher, request, now, heedsTargetSilence);
  if (refusal) return { dispatcher, answer: { granted: false, ...refusal } };
  const until = addMs(now, request.forMs);
  const lease: Lease = { run: request.run, ticket: request.ticket, target: request.target, until };
  return {
    dispatcher: {
      ...dispatcher,
      lease: { ...lease, ...(request.isLockedByGate && { isLockedByGate: true }) },
      acts: recordAction(dispatcher.acts, request, now),
      ...(request.disturbs && {
        disturbed: [...listDisturbed(dispatcher, now), ...request.disturbs.map((target) => ({ ...lease, target }))],
      }),
    },
    answer: { granted: true, lease },
  };
}

/** @param heedsTargetSilence - Returns false while a history from before that rule is replayed. */
export function findLeaseRefusal(
  dispatcher: DispatcherState,
  request: LeaseRequest,
  now: Instant,
  heedsTargetSilence = () => true,
): LeaseRefusal | null {
  const { frozen, lease, acts } = dispatcher;
  if (frozen) return { why: 'frozen', reason: `frozen by ${frozen.by}: ${frozen.reason}` };
  const symptoms = dispatcher.tickets.find(({ id }) => id === request.ticket)?.active;
  const maintenance = getMaintenanceState(dispatcher);
  const ticketed = dispatcher.tickets.flatMap(({ active }) => active);
  const ofTarget = symptoms ? null : findSilenceOfTarget(maintenance, request.target, now, ticketed);
  const window =
    findActiveWindow(maintenance, request.target, now, symptoms) ??
    (ofTarget && heedsTargetSilence() ? ofTarget : null);
  if (window)
    return {
      why: 'maintenance',
      reason: `maintenance ${window.id} by ${window.by} until ${window.until}: ${window.reason}`,
    };
  if (lease && !lease.isLockedByGate && lease.run !== request.run && lease.until > now)
    return {
      why: 'held',
      reason: `${lease.ticket} is acting on ${lease.target}, and may continue until ${lease.until}`,
    };
  if (!request.rate || acts.some((act) => act.key === request.key)) return null;
  const { times, withinMs } = request.rate;
  const recent = countActionRuns(acts, { ...request, withinMs }, now);
  if (recent < times) return null;
  const span = `${Math.round(withinMs / 60_000)} min`;
  return {
    why: 'rate',
    reason: `rate limit reached: ${request.action} ran ${recent} times on ${request.target} within ${span}`,
  };
}

export interface ActionRunFilter {
  readonly action: string;
  readonly target: Target;
  readonly withinMs: number;
  /** The key of a run to leave out. A run is recorded with its lease, and would count against its own limit. */
  readonly except?: string;
}

/** Counts an action's runs on a target within a time window, across all tickets. */
export const countActionRuns = (acts: readonly ActionRecord[], of: ActionRunFilter, now: Instant): number =>
  acts.filter(
    (a) =>
      a.action === of.action && a.target === of.target && a.key !== of.except && msBetween(a.at, now) < of.withinMs,
  ).length;

function recordAction(
  acts: readonly ActionRecord[],
  { key, action, target }: LeaseRequest,
  at: Instant,
): readonly ActionRecord[] {
  if (acts.some((act) => act.key === key)) return acts;
  const kept = acts.filter((act) => msBetween(act.at, at) < 24 * HOUR_MS).slice(-199);
  return [...kept, { key, action, target, at }];
}

export interface LeaseRelease {
  readonly run: string;
  /** The key of an action that certainly did not run, and so does not count towards the rate limit. */
  readonly unused?: string;
}

/** Releases a lease. A lease that belongs to another run is left in place. */
export const releaseLease = (dispatcher: DispatcherState, { run, unused }: LeaseRelease): DispatcherState => ({
  ...dispatcher,
  lease: dispatcher.lease?.run === run ? null : dispatcher.lease,
  acts: dispatcher.acts.filter(({ key }) => key !== unused),
});

const listDisturbed = ({ disturbed = [] }: DispatcherState, now: Instant) =>
  disturbed.filter(({ until }) => until > now);

/** How long a node may take to come back after a step of another service's ticket, which is verifying it meanwhile. */
const RECOVERY_MS = 60_000;

export function endDisturbance(dispatcher: DispatcherState, { run }: LeaseRelease, now: Instant): DispatcherState {
  if (!dispatcher.disturbed) return dispatcher;
  const until = addMs(now, RECOVERY_MS);
  const disturbed = listDisturbed(dispatcher, now).map((one) => (one.run === run ? { ...one, until } : one));
  return { ...dispatcher, disturbed };
}

/**
 * Holds back the new failures that another service's repair explains. The monitor repeats its reports, so a failure that
 * lasts still opens a ticket. An alert may be sent only once, so it is never held back.
 */
export function deferDisturbances(dispatcher: DispatcherState, report: Report, now: Instant): Report {
  const nodes = listDisturbed(dispatcher, now).map(({ target }) => target);
  if (nodes.length === 0 || report.cleared !== undefined) return report;
  const known = dispatcher.tickets.flatMap(({ active }) => active.map(({ fingerprint }) => fingerprint));
  const isExplained = ({ target, fingerprint }: Violation) =>
    [null, 'cluster', ...nodes].includes(target) && !known.includes(fingerprint);
  return { ...report, active: report.active.filter((one) => !isExplained(one)) };
}
