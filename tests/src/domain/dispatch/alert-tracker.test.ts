import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { toCanonicalJson } from '../../../../src/domain/canonical.js';
import { type Alert, groupAlertsBySubject } from '../../../../src/domain/dispatch/alert.js';
import {
  type AlertTracker,
  applyAlertReport,
  buildAlertUpdate,
  isAlertSummary,
  MAX_FIRING,
  NO_ALERTS,
} from '../../../../src/domain/dispatch/alert-tracker.js';
import { correlate } from '../../../../src/domain/dispatch/correlation.js';
import { placeAlert } from '../../../../src/domain/dispatch/place-alerts.js';
import { ticketId } from '../../../../src/domain/ids.js';
import { estateOf } from './alert-estate.js';

const AT = '2026-12-01T00:00:00.000Z';
const SINGLE_SUBJECT = estateOf([
  [
    'tikv',
    { alertNames: /./, findNodeAt: (address: string) => (address.startsWith('10.0.1.4') ? 'kv-1:20160' : null) },
  ],
]);

const alert = (labels: Record<string, string>, status: Alert['status'] = 'firing'): Alert => {
  const all = { alertname: 'Disk', severity: 'critical', ...labels };
  return { key: toCanonicalJson(all), status, labels: all, text: `alert ${all.alertname}`, since: AT };
};

/**
 * Applies a batch of alerts. Returns the update for the dispatcher (the workflow that opens tickets) and the new alert
 * state.
 */
function applyAlertBatch(tracker: AlertTracker, alerts: readonly Alert[]) {
  const { reports } = groupAlertsBySubject(alerts, SINGLE_SUBJECT);
  const after = reports.reduce(applyAlertReport, tracker);
  return buildAlertUpdate({ before: tracker, after, reports });
}

const buildAlertStorm = (count: number, status?: Alert['status']): Alert[] =>
  Array.from({ length: count }, (_, i) =>
    alert({ alertname: `Alert${i % 7}`, instance: `10.9.${i >> 8}.${i & 255}:1` }, status),
  );

describe('alert tracking', () => {
  it('makes one symptom of replaced pods, and clears it only when the last alert resolves', () => {
    const pod = (id: string, status?: Alert['status']) =>
      alert({ namespace: 'db', pod: `api-7d9f8b6c5-q2w4${id}`, uid: id, instance: id, node: id }, status);
    const both = applyAlertBatch(NO_ALERTS, [pod('b'), pod('c')]);
    expect(both.news.active).toHaveLength(1);
    const one = applyAlertBatch(both.told, [pod('b', 'resolved')]);
    expect(one.news).toEqual({ active: [], cleared: [] });
    expect(applyAlertBatch(one.told, [pod('c', 'resolved')]).news.cleared).toEqual([both.news.active[0]?.fingerprint]);
  });

  it.each([1, 200])('names a later route, or another alert, beside %i standing routes', (length) => {
    const { told } = applyAlertBatch(
      NO_ALERTS,
      Array.from({ length }, (_, i) => alert({ route: `/old/${i}` })),
    );
    const later = { ...alert({ route: '/checkout' }), since: '2026-12-04T00:00:00.000Z' };
    const { active } = applyAlertBatch(told, [later, alert({ alertname: 'Down' })]).news;
    expect(active.map(({ message }) => message)).toEqual(['alert Disk (route=/checkout)', 'alert Down']);
  });

  it('stays bounded if 2,000 routes begin to fail one after another', () => {
    const storm = Array.from({ length: 2_000 }, (_, i) => ({
      ...alert({ route: `/${i}` }),
      since: new Date(i * 3_600_000).toISOString(),
    }));
    expect(applyAlertBatch(NO_ALERTS, storm).news.active).toHaveLength(31);
  });

  it('clears an alert that it never saw firing, because the dispatcher may know it from earlier', () => {
    expect(applyAlertBatch(NO_ALERTS, [alert({}, 'resolved')]).news).toEqual({
      active: [],
      cleared: ['tikv:alert:Disk:-'],
    });
  });

  it('reports the first alerts of a storm and counts the rest, updating the count when it grows tenfold', () => {
    const first = applyAlertBatch(NO_ALERTS, buildAlertStorm(60));
    expect(first.news.active).toHaveLength(11);
    expect(first.news.active.at(-1)?.message).toMatch(
      /^50 more alerts are firing: Alert\d \(8\), .*, 2 more alert names$/,
    );
    expect(applyAlertBatch(first.told, buildAlertStorm(90)).news.active).toHaveLength(10);
    const larger = applyAlertBatch(first.told, buildAlertStorm(9_000)).news;
    expect(larger.active.filter(isAlertSummary)).toMatchObject([
      { message: expect.stringMatching(/^8990 more alerts are firing/) },
    ]);
    expect(larger.cleared).toEqual(['tikv:alert:10-more:-']);
  });

  it('still reports an alert of another severity or about another node, however many others are firing', () => {
    const late = [alert({ severity: 'high' }), alert({ instance: '10.0.1.4:9100' })];
    const { news } = applyAlertBatch(applyAlertBatch(NO_ALERTS, buildAlertStorm(5_000)).told, late);
    expect(news.active.map(({ severity, target }) => [severity, target])).toEqual([
      ['critical', 'kv-1:20160'],
      ['high', null],
    ]);
  });

  it('is bounded, and empty once all alerts resolve', () => {
    const full = applyAlertBatch(NO_ALERTS, buildAlertStorm(MAX_FIRING + 5_000));
    expect(full.told.firing.size).toBe(MAX_FIRING);
    const { news, told: empty } = applyAlertBatch(full.told, buildAlertStorm(MAX_FIRING + 5_000, 'resolved'));
    expect([empty.firing.size, empty.told.size]).toEqual([0, 0]);
    expect(news.active).toEqual([]);
  });

  it('leaves the dispatcher with exactly the firing alerts, regardless of order and repeats', () => {
    const some = fc.array(
      fc.record({
        status: fc.constantFrom('firing' as const, 'resolved' as const),
        alertname: fc.constantFrom('A', 'B'),
        instance: fc.constantFrom('10.0.1.4:1', '10.0.9.9:1'),
        device: fc.constantFrom('sda', 'sdb'),
      }),
      { maxLength: 12 },
    );
    fc.assert(
      fc.property(some, (steps) => {
        let tracker = NO_ALERTS;
        const dispatchedAlerts = new Set<string>();
        const firing = new Map<string, string>();
        for (const { status, ...labels } of steps) {
          const next = applyAlertBatch(tracker, [alert(labels, status)]);
          tracker = next.told;
          for (const { fingerprint } of next.news.active) dispatchedAlerts.add(fingerprint);
          for (const print of next.news.cleared) dispatchedAlerts.delete(print);
          const key = `${labels.alertname}${labels.instance}${labels.device}`;
          const print = placeAlert(alert(labels), SINGLE_SUBJECT).fingerprint;
          if (status === 'firing') firing.set(key, print);
          else firing.delete(key);
          expect([...dispatchedAlerts].sort()).toEqual([...firing.values()].sort());
        }
      }),
      { seed: 7 },
    );
  });
});

describe('ticket correlation during an alert storm', () => {
  const dead = {
    invariant: 'store-up',
    target: 'tikv-2',
    severity: 'critical',
    message: 'tikv-2 is down',
    since: AT,
    fingerprint: 'tikv:store-up:tikv-2',
  } as const;
  const report = { subject: 'tikv', watch: 'w', seq: 1, at: AT, active: [dead], suspect: [], judged: [] };
  const ticketWith = (count: number) => {
    const { active } = applyAlertBatch(NO_ALERTS, buildAlertStorm(count)).news;
    return { id: ticketId('tikv', 1), openedAt: AT, target: null, active };
  };

  it('opens a separate ticket for a dead store', () => {
    const { open, attach } = correlate([ticketWith(1_000)], report);
    expect(open).toEqual([{ target: 'tikv-2', violations: [dead] }]);
    expect(attach).toEqual([]);
  });

  it('treats a few symptoms as one incident rather than a storm', () => {
    expect(correlate([ticketWith(3)], report).attach).toEqual([{ ticket: 'tikv/1', violations: [dead] }]);
  });
});
