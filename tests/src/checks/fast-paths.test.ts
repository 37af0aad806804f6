import { expect, it } from '@jest/globals';
import { compileExpression } from '../../../src/checks/expression/compile.js';
import { findDifferences } from '../../../src/checks/expression/differences.js';
import { Unknown } from '../../../src/checks/expression/value.js';
import { parsePrometheusText } from '../../../src/checks/sources/prometheus-text.js';
import { catchUnknown } from '../../../src/checks/terms.js';

function evaluate(text: string): unknown {
  const sources = new Map([['data', { scope: 'cluster', hasMetrics: false } as const]]);
  const expression = compileExpression(text, { sources, params: {}, nodeFields: [] });
  const reading = { kind: 'response', value: { yes: true, no: false, text: 'a' }, atMs: 0, intervalMs: 0 } as const;
  const value = catchUnknown(() =>
    expression.evaluate({
      node: null,
      nowMs: 0,
      suggestsNames: false,
      steps: 0,
      getReading: () => reading,
      getTerm: () => null,
    }),
  );
  return value instanceof Unknown ? `${value.kind}: ${value.message}` : value;
}

it.each([
  ['&&', '&&'],
  ['&&', '||'],
  ['||', '&&'],
  ['||', '||'],
])('evaluates `a %s b %s c` as the CEL library does', (first, second) => {
  const operands = ['data.yes', 'data.no', 'data.text', 'data.missing', '!data.other'];
  const texts = operands.flatMap((a) =>
    operands.flatMap((b) => operands.map((c) => `${a} ${first} ${b} ${second} ${c}`)),
  );
  // Wrapping an expression in a conditional bypasses the fast paths, so the expression library computes the expected
  // value.
  for (const text of texts) expect([text, evaluate(text)]).toEqual([text, evaluate(`true ? (${text}) : false`)]);
});

it('finds a setting that changed after the nodes were last compared', () => {
  const withSize = (size: number) => ({ storage: { pool: { size } } });
  const unchanged = [withSize(4), withSize(4)];
  expect(findDifferences([...unchanged, withSize(4)], () => false)).toEqual([[], [], []]);
  expect(findDifferences([...unchanged, withSize(1)], () => false)).toEqual([
    [],
    [],
    ['storage.pool.size is 1, not 4'],
  ]);
});

it('separates adjacent metrics whose names have the same length or prefix', () => {
  const text = ['aa{n="1"} 1', 'aa{n="2"} 2', 'ab{n="3"} 3', 'aa{n="4"} 4', 'aaa{n="5"} 5'].join('\n');
  expect(parsePrometheusText(text, new Set(['aa'])).aa?.series.map(({ value }) => value)).toEqual([1, 2, 4]);
});

it.each([3, 40, 3_000])('returns every series of a metric that has %i', (length) => {
  const values = Array.from({ length }, (_, at) => at + 0.5);
  const metrics = parsePrometheusText(values.map((value) => `wait{le="${value}"} ${value}`).join('\n'), null);
  expect(Object.values(metrics).flatMap(({ series }) => series)).toEqual(
    values.map((value) => ({ key: `{le="${value}"}`, labels: { le: `${value}` }, value })),
  );
});
