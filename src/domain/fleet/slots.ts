import type { LeaseRefusal } from '../dispatch/lease.js';
import type { Instant, TicketId } from '../ids.js';
import { formatCountWithNoun } from '../render/format-values.js';
import { addMs } from '../ticket/waits.js';
import type { GateChange, GateState, Hold, SlotRequest, Waiter } from './state.js';
import { describeStop, findStop, findUnattendedStop, formatLiftCommand } from './stops.js';

/** A waiting ticket asks again this often, in case the news of its turn is lost. */
export const QUEUE_POLL_MS = 30_000;
/** How long a slot is kept free for a ticket that has been told that its turn has come. */
const TURN_MS = 20_000;
const MAX_NAMED_HOLDERS = 5;

/** The tickets of one service share a slot, because one's verification may depend on the other's repair. */
export const countUsedSlots = (holds: readonly Pick<Hold, 'subject'>[]): number =>
  new Set(holds.map(({ subject }) => subject)).size;

/** If the run asks again, its locks are renewed. A request that has to wait joins the queue. */
export function requestSlot(
  before: GateState,
  request: SlotRequest,
  now: Instant,
): { readonly state: GateState; readonly refusal: LeaseRefusal | null } {
  const { ticket, unattended } = request;
  const isOther = (other: { readonly ticket: TicketId }) => other.ticket !== ticket;
  const state = { ...before, queue: before.queue.filter(isOther), heldPlans: before.heldPlans.filter(isOther) };
  const stop = findUnattendedStop(state, unattended);
  if (stop) {
    const reason = `${describeStop(stop)} (to lift this: ./medic ${formatLiftCommand(stop)})`;
    const heldPlans = [...state.heldPlans, { ticket, unattended }];
    return { state: { ...state, heldPlans }, refusal: { why: 'stopped', reason } };
  }
  const ahead = state.queue.filter((waiter) => byTurn(waiter, request) < 0);
  const blocked = findObstacle(state, request);
  if (!blocked && !findObstacle(takeTurns(state, ahead, now).state, request))
    return { state: grant(state, request, now), refusal: null };
  const place = ahead.length > 0 ? [`${formatCountWithNoun(ahead.length, 'ticket')} ahead in the queue`] : [];
  const reason = [...(blocked ? [blocked.reason] : []), ...place].join('; ');
  const queue = [...state.queue, { ...request, until: addMs(now, 3 * QUEUE_POLL_MS) }].sort(byTurn);
  return { state: { ...state, queue }, refusal: { why: blocked?.why ?? 'held', reason, ahead: ahead.length } };
}

const byTurn = (a: SlotRequest, b: SlotRequest): number =>
  Number(b.isCritical) - Number(a.isCritical) || (`${a.since} ${a.ticket}` < `${b.since} ${b.ticket}` ? -1 : 1);

function findObstacle(
  { stops, holds, limits }: GateState,
  { run, subject, hosts, services = [] }: SlotRequest,
): LeaseRefusal | null {
  const freeze = findStop(stops, 'freeze');
  if (freeze) return { why: 'frozen', reason: describeStop(freeze) };
  for (const hold of holds.filter((one) => one.isActing && one.run !== run)) {
    const host = hold.hosts.find((name) => hosts.includes(name));
    const service = [hold.subject, ...(hold.services ?? [])].find((name) => [subject, ...services].includes(name));
    const place = hold.subject === subject ? hold.target : (service ?? (host && `the host ${host}`));
    if (place)
      return { why: 'held', reason: `${hold.ticket} is acting on ${place}, and may continue until ${hold.until}` };
  }
  if (holds.some((hold) => hold.subject === subject) || countUsedSlots(holds) < limits.maxConcurrent) return null;
  const holders = holds.slice(0, MAX_NAMED_HOLDERS).map(({ ticket }) => ticket);
  return {
    why: 'held',
    reason: `no repair slot is free (limit ${limits.maxConcurrent}; in use by ${holders.join(', ')})`,
  };
}

function grant(state: GateState, request: SlotRequest, now: Instant): GateState {
  const { ticket, run, subject, target, hosts, services, forMs, verifyMs } = request;
  const hold = { ticket, run, subject, target, hosts, services, verifyMs, isActing: true, until: addMs(now, forMs) };
  return { ...state, holds: [...state.holds.filter((other) => other.run !== run), hold] };
}

/** Works out which of the waiters would be let through now, in order, and the state that would follow. */
function takeTurns(before: GateState, waiters: readonly Waiter[], now: Instant) {
  let state = before;
  const admitted = new Set<Waiter>();
  for (const waiter of waiters) {
    if (findUnattendedStop(state, waiter.unattended) || findObstacle(state, waiter)) continue;
    state = grant(state, waiter, now);
    admitted.add(waiter);
  }
  return { state, admitted };
}

/** Frees the service and the hosts. The slot is kept for the verification. */
export const releaseLocks = (state: GateState, run: string, now: Instant): GateState => ({
  ...state,
  holds: state.holds.map((hold) =>
    hold.run === run ? { ...hold, isActing: false, until: addMs(now, hold.verifyMs) } : hold,
  ),
});

/**
 * Frees a ticket's slot and its place in the queue. The locks of a run that was reset or terminated stay until they
 * expire, because its command may still be running.
 */
export const leaveGate = (state: GateState, ticket: TicketId, run?: string): GateState => ({
  ...state,
  holds: state.holds.filter((hold) => hold.ticket !== ticket || (hold.isActing && hold.run !== run)),
  queue: state.queue.filter((waiter) => waiter.ticket !== ticket),
});

/** Drops what has expired, and wakes the waiters whose answer has changed. */
export function settleSlots(before: GateState, now: Instant): GateChange {
  const isCurrent = ({ until }: { readonly until: Instant }) => until > now;
  const state = { ...before, holds: before.holds.filter(isCurrent), queue: before.queue.filter(isCurrent) };
  const { admitted } = takeTurns(state, state.queue, now);
  const isDue = (waiter: Waiter) =>
    !waiter.isWoken && (admitted.has(waiter) || findUnattendedStop(state, waiter.unattended) !== undefined);
  const wake = (waiter: Waiter): Waiter => ({ ...waiter, isWoken: true, until: addMs(now, TURN_MS) });
  return {
    state: { ...state, queue: state.queue.map((waiter) => (isDue(waiter) ? wake(waiter) : waiter)) },
    news: state.queue.filter(isDue).map(({ ticket }) => ({ ticket, what: 'turn' })),
  };
}
