import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { createHealthLog } from '../../../app/health/health-log.js';
import { instant } from '../../../src/domain/ids.js';
import { appendValues, createValueHistory, MAX_POINTS, MAX_SERIES } from '../../../src/domain/monitor/value-history.js';
import { buildTicketGraph } from '../../../src/domain/summary/graph.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { buildArchivedTicket, HYPOTHESES, KILLED_STORE } from '../../support/killed-store.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { buildSample } from '../web/test-web.js';

const gauge = (title: string, value: number, part = {}) => ({
  title,
  unit: '',
  target: null,
  value,
  checks: 'any',
  ...part,
});

describe('the history of values', () => {
  it('stays bounded and in order, and keeps a spike and a dip of a single sample', () =>
    fc.assert(
      fc.property(fc.integer({ min: 1_000, max: 30_000 }), fc.integer({ min: 1, max: 2_000 }), (stepMs, odd) => {
        const history = createValueHistory();
        for (let i = 0; i <= 2_000; i += 1)
          appendValues(history, i * stepMs, [gauge('spike', i === odd ? 900 : 5), gauge('dip', i === odd ? 0 : 5)]);
        const [spike, dip] = history.series.map(({ values }) => values);
        expect(history.times.length).toBeLessThan(MAX_POINTS);
        expect(history.times).toEqual(history.times.toSorted((a, b) => a - b));
        expect([Math.max(...spike), Math.min(...dip)]).toEqual([900, 0]);
        expect(history.times[spike.indexOf(900)]).toBeGreaterThanOrEqual(odd * stepMs);
      }),
      { seed: 63, numRuns: 20 },
    ));

  it('drops the least important gauges of a large service, and whatever is older than a day', () => {
    const history = createValueHistory();
    appendValues(
      history,
      0,
      Array.from({ length: 10 * MAX_SERIES }, (_, i) => gauge(`${i}`, 1)),
    );
    expect(history.series).toHaveLength(MAX_SERIES);
    for (let hour = 1; hour <= MAX_POINTS; hour += 1) appendValues(history, hour * 3_600_000, [gauge('0', 1)]);
    expect(history.series.map(({ title }) => title)).toEqual(['0']);
    expect(history.times.length).toBeLessThanOrEqual(25);
  });

  it('is stored only after a failure, and continues after a restart with a gap', async () => {
    const objects = openFolder(createTemporaryFolder());
    const open = () => createHealthLog({ objects, subjects: ['tikv'], secrets: [], now: () => 0 });
    const [before, after] = [open(), open()];
    const sample = (at: number, broken = []) => ({
      ...buildSample([{ invariant: 'up', known: true, broken }], ['a']),
      at,
    });
    before.record('tikv', sample(1_000));
    await before.save();
    expect(await after.readImpact('tikv')).toBeNull();
    before.record('tikv', sample(2_000, [{ target: null, severity: 'high', message: 'down' }]));
    await before.save();
    expect(await after.readImpact('tikv')).toMatchObject({ at: instant(2_000) });
    after.record('tikv', sample(9_000));
    expect((await after.readHistory('tikv')).values.series[0].values).toEqual([1, 1, Number.NaN, 1]);
  });
});

it("graphs the values of a ticket's own checks that moved, with the change, the fault and the repair marked", () => {
  const filed = Date.parse(KILLED_STORE.filedAt);
  const history = createValueHistory();
  const own = { checks: ['store-reachable'] };
  for (const second of [-3_600, -10, 0, 5])
    appendValues(history, filed + second * 1_000, [
      gauge('Unrelated', second, { checks: ['disk'] }),
      gauge('Flat', 1, own),
      gauge('General', second),
      gauge('Heartbeat', 0, { ...own, target: 'tikv-1' }),
      ...(second === 0 ? [] : [gauge('Heartbeat', second, { ...own, target: 'tikv-0' })]),
    ]);
  const facts = [{ text: 'a file changed', evidence: 'e2', changedAt: instant(filed - 9_000) }];
  const ticket = { ...buildArchivedTicket().ticket, hypotheses: HYPOTHESES.settled.map((h) => ({ ...h, facts })) };
  expect(buildTicketGraph(ticket, history, filed)).toMatchObject({
    charts: [
      { title: 'Heartbeat', series: [{ name: 'tikv-0', values: [-10, null, 5] }, { name: 'tikv-1' }] },
      { title: 'General' },
    ],
    marks: [{ kind: 'change' }, { kind: 'fault' }, { kind: 'repair' }],
  });
  const violations = [{ invariant: 'store-reachable', target: 'tikv-0', since: instant(filed + 3_600_000) }];
  const again = { ...ticket, violations, episodes: { restartedAt: [violations[0].since], investigation: {} } };
  expect(buildTicketGraph(again, history, filed)?.marks.slice(-1)).toEqual([
    { kind: 'fault', at: violations[0].since },
  ]);
  const flat = { ...history, series: history.series.filter(({ title }) => title === 'Flat') };
  expect(buildTicketGraph(ticket, flat, filed)).toBeNull();
  expect(buildTicketGraph(ticket, createValueHistory(), filed)).toBeNull();
});
