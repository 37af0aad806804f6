import { type Instant, instant, msBetween } from '../ids.js';

/** One level of the escalation chain: the targets to notify after a given time without a response. */
export interface EscalationLevel {
  /** Delay before this level is notified, measured from when the ticket started waiting. */
  readonly afterMs: number;
  /** Notification targets in medic.yaml. They are notified regardless of the kinds that they subscribe to. */
  readonly tell: readonly string[];
}

/** A reminder, expiry or escalation notice that is due if no one responds to a waiting ticket in time. */
export type ScheduledWaitEvent =
  | { readonly what: 'remind' | 'expire'; readonly at: Instant }
  | { readonly what: 'tell'; readonly at: Instant; readonly who: readonly string[] };

export interface WaitSchedule {
  readonly since: Instant;
  readonly remindAt: Instant;
  readonly expiresAt: Instant | null;
  /** Escalation levels that have not been notified yet. */
  readonly chain: readonly EscalationLevel[];
}

/** Lists the next reminder, the remaining escalations and the expiry in order, dropping any after expiry. */
export function listUpcomingWaitEvents(schedule: WaitSchedule): readonly ScheduledWaitEvent[] {
  const { since, remindAt, expiresAt, chain } = schedule;
  const moments: readonly ScheduledWaitEvent[] = [
    ...(expiresAt ? [{ what: 'expire', at: expiresAt } as const] : []),
    ...chain.map(({ afterMs, tell }) => ({ what: 'tell', at: addMs(since, afterMs), who: tell }) as const),
    { what: 'remind', at: remindAt },
  ];
  const inTime = moments.filter(({ what, at }) => what === 'expire' || !expiresAt || msBetween(at, expiresAt) > 0);
  return [...inTime].sort((a, b) => msBetween(b.at, a.at));
}

export const addMs = (at: Instant, ms: number): Instant => instant(Date.parse(at) + ms);
