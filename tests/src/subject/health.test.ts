import { expect, it } from '@jest/globals';
import { defineService } from '../../../src/subject/definition.js';
import { assessImpact, listGauges, listNodeStatuses } from '../../../src/subject/health.js';

const member = (id: string) => ({ id, alive: 'yes', impaired: null });
const service = defineService('db', [
  {
    name: 'test',
    nodes: () => ['a', 'b'].map((name) => ({ name, role: 'node', parameters: {} })),
    identity: () => [],
    quorum: () => ({ observedAt: '', groups: [], members: ['a', 'b', 'removed'].map(member), gap: null }),
    health: { assessClients: () => ({ tone: 'ok', text: 'Clients are being served.' }) },
  },
]);

const failing = (target: string, severity: string) => ({
  service,
  state: {},
  results: [{ invariant: 'up', known: true, broken: [{ target, severity, message: `${target} rejects writes` }] }],
});

it('shows a removed node that a check is still about, but does not count it', () => {
  const sample = failing('removed', 'high');
  expect(listNodeStatuses(sample).map(({ name }) => name)).toEqual(['a', 'b', 'removed']);
  expect(assessImpact(sample)).toMatchObject({ clients: { tone: 'ok' }, quorum: { text: '2 of 2 nodes are up.' } });
});

it('keeps one graph of the nodes that are up, also once their roles are known', () => {
  const sample = failing('a', 'high');
  const nodes = () => ['a', 'b'].map((name) => ({ name, role: `role of ${name}`, parameters: {} }));
  const gauges = listGauges({ ...sample, service: { ...service, nodes } });
  expect(gauges).toHaveLength(1);
  expect(gauges).toEqual(listGauges(sample));
});

it('names a critical failure beside clients that are still served', () =>
  expect(assessImpact(failing('a', 'critical')).clients).toEqual({
    tone: 'warning',
    text: 'Clients are being served. But a rejects writes.',
  }));
