import { describe, expect, it } from '@jest/globals';
import { correlate } from '../../../src/domain/dispatch/correlation.js';
import { linkConsequences } from '../../../src/domain/monitor/consequences.js';
import { fingerprint } from '../../../src/domain/monitor/violation.js';
import { storeHasSpaceCheck, storeReachableCheck, storeUpCheck } from '../../../subjects/tikv/checks/stores.js';
import { findNewErrors } from '../../../subjects/tikv/observe/logged-errors.js';
import { createTrendWatch } from '../../../subjects/tikv/observe/trend-watch.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { AT, fact, healthy, pdStore, REFUSED, secondsAgo, withStore } from './states.js';

describe('a store that closes its port', () => {
  const stop = (leaders: number, name = 'tikv-2', state = healthy()) =>
    withStore(state, name, { reach: REFUSED, pd: pdStore('3', { leaders }) });

  /** Lists the stores that fail the check in the last sample. Each sample has its age in seconds. */
  function listFailing(...samples: [number, TikvState][]) {
    const track = createTrendWatch(60_000);
    const trends = samples.map(([age, { health }]) => track({ ...health, at: secondsAgo(age) })).at(-1);
    const [, last] = samples.at(-1);
    const state = { ...last, profile: 'real', units: [], health: { ...last.health, trends } };
    return storeReachableCheck.check(state).broken.map(({ target }) => target);
  }

  it('gets time to restart if it gave up its leaders first', () => {
    expect(listFailing([25, healthy()], [20, stop(0)], [0, stop(0)])).toEqual([]);
    expect(listFailing([40, healthy()], [35, stop(0)], [0, stop(0)])).toEqual(['tikv-2']);
  });

  it('gets none if the poll was so late that its leaders may have been elected elsewhere', () => {
    expect(listFailing([20, healthy()], [0, stop(0)])).toEqual(['tikv-2']);
    const drained = withStore(healthy(), 'tikv-2', { pd: pdStore('3', { leaders: 0 }) });
    expect(listFailing([20, drained], [0, stop(0)])).toEqual([]);
  });

  it('gets none if it had leaders, if it stops again, or if another store is down', () => {
    expect(listFailing([25, healthy()], [20, stop(6)], [0, stop(0)])).toEqual(['tikv-2']);
    expect(listFailing([65, healthy()], [60, stop(0)], [5, healthy()], [0, stop(0)])).toEqual(['tikv-2']);
    expect(listFailing([95, healthy()], [90, stop(6)], [5, healthy()], [0, stop(0)])).toEqual(['tikv-2']);
    expect(listFailing([5, healthy()], [0, stop(0, 'tikv-3', stop(0))])).toEqual(['tikv-2', 'tikv-3']);
  });
});

describe('the removal of a store', () => {
  function countTickets(count: number, fullStores: readonly string[]) {
    const { scheduling } = healthy().health;
    const copies = fact({ demands: [{ rule: 'max-replicas', count, constraints: [], isolation: [] }] });
    const leaving = withStore(healthy({ scheduling: { ...scheduling, copies } }), 'tikv-0', {
      pd: pdStore('1', { state: 'Offline' }),
    });
    const state = fullStores.reduce(
      (all, name) => withStore(all, name, { pd: pdStore(name, { available: '0.9GiB' }) }),
      leaving,
    );
    const failures = [
      ...[storeHasSpaceCheck, storeUpCheck].flatMap(({ name, check }) =>
        check(state).broken.map((one) => ({ ...one, invariant: name })),
      ),
      { invariant: 'regions-missing-replicas', target: 'cluster', severity: 'high', separate: true },
    ];
    const violations = failures.map((one) => ({
      ...one,
      since: AT,
      fingerprint: fingerprint('kv', one.invariant, one.target),
    }));
    return correlate([], { at: AT, active: linkConsequences(violations, []), suspect: [], judged: [] }).open.length;
  }

  it('is one ticket with the full disks and missing replicas that keep it from finishing', () =>
    expect(countTickets(3, ['tikv-1', 'tikv-2', 'tikv-3'])).toBe(1));

  it('leaves a full disk its own ticket if enough other stores have room', () =>
    expect(countTickets(2, ['tikv-1'])).toBe(2));
});

describe("the errors in a store's log", () => {
  const NOW_MS = Date.parse('2026-11-30T14:00:00Z');
  const lines = (count: number, time: string, rest: string) =>
    Array(count).fill(`[2026/11/30 ${time}.000 +01:00] [ERROR] ${rest}`);
  const TOO_LARGE = '[peer.rs:4708] ["entry is too large"] [size=220]';

  it('are counted by kind over the last half minute', () => {
    const log = [
      ...lines(5, '14:58:00', TOO_LARGE),
      ...lines(15, '14:59:50', TOO_LARGE),
      ...lines(2, '14:59:55', '[a.rs:1] ["other"]'),
    ];
    expect(findNewErrors(log, NOW_MS).errors).toEqual({ perMinute: 30, line: '["entry is too large"] [size=220]' });
  });

  it.each([
    '[raft_client.rs:585] ["connection aborted"] [addr=10.0.1.4:20160]',
    '[peer.rs:677] ["handle raft message err"] [err="EpochNotMatch(..)"]',
    '[errors.rs:487] ["txn aborts"] [err="PessimisticLockNotFound"]',
  ])('leave out the routine %s', (rest) =>
    expect(findNewErrors(lines(50, '14:59:50', rest), NOW_MS).errors.perMinute).toBe(0),
  );

  it('leave out a kind that was already usual at the first read, but not one that only grows old', () => {
    const log = [...lines(10, '12:00:00', TOO_LARGE), ...lines(15, '14:59:50', TOO_LARGE)];
    expect([undefined, new Set<string>()].map((usual) => findNewErrors(log, NOW_MS, usual).errors.perMinute)).toEqual([
      0, 30,
    ]);
  });
});
