import { describe, expect, it } from '@jest/globals';
import { createAlertTracker } from '../../../app/intake/alert-tracker.js';
import type { AlertReport } from '../../../src/domain/dispatch/alert.js';
import type { AlertUpdate } from '../../../src/domain/dispatch/alert-tracker.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { SubjectStateStore } from '../../../src/subject/type.js';

const AT = '2026-12-01T00:00:00.000Z';
const KEPT = { sha256: 'abc' } as unknown as Violation['kept'];

function firing(from: number, to: number): AlertReport {
  const numbers = Array.from({ length: to - from }, (_, i) => from + i);
  const violationOf = (i: number): Violation => ({
    invariant: `alert:A${i}`,
    target: null,
    severity: 'high',
    message: `A${i}`,
    since: AT,
    fingerprint: `tikv:alert:A${i}:-`,
  });
  return { subject: 'tikv', firing: numbers.map((i) => ({ key: `k${i}`, violation: violationOf(i) })), over: [] };
}

/** Sets up alert tracking backed by an in-memory file, with a dispatcher that can be made unavailable. */
function room() {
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
      report: async (_subject, news) => {
        if (at.isDeskAway) throw new Error('deadline exceeded');
        at.news.push(news);
      },
      storeAlertList: async (lines) => {
        at.kept.push(lines.length);
        return KEPT;
      },
    });
  return Object.assign(at, { open });
}

describe('alert tracking in the intake', () => {
  it('reports a storm in a few short messages, and stores all its alerts as evidence', async () => {
    const desk = room();
    const take = desk.open();
    await Promise.all(Array.from({ length: 200 }, (_, n) => take(firing(n * 50, n * 50 + 50))));
    expect(desk.news.length).toBeLessThan(5);
    expect(Math.max(...desk.news.map((news) => JSON.stringify(news).length))).toBeLessThan(20_000);
    expect(desk.kept.at(-1)).toBe(10_000);
    expect(desk.news.at(-1)?.active.at(-1)).toMatchObject({
      message: expect.stringMatching(/^9990 more/),
      kept: KEPT,
    });
  });

  it('rejects while the dispatcher is unavailable, so that the sender retries and nothing is lost', async () => {
    const desk = room();
    const take = desk.open();
    desk.isDeskAway = true;
    await expect(take(firing(0, 2))).rejects.toThrow('deadline exceeded');
    desk.isDeskAway = false;
    await take(firing(0, 2));
    expect(desk.news[0]?.active.map(({ message }) => message)).toEqual(['A0', 'A1']);
  });

  it('is shared between workers', async () => {
    const desk = room();
    const [first, second] = [desk.open({ isShared: true }), desk.open({ isShared: true })];
    await second(firing(5, 6));
    await first(firing(0, 1));
    const over = firing(0, 1).firing.map(({ key, violation: { fingerprint } }) => ({ key, fingerprint }));
    await second({ subject: 'tikv', firing: [], over });
    expect(desk.news.at(-1)).toMatchObject({ cleared: ['tikv:alert:A0:-'] });
  });

  it('keeps its state across a restart', async () => {
    const desk = room();
    await desk.open()(firing(0, 30));
    const over = firing(0, 1).firing.map(({ key, violation: { fingerprint } }) => ({ key, fingerprint }));
    await desk.open()({ subject: 'tikv', firing: [], over });
    expect(desk.news.at(-1)).toMatchObject({ active: [{ message: 'A10' }], cleared: ['tikv:alert:A0:-'] });
  });
});
