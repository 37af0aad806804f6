import { describe, expect, it } from '@jest/globals';
import { createAlertExpiry } from '../../../app/intake/alert-expiry.js';
import { listTrackedAlerts } from '../../../app/intake/alert-tracker.js';
import type { Alert } from '../../../src/domain/dispatch/alert.js';
import type { AlertListing } from '../../../src/domain/dispatch/alert-expiry.js';
import { instant } from '../../../src/domain/ids.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DOWN: Alert = {
  key: 'k',
  status: 'firing',
  labels: { alertname: 'NodeDown' },
  text: 'alert NodeDown',
  since: instant(0),
};

type Listed = string[] | 'failed' | 'none';

function setUp() {
  let stored = 'null';
  const world = { now: 0, listed: 'none' as Listed, writes: 0, gaps: [] as AlertListing['gaps'] };
  const start = () =>
    createAlertExpiry({
      store: {
        read: async () => JSON.parse(stored),
        write: async (value) => {
          stored = JSON.stringify(value);
          world.writes += 1;
        },
      },
      expireAfterMs: 25 * HOUR,
      list: async () =>
        typeof world.listed === 'string'
          ? { keys: new Map(), sources: [], gaps: [], state: world.listed }
          : {
              keys: new Map(world.listed.map((key) => [key, 'own'])),
              sources: ['own', 'other'],
              gaps: world.gaps,
              state: 'complete',
            },
      place: () => new Map(),
      hasSubject: () => true,
      now: () => world.now,
      log: () => {},
    });
  const expiry = start();
  const sweepAfter = async (ms: number, listed: Listed = 'none', by = expiry) => {
    Object.assign(world, { now: world.now + ms, listed });
    const ended: Alert[] = [];
    await by.sweep(async (alerts) => ended.push(...alerts));
    return ended;
  };
  return { world, start, expiry, sweepAfter };
}

const ENDED = [{ ...DOWN, status: 'resolved' }];
const EXPIRED = [{ ...DOWN, status: 'resolved', expired: true }];

describe('an alert whose resolution is never sent', () => {
  it('ends, once, after Alertmanager has stopped listing it for five minutes', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    expect(await sweepAfter(MINUTE, ['k'])).toEqual([]);
    expect(await sweepAfter(MINUTE, [])).toEqual([]);
    expect(await sweepAfter(4 * MINUTE, [])).toEqual([]);
    expect(await sweepAfter(MINUTE, [])).toEqual(ENDED);
    expect(await sweepAfter(30 * HOUR, [])).toEqual([]);
  });

  it('keeps firing under a long silence, and while Alertmanager is down or has just restarted', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    for (const listed of [['k'], ['k'], ['k'], [], 'failed', 'failed', [], ['k'], []] as Listed[])
      expect(await sweepAfter(listed.length > 0 ? 20 * HOUR : HOUR, listed)).toEqual([]);
  });

  it.each([
    [{ source: 'own' }, []],
    [{ source: 'own', names: ['NodeDown'] }, []],
    [{ source: 'own', names: ['DiskFull'] }, ENDED],
    [{ source: 'other' }, ENDED],
  ])('keeps firing only if the gap %j could hide it', async (gap, ended) => {
    const { world, start, expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    await sweepAfter(MINUTE, ['k']);
    world.gaps = [gap];
    await sweepAfter(MINUTE, []);
    expect(await sweepAfter(48 * HOUR, [], start())).toEqual(ended);
  });

  it('expires based on when it was last received if no Alertmanager ever listed it', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    expect([await sweepAfter(HOUR, []), await sweepAfter(23 * HOUR, [])]).toEqual([[], []]);
    await expiry.record([DOWN]);
    expect(await sweepAfter(24 * HOUR)).toEqual([]);
    expect(await sweepAfter(HOUR)).toEqual(EXPIRED);
  });

  it('survives a restart, after which its sender has time to repeat it', async () => {
    const { world, start, expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    world.now += 48 * HOUR;
    const restarted = start();
    expect(await sweepAfter(MINUTE, 'none', restarted)).toEqual([]);
    expect(await sweepAfter(15 * MINUTE, 'none', restarted)).toEqual(EXPIRED);
  });

  it('has its expiry retried if the dispatcher was unreachable', async () => {
    const { world, expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    world.now += 25 * HOUR;
    await expect(expiry.sweep(() => Promise.reject(new Error('unreachable')))).rejects.toThrow('unreachable');
    expect(await sweepAfter(MINUTE)).toEqual(EXPIRED);
  });
});

describe('an alert from before the upgrade', () => {
  const stored = (check: string) => [
    `tikv/${check}`,
    { violation: { invariant: check, since: DOWN.since }, keys: [`key of ${check}`] },
  ];
  const tracker = {
    read: async () => ({ firing: [stored('alert:NodeDown'), stored('alert:pagerduty-Q1')], told: [] }),
  };

  it('ends where it was reported, although its record has no place', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.record([{ ...DOWN, key: 'key of alert:NodeDown' }]);
    await expiry.adopt(() => listTrackedAlerts('tikv', tracker));
    expect(await sweepAfter(25 * HOUR)).toMatchObject([{ labels: DOWN.labels, tracked: { subject: 'tikv' } }]);
  });

  it('expires, unless it is a PagerDuty incident, and is adopted only once', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.adopt(() => listTrackedAlerts('tikv', tracker));
    expect(await sweepAfter(24 * HOUR)).toEqual([]);
    const tracked = { subject: 'tikv', fingerprint: 'tikv/alert:NodeDown' };
    expect(await sweepAfter(HOUR)).toMatchObject([{ key: 'key of alert:NodeDown', tracked }]);
    await expiry.adopt(() => listTrackedAlerts('tikv', tracker));
    expect(await sweepAfter(30 * HOUR)).toEqual([]);
  });
});

describe('recording alerts', () => {
  it('writes nothing while no alert changes, so that other workers lose no update', async () => {
    const { world, expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    for (const listed of [['k'], ['k'], 'failed', ['k']] as Listed[]) await sweepAfter(MINUTE, listed);
    expect(world.writes).toBe(2);
  });

  it('forgets an alert that its sender resolved', async () => {
    const { expiry, sweepAfter } = setUp();
    await expiry.record([DOWN]);
    await expiry.record([{ ...DOWN, status: 'resolved' }]);
    expect(await sweepAfter(30 * HOUR)).toEqual([]);
  });

  it('writes once for webhooks that arrive together', async () => {
    const { world, expiry, sweepAfter } = setUp();
    await Promise.all(Array.from({ length: 50 }, (_, at) => expiry.record([{ ...DOWN, key: `${at}` }])));
    expect(world.writes).toBe(1);
    expect(await sweepAfter(30 * HOUR)).toHaveLength(50);
  });
});
