import { describe, expect, it } from '@jest/globals';
import { createAlertTracker } from '../../../app/intake/alert-tracker.js';
import { buildAlertReport } from '../../../app/worker/intake.js';
import { type AlertReport, groupAlertsBySubject } from '../../../src/domain/dispatch/alert.js';
import type { AlertUpdate } from '../../../src/domain/dispatch/alert-tracker.js';
import { correlate } from '../../../src/domain/dispatch/correlation.js';
import { ticketId } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { SubjectStateStore } from '../../../src/subject/type.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';

const AT = '2026-12-01T00:00:00.000Z';
const STORED_BODY = { sha256: 'abc' } as unknown as Violation['kept'];

function buildFiringReport(from: number, to: number): AlertReport {
  const numbers = Array.from({ length: to - from }, (_, i) => from + i);
  const buildViolation = (i: number): Violation => ({
    invariant: `alert:A${i}`,
    target: null,
    severity: 'high',
    message: `A${i}`,
    since: AT,
    fingerprint: `tikv:alert:A${i}:-`,
  });
  return { subject: 'tikv', firing: numbers.map((i) => ({ key: `k${i}`, violation: buildViolation(i) })), over: [] };
}

/**
 * Sets up alert tracking backed by an in-memory file, with a mock receiver of alert reports that can be made
 * unavailable.
 */
function setUpTracker() {
  let text = 'null';
  const memory: SubjectStateStore = {
    read: async () => JSON.parse(text),
    write: async (value) => {
      text = JSON.stringify(value);
    },
  };
  const at = { isDeskAway: false, news: [] as AlertUpdate[], kept: [] as number[] };
  const open = ({ isShared = false } = {}) =>
    createAlertTracker({
      getStateStore: () => memory,
      isShared,
      report: async (_subject, alertUpdate) => {
        if (at.isDeskAway) throw new Error('deadline exceeded');
        at.news.push(alertUpdate);
      },
      storeAlertList: async (lines) => {
        at.kept.push(lines.length);
        return STORED_BODY;
      },
    });
  return Object.assign(at, { open });
}

describe('alert tracking in the intake', () => {
  it('repeats and ends an alert under the fingerprint that an earlier version gave it', async () => {
    const harness = setUpTracker();
    const report = buildFiringReport(0, 1);
    await harness.open()(report);
    const [take, fingerprint] = [harness.open(), 'tikv:alert:A0:new'];
    await take({
      ...report,
      firing: report.firing.map(({ key, violation }) => ({ key, violation: { ...violation, fingerprint } })),
    });
    await take({ ...report, firing: [], over: [{ key: 'k0', fingerprint }] });
    expect(harness.news.slice(1)).toEqual([harness.news[0], { active: [], cleared: ['tikv:alert:A0:-'] }]);
  });

  it.each([true, undefined] as const)(
    'tells the ticket whether a cleared alert merely expired (%s)',
    async (expired) => {
      const harness = setUpTracker();
      const take = harness.open();
      const alert = { key: 'k', labels: { alertname: 'A', medic_subject: 'tikv' }, text: 'A', since: AT };
      for (const each of [
        { ...alert, status: 'firing' },
        { ...alert, status: 'resolved', expired },
      ] as const)
        await Promise.all(groupAlertsBySubject([each], estateOf([['tikv', {}]])).reports.map(take));
      const [fired, ended] = harness.news;
      const ticket = { id: ticketId('tikv', 1), openedAt: AT, target: null, active: fired.active };
      const { clear } = correlate([ticket], buildAlertReport('tikv', ended, 0));
      expect(clear).toEqual([{ ticket: ticket.id, violations: [{ ...fired.active[0], expired }] }]);
    },
  );

  it('reports a storm in a few short messages, and stores all its alerts as evidence', async () => {
    const harness = setUpTracker();
    const take = harness.open();
    await Promise.all(Array.from({ length: 200 }, (_, n) => take(buildFiringReport(n * 50, n * 50 + 50))));
    expect(harness.news.length).toBeLessThan(5);
    expect(Math.max(...harness.news.map((alertUpdate) => JSON.stringify(alertUpdate).length))).toBeLessThan(20_000);
    expect(harness.kept.at(-1)).toBe(10_000);
    expect(harness.news.at(-1)?.active.at(-1)).toMatchObject({
      message: expect.stringMatching(/^9990 more/),
      kept: STORED_BODY,
    });
  });

  it('rejects while the dispatcher is unavailable, so that the sender retries and nothing is lost', async () => {
    const harness = setUpTracker();
    const take = harness.open();
    harness.isDeskAway = true;
    await expect(take(buildFiringReport(0, 2))).rejects.toThrow('deadline exceeded');
    harness.isDeskAway = false;
    await take(buildFiringReport(0, 2));
    expect(harness.news[0]?.active.map(({ message }) => message)).toEqual(['A0', 'A1']);
  });

  it('is shared between workers', async () => {
    const harness = setUpTracker();
    const [first, second] = [harness.open({ isShared: true }), harness.open({ isShared: true })];
    await second(buildFiringReport(5, 6));
    await first(buildFiringReport(0, 1));
    const over = buildFiringReport(0, 1).firing.map(({ key, violation: { fingerprint } }) => ({ key, fingerprint }));
    await second({ subject: 'tikv', firing: [], over });
    expect(harness.news.at(-1)).toMatchObject({ cleared: ['tikv:alert:A0:-'] });
  });

  it('keeps its state across a restart', async () => {
    const harness = setUpTracker();
    await harness.open()(buildFiringReport(0, 30));
    const over = buildFiringReport(0, 1).firing.map(({ key, violation: { fingerprint } }) => ({ key, fingerprint }));
    await harness.open()({ subject: 'tikv', firing: [], over });
    expect(harness.news.at(-1)).toMatchObject({ active: [{ message: 'A10' }], cleared: ['tikv:alert:A0:-'] });
  });
});
