import { describe, expect, it } from '@jest/globals';
import { compileExpression } from '../../../src/checks/expression/compile.js';
import { advanceWindow } from '../../../src/checks/expression/window.js';
import { createTermState } from '../../../src/checks/terms.js';
import { evaluateOverTime, type Responses } from './fixtures.js';

/** Returns the value of an expression on one node after each response of a source. */
async function track(expression: string, responses: readonly unknown[], { source = 'data', stepS = 10 } = {}) {
  const samples = responses.map((response, index) => [index * stepS, { a: { [source]: response } }] as const);
  // The condition stays false, because a failing check keeps its baseline from before the failure.
  const results = await evaluateOverTime({ when: `has(${expression}) && false`, show: [expression] }, samples);
  return results.map(({ a }) => a?.shown);
}

describe('functions over time', () => {
  it('compute rate and increase across a counter reset', async () => {
    expect(await track("increase(data, '1m')", [100, 130, 10, 20])).toEqual(['unknown', '30', '40', '50']);
    expect(await track("rate(data, '1m')", [100, 130, 10])).toEqual(['unknown', '3', '2']);
    expect(await track("delta(data, '1m')", [100, 130, 10])).toEqual(['unknown', '30', '-90']);
  });

  it('forget events that have left the window', async () => {
    expect(await track("increase(data, '20s')", [0, 5, 5, 5, 5])).toEqual(['unknown', '5', '5', '0', '0']);
  });

  it('handle the reset of each series separately, and count a new series from zero', async () => {
    const responses = [
      { 'c{t="a"}': 50, 'c{t="b"}': 5 },
      { 'c{t="a"}': 1, 'c{t="b"}': 105, 'c{t="new"}': 3 },
    ];
    expect(await track("sum(increase(m.c, '1m'))", responses, { source: 'm' })).toEqual(['unknown', '104']);
    const lazy = [{ other: 1 }, { other: 1 }, { 'c{t="a"}': 4 }];
    expect(await track("increase(coalesce(m.c, 0), '1m')", lazy, { source: 'm' })).toEqual(['unknown', '0', '4']);
  });

  it.each([
    ['not count the total of a series that returns', 1, 9_000, ['0', '2']],
    ['not count the totals of more returning series than are remembered', 1_500, 9_000, ['0', '3000']],
    ['count a series from zero if it returns after a reset', 1, 3, ['3', '5']],
  ])('do %s', async (_, count, returned, expected) => {
    const steady = { 'c{t="steady"}': 1 };
    const withOthers = (value: number) => ({
      ...steady,
      ...Object.fromEntries(Array.from({ length: count }, (_, at) => [`c{t="${at}"}`, value])),
    });
    const responses = [withOthers(8_000), ...Array(12).fill(steady), withOthers(returned), withOthers(returned + 2)];
    expect((await track("sum(increase(m.c, '1m'))", responses, { source: 'm' })).slice(-2)).toEqual(expected);
  });

  it("do not count a histogram's old observations when one of its series leaves and returns", async () => {
    const fast = (count: number) => ({
      'h{t="a",le="1"}': count,
      'h{t="a",le="9"}': count,
      'h{t="a",le="+Inf"}': count,
    });
    const slow = { 'h{t="b",le="1"}': 0, 'h{t="b",le="9"}': 5_000, 'h{t="b",le="+Inf"}': 5_000 };
    const responses = [{ ...fast(100), ...slow }, { ...fast(110), ...slow }, fast(120), { ...fast(130), ...slow }];
    expect(await track("quantile(0.5, m.h, '1m')", responses, { source: 'm' })).toEqual([
      'unknown',
      '0.5',
      '0.5',
      '0.5',
    ]);
  });

  it('are unknown while the source fails, and continue afterwards', async () => {
    expect(await track("increase(data, '1m')", [0, 1, null, 4])).toEqual(['unknown', '1', 'unknown', '4']);
  });

  it('count every change in a long window, although few points are stored', async () => {
    const leaders = Array.from({ length: 201 }, (_, index) => `pd-${index % 2}`);
    expect((await track("changes(data, '24h')", leaders)).at(-1)).toBe('200');
  });

  it('keep the highest value of a window, although few points are stored', async () => {
    expect(await track("peak(data, '20s')", [1, 9, 2, 3, 1])).toEqual(['1', '9', '9', '9', '3']);
    expect((await track("peak(data, '24h')", [1, 2, 9, 2, 3])).at(-1)).toBe('9');
  });

  it('measure how long a condition has been true', async () => {
    expect(await track('durationOf(data > 1)', [0, 2, 2, 2, 0, 2])).toEqual(['0', '0', '10', '20', '0', '0']);
  });

  it('estimate a quantile from the observations in the window only', async () => {
    const histogram = (fast: number, all: number) => ({ 'h{le="1"}': fast, 'h{le="2"}': all, 'h{le="+Inf"}': all });
    const responses = [histogram(1000, 1000), histogram(1000, 1000), histogram(1050, 1100)];
    expect(await track("quantile(0.75, m.h, '1m')", responses, { source: 'm' })).toEqual(['unknown', 'NaN', '1.5']);
  });

  it('have a baseline after a quarter of the window, which a spike does not move', async () => {
    expect(await track("baseline(data, '2m')", [10, 12, 11, 500, 500])).toEqual([
      'unknown',
      'unknown',
      'unknown',
      '11',
      '11.5',
    ]);
  });

  it('keep their history while && skips them', async () => {
    const samples = [0, 10].map((s) => [s, { a: { data: { on: s > 0, count: s } } }] as const);
    const results = await evaluateOverTime({ when: "data.on && rate(data.count, '1m') == 1" }, samples);
    expect(results.map(({ a }) => a?.verdict)).toEqual(['passing', 'failing']);
  });

  it('store a bounded number of points and series', () => {
    const sources = new Map([['data', { scope: 'node', hasMetrics: false } as const]]);
    const [term] = compileExpression("rate(data, '1h')", { sources, params: {}, nodeFields: [] }).terms;
    if (!term) throw new Error('there is no term');
    const [history, budget] = [createTermState(), { seriesLeft: 1 }];
    const advance = (state: typeof history, second: number) =>
      advanceWindow(term, state, { value: second, atMs: second * 1000, intervalMs: 1000 }, budget);
    expect(() => advance(history, 0)).toThrow('two samples');
    for (let second = 1; second < 20_000; second++) advance(history, second);
    expect(history.tracks.get('')?.values.length).toBeLessThanOrEqual(32);
    expect(() => advance(createTermState(), 0)).toThrow('have reached the limit of');
  });
});

describe('functions over nodes', () => {
  const nodes: Responses = { a: { data: 10 }, b: { data: 20 }, c: { data: 90 }, dead: { data: null } };

  it('compare a node with the other nodes that have a value', async () => {
    const check = { when: 'data > 3 * peerMedian(data)', show: ['peers(data)'] };
    expect((await evaluateOverTime(check, [[0, nodes]]))[0]).toMatchObject({
      a: { verdict: 'passing', shown: '[20,90]' },
      c: { verdict: 'failing' },
      dead: { verdict: 'unknown' },
    });
  });

  it('are unknown without any peer', async () => {
    const [results] = await evaluateOverTime({ when: 'data > peerMedian(data)' }, [[0, { a: { data: 1 } }]]);
    expect(results?.a?.verdict).toBe('unknown');
  });

  it('give one verdict for the whole cluster', async () => {
    const later = { ...nodes, a: { data: 110 } };
    const results = await evaluateOverTime({ when: "sum(nodes(rate(data, '1m'))) > 5" }, [
      [0, nodes],
      [10, later],
    ]);
    expect(results).toMatchObject([
      { cluster: { verdict: 'unknown' } },
      { cluster: { verdict: 'failing', shown: '10' } },
    ]);
  });
});

describe('for', () => {
  it('reports a failure only after the condition has stayed true for the whole duration', async () => {
    const samples = [2, 2, 0, 2, 2, 2].map((data, index) => [index * 10, { a: { data } }] as const);
    const results = await evaluateOverTime({ when: 'data > 1', for: '20s' }, samples);
    expect(results.map(({ a }) => a?.verdict)).toEqual([
      'pending',
      'pending',
      'passing',
      'pending',
      'pending',
      'failing',
    ]);
  });
});

describe('peerDifferences', () => {
  async function compare(...settings: readonly object[]) {
    const differences = "peerDifferences(data, '', 'addr')";
    const responses = Object.fromEntries(settings.map((data, index) => [`n${index}`, { data }]));
    const [results = {}] = await evaluateOverTime({ when: `size(${differences}) > 0`, show: [{ differences }] }, [
      [0, responses],
    ]);
    return Object.values(results).flatMap(({ verdict, details }) => (verdict === 'passing' ? [] : details));
  }

  it('names the setting, its value and the usual value', async () => {
    const node = (addr: string, size: string) => ({ addr, cache: { size } });
    expect(await compare(node('a', '1000MiB'), node('b', '1GiB'), node('c', '128MiB'))).toEqual([
      'differences = ["cache.size is 128MiB, not 1000MiB"]',
    ]);
  });

  it('reports nothing without a clear majority, or for a setting that a node lacks', async () => {
    expect(await compare({ n: 1 }, { n: 1 }, { n: 2 }, { n: 2 })).toEqual([]);
    expect(await compare({ n: 1 }, { n: 1 }, {})).toEqual([]);
  });
});
