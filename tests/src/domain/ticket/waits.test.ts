import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { addMs, listUpcomingWaitEvents } from '../../../../src/domain/ticket/waits.js';

const SINCE = '2026-01-02T03:00:00.000Z';
const minutes = (n: number) => addMs(SINCE, n * 60_000);
const escalationStep = (after: number, ...recipients: string[]) => ({ afterMs: after * 60_000, tell: recipients });

describe('the schedule for an unanswered request', () => {
  it('lists the reminder, the escalation steps and the expiry in time order', () => {
    expect(
      listUpcomingWaitEvents({
        since: SINCE,
        remindAt: minutes(10),
        expiresAt: minutes(30),
        chain: [escalationStep(5, 'pager'), escalationStep(15, 'boss', 'pager')],
      }),
    ).toEqual([
      { what: 'tell', at: minutes(5), who: ['pager'] },
      { what: 'remind', at: minutes(10) },
      { what: 'tell', at: minutes(15), who: ['boss', 'pager'] },
      { what: 'expire', at: minutes(30) },
    ]);
  });

  it('has no expiry when the ticket waits indefinitely', () => {
    expect(
      listUpcomingWaitEvents({
        since: SINCE,
        remindAt: minutes(10),
        expiresAt: null,
        chain: [escalationStep(60, 'boss')],
      }),
    ).toEqual([
      { what: 'remind', at: minutes(10) },
      { what: 'tell', at: minutes(60), who: ['boss'] },
    ]);
  });

  it('is sorted, never empty, and has nothing after the expiry', () => {
    const time = fc.integer({ min: 0, max: 100 });
    const waiting = fc.record({
      remind: time,
      expire: fc.option(time),
      chain: fc.array(fc.tuple(time, fc.constant('pager')), { maxLength: 5 }),
    });
    fc.assert(
      fc.property(waiting, ({ remind, expire, chain }) => {
        const ahead = listUpcomingWaitEvents({
          since: SINCE,
          remindAt: minutes(remind),
          expiresAt: expire === null ? null : minutes(expire),
          chain: chain.map(([after, name]) => escalationStep(after, name)),
        });
        expect(ahead.length).toBeGreaterThan(0);
        const times = ahead.map(({ at }) => at);
        expect(times).toEqual([...times].sort());
        expect(ahead.findIndex(({ what }) => what === 'expire')).toBe(expire === null ? -1 : ahead.length - 1);
      }),
    );
  });
});
