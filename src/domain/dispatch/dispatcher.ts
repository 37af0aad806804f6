import type { UserMessage } from '../approval/approval.js';
import type { Instant, Target, TicketId } from '../ids.js';
import { msBetween } from '../ids.js';
import type { Report } from '../monitor/violation.js';
import type { OpenTicket } from './correlation.js';
import { findActiveWindow, type MaintenanceState, NO_MAINTENANCE } from './maintenance.js';

/** One workflow run's right to act on the subject, valid until `until`. */
export interface Lease {
  readonly run: string;
  readonly ticket: TicketId;
  readonly target: Target;
  readonly until: Instant;
}

/**
 * One execution of an action, counted across tickets for rate limits. `key` is the journal key, so a retry counts once.
 */
export interface ActionRecord {
  readonly key: string;
  readonly action: string;
  readonly target: Target;
  readonly at: Instant;
}

export interface Freeze {
  readonly by: string;
  readonly reason: string;
  readonly at: Instant;
}

/** Payload of the `unfreeze` signal and update. */
export type Unfreeze = UserMessage;

/** A freeze that has been lifted. */
export interface PastFreeze extends Freeze {
  readonly endedBy: string;
  readonly endedAt: Instant;
  /** True if the request to lift it was signed. Missing in records from older versions. */
  readonly signed?: boolean;
}

const MAX_PAST_FREEZES = 20;

/** Lifts the freeze and records who lifted it, along with the original details and reason. */
export function liftFreeze(
  desk: DispatcherState,
  end: Pick<PastFreeze, 'endedBy' | 'endedAt' | 'signed'>,
): DispatcherState {
  const { frozen, pastFreezes = [] } = desk;
  if (!frozen) return desk;
  return { ...desk, frozen: null, pastFreezes: [...pastFreezes, { ...frozen, ...end }].slice(-MAX_PAST_FREEZES) };
}

/**
 * Returns the identifier that a signed `unfreeze` is bound to, so that it is valid for no other freeze on any subject.
 */
export const getFreezeId = (subject: string, { at }: Freeze): string => `${subject} frozen ${at}`;

/** A resolved ticket. If its violations return, they count as a recurrence. */
export interface ResolvedTicket {
  readonly ticket: TicketId;
  readonly target: Target | null;
  readonly fingerprints: readonly string[];
  readonly at: Instant;
}

/** Summary of the latest report. */
export interface LastReport {
  readonly watch: string;
  readonly seq: number;
  readonly at: Instant;
  /** Time at which the reporting watch was assigned. */
  readonly givenOutMs?: number;
  /** Number of health checks with enough samples for a result. */
  readonly judged: number;
  /** True if no violation is active or suspected, and at least one check has a result. */
  readonly quiet: boolean;
}

export const summarizeReport = ({ watch, seq, at, givenOutMs, active, suspect, judged }: Report): LastReport => ({
  watch,
  seq,
  at,
  ...(givenOutMs !== undefined && { givenOutMs }),
  judged: judged.length,
  quiet: active.length === 0 && suspect.length === 0 && judged.length > 0,
});

/**
 * Checks whether a report is a repeat, is out of order, or comes from a superseded watch. A worker that was suspended
 * or partitioned keeps reporting briefly after another has taken over.
 */
export function isOutdated(last: LastReport | null, { watch, seq, givenOutMs = 0 }: Report): boolean {
  if (!last) return false;
  return last.watch === watch ? seq <= last.seq : givenOutMs < (last.givenOutMs ?? 0);
}

/** The dispatcher's whole state. It is bounded in size and carried through continue-as-new. */
export interface DispatcherState {
  readonly nextNumber: number;
  /** Open tickets, and quiet ones that still have active violations. */
  readonly tickets: readonly OpenTicket[];
  readonly lease: Lease | null;
  readonly acts: readonly ActionRecord[];
  readonly frozen: Freeze | null;
  /** Lifted freezes, newest last. Missing if none has been recorded. */
  readonly pastFreezes?: readonly PastFreeze[];
  /**
   * Description of the last rejected request to lift a restriction. It is stored here because a signal gets no reply.
   */
  readonly refused?: string;
  readonly resolved: readonly ResolvedTicket[];
  /** Times at which tickets were opened, by target, for rate limiting. */
  readonly filed: readonly { readonly target: Target | null; readonly at: Instant }[];
  readonly lastReport: LastReport | null;
  /** Missing in dispatcher state from version 0.1. */
  readonly maintenance?: MaintenanceState;
}

/** Returns the dispatcher's maintenance windows, or an empty set if it never had any. */
export const getMaintenanceState = ({ maintenance }: DispatcherState): MaintenanceState =>
  maintenance ?? NO_MAINTENANCE;

export const createDispatcherState = (nextNumber: number): DispatcherState => ({
  nextNumber,
  tickets: [],
  lease: null,
  acts: [],
  frozen: null,
  resolved: [],
  filed: [],
  lastReport: null,
});

/** The lease request that a ticket sends before an action. */
export interface LeaseRequest {
  readonly run: string;
  readonly ticket: TicketId;
  /** The subject whose dispatcher receives the request. Defaults to the ticket's subject. */
  readonly subject?: string;
  readonly target: Target;
  readonly action: string;
  /** Journal key of the action. */
  readonly key: string;
  readonly forMs: number;
  /**
   * The rate limit if the action is pre-approved: at most `times` runs of the action on the target within `withinMs`.
   */
  readonly rate: { readonly times: number; readonly withinMs: number } | null;
}

export type LeaseResponse =
  | { readonly granted: true; readonly lease: Lease }
  | { readonly granted: false; readonly why: 'frozen' | 'maintenance' | 'held' | 'rate'; readonly reason: string };

const HOUR_MS = 3_600_000;

/** Grants or refuses a lease. A repeated request from the run that has the lease renews it and counts nothing twice. */
export function grantLease(
  desk: DispatcherState,
  request: LeaseRequest,
  now: Instant,
): { desk: DispatcherState; answer: LeaseResponse } {
  const refusal = findLeaseRefusal(desk, request, now);
  if (refusal) return { desk, answer: { granted: false, ...refusal } };
  const until = new Date(Date.parse(now) + request.forMs).toISOString();
  const lease: Lease = { run: request.run, ticket: request.ticket, target: request.target, until };
  return { desk: { ...desk, lease, acts: recordAction(desk.acts, request, now) }, answer: { granted: true, lease } };
}

function findLeaseRefusal(
  desk: DispatcherState,
  request: LeaseRequest,
  now: Instant,
): Omit<Extract<LeaseResponse, { granted: false }>, 'granted'> | null {
  const { frozen, lease, acts } = desk;
  if (frozen) return { why: 'frozen', reason: `frozen by ${frozen.by}: ${frozen.reason}` };
  const window = findActiveWindow(getMaintenanceState(desk), request.target, now);
  if (window)
    return {
      why: 'maintenance',
      reason: `maintenance ${window.id} by ${window.by} until ${window.until}: ${window.reason}`,
    };
  if (lease && lease.run !== request.run && lease.until > now)
    return { why: 'held', reason: `${lease.ticket} is acting on ${lease.target}, with a lease until ${lease.until}` };
  if (!request.rate || acts.some((act) => act.key === request.key)) return null;
  const { times, withinMs } = request.rate;
  const recent = countActionRuns(acts, { ...request, withinMs }, now);
  if (recent < times) return null;
  const span = `${Math.round(withinMs / 60_000)} min`;
  return { why: 'rate', reason: `${request.action} ran ${recent} times on ${request.target} within ${span}` };
}

/** Selects the action runs to count. */
export interface ActionRunFilter {
  readonly action: string;
  readonly target: Target;
  readonly withinMs: number;
  /** Key of the requesting action, which is excluded because the gate has already recorded it. */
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

/** A request to release a lease. */
export interface LeaseRelease {
  readonly run: string;
  /**
   * Key of the action that the lease was granted for, if it certainly did not run. It then does not count towards the
   * rate limit.
   */
  readonly unused?: string;
}

/** Releases a lease. A lease that belongs to another run is left in place. */
export const releaseLease = (desk: DispatcherState, { run, unused }: LeaseRelease): DispatcherState => ({
  ...desk,
  lease: desk.lease?.run === run ? null : desk.lease,
  acts: desk.acts.filter(({ key }) => key !== unused),
});

/** Maximum number of tickets per target per hour. The next one is escalated immediately. */
export const MAX_TICKETS_PER_HOUR = 6;

export const isFlapping = (desk: DispatcherState, target: Target | null, now: Instant): boolean =>
  desk.filed.filter((f) => f.target === target && msBetween(f.at, now) < HOUR_MS).length >= MAX_TICKETS_PER_HOUR;

/** Returns the recently resolved ticket that these violations are a recurrence of, if any. */
export const findRecurredTicket = (
  desk: DispatcherState,
  fingerprints: readonly string[],
  { now, withinMs }: { now: Instant; withinMs: number },
): TicketId | null =>
  desk.resolved.findLast((r) => msBetween(r.at, now) < withinMs && r.fingerprints.some((f) => fingerprints.includes(f)))
    ?.ticket ?? null;

/** Removes finished and outdated entries. */
export const pruneDispatcherState = (desk: DispatcherState, now: Instant): DispatcherState => ({
  ...desk,
  tickets: desk.tickets.filter((ticket) => !ticket.quiet || ticket.active.length > 0),
  filed: desk.filed.filter((f) => msBetween(f.at, now) < HOUR_MS).slice(-200),
  resolved: desk.resolved.filter((r) => msBetween(r.at, now) < HOUR_MS).slice(-50),
});

/** A ticket's outcome, as reported to the dispatcher by its workflow. */
export interface TicketClosure {
  readonly ticket: TicketId;
  readonly phase: string;
  readonly at: Instant;
  readonly fingerprints: readonly string[];
  readonly target: Target | null;
}

/**
 * Removes a closed ticket from the dispatcher. A violation still active after a verified repair is a new fault, and the
 * next report opens a ticket for it. Any other outcome was a deliberate decision, so the ticket stays quiet until its
 * violations clear.
 */
export function closeTicket(
  desk: DispatcherState,
  { ticket, phase, at, fingerprints, target }: TicketClosure,
): DispatcherState {
  const closing = desk.tickets.find((open) => open.id === ticket);
  const tickets = desk.tickets.filter((open) => open.id !== ticket);
  if (phase === 'resolved')
    return { ...desk, tickets, resolved: [...desk.resolved, { ticket, target, fingerprints, at }] };
  return closing && closing.active.length > 0
    ? { ...desk, tickets: [...tickets, { ...closing, quiet: true }] }
    : { ...desk, tickets };
}

/** A closed ticket that is running again. */
export interface TicketReopening {
  readonly ticket: TicketId;
  readonly openedAt: Instant;
}

/**
 * Restores a closed ticket to the dispatcher, with the violations that it was suppressing. Any other violations belong
 * to other tickets by then.
 */
export function reopenTicket(desk: DispatcherState, { ticket, openedAt }: TicketReopening): DispatcherState {
  const quiet = desk.tickets.find((open) => open.id === ticket);
  const reopened = { id: ticket, openedAt, target: quiet?.target ?? null, active: quiet?.active ?? [] };
  return { ...desk, tickets: [...desk.tickets.filter((open) => open.id !== ticket), reopened] };
}

/** Returns the tickets whose workflows are running. */
export const listOpenTickets = (desk: DispatcherState): readonly OpenTicket[] =>
  desk.tickets.filter((ticket) => !ticket.quiet);
