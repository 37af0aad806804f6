import { expect, it } from '@jest/globals';
import { createRotation } from '../../../src/checks/rotation.js';
import type { RecordedCheck } from '../../../src/subject/check-outcome.js';
import { loadChecks } from './fixtures.js';

const PASSING: RecordedCheck = { id: 'a', severity: 'high' };
const PENDING: RecordedCheck = { ...PASSING, pending: [{ target: 'n0', message: '' }] };

it.each([
  ['a shipped check on a few nodes', 20, { count: 5 }],
  ['a shipped check on many nodes', 2, { count: 300 }],
  ['a shipped check on many nodes that are rarely read', 1, { count: 300, intervalMs: 300_000 }],
  ['a shipped check on one of many small clusters', 2, { count: 3, watched: 200 }],
  ['a shipped check whose condition is true', 20, { count: 300, previous: PENDING }],
  ["a team's own check", 20, { count: 300, origin: 'medic.yaml:1' }],
])('evaluates %s in %i of 20 samples', async (_, expected, options) => {
  const { count, watched, previous, origin, intervalMs } = {
    watched: 1,
    intervalMs: 5_000,
    previous: PASSING,
    origin: 'shipped',
    ...options,
  };
  const { checks } = await loadChecks('sources: { s: { http: "http://db/" } }\nchecks: [{ id: a, when: s > 1 }]');
  const check = { ...checks[0]!, origin };
  const nodes = Array.from({ length: count }, (_, index) => ({ name: `n${index}`, role: 'primary', parameters: {} }));
  const reading = { kind: 'response', value: 1, atMs: 0, intervalMs } as const;
  const round = { nodes, nowMs: 0, getReading: () => reading };
  const rotation = createRotation({ sampleMs: 5_000, watched });
  rotation.advance(round);
  const evaluated = Array.from({ length: 20 }).filter(() => {
    rotation.advance(round);
    return rotation.reuse(check, 0, previous) === null;
  });
  expect(evaluated).toHaveLength(expected);
});

it.each([
  ['nothing changed', true, {}],
  ['its time window has no new reading', true, { when: "rate(s, '1m') > 1" }],
  ['another node was read again', false, { reread: 'n1' }],
  ['the roles changed', false, { role: 'replica' }],
  ['it reads the time', false, { when: 'age(s) > 60' }],
  ['it times a comparison of nodes', false, { when: 'durationOf(s > peerMedian(s)) > 60' }],
  ['it is graphed', false, { isGraphed: true }],
])('if %s, reuses the result of a passing check in a small cluster: %s', async (_, expected, options) => {
  const { when, reread, role, isGraphed } = {
    when: 's > 1',
    reread: '',
    role: 'primary',
    isGraphed: false,
    ...options,
  };
  const { checks } = await loadChecks(`sources: { s: { http: "http://db/" } }\nchecks: [{ id: a, when: "${when}" }]`);
  const check = { ...checks[0]!, origin: 'shipped' };
  const nodes = ['n0', 'n1'].map((name) => ({ name, role: 'primary', parameters: {} }));
  const reading = { kind: 'response', value: 1, atMs: 0, intervalMs: 15_000 } as const;
  const rotation = createRotation({ sampleMs: 5_000 });
  rotation.advance({ nodes, nowMs: 0, getReading: () => reading });
  rotation.noteEvaluated(check, isGraphed);
  rotation.advance({
    nodes: nodes.map((node) => ({ ...node, role })),
    nowMs: 5_000,
    getReading: (_source, node) => (node?.name === reread ? { ...reading, atMs: 5_000 } : reading),
  });
  expect(rotation.reuse(check, 0, PASSING) === PASSING).toBe(expected);
});
