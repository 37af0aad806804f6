import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { lookNextDoor } from '../../../app/worker/next-door.js';
import type { NeighbourChanges } from '../../../src/domain/drift/comparison.js';
import { describeToNeighbours } from '../../../src/drift/compare/neighbour.js';
import { DependencyGraph } from '../../../src/drift/connections/graph.js';
import type { Collection } from '../../../src/drift/snapshot/collect.js';
import { comparisonWith, minutesAgo } from '../../src/drift/comparisons.js';
import { diagnose } from '../../src/drift/diagnose.js';
import { buildSnapshot } from '../../src/drift/snapshots.js';

const deployed = (minutes: number): NeighbourChanges => ({
  isFailing: false,
  startedAt: minutesAgo(minutes),
  changes: [{ text: 'file /srv/app.py: changed', lines: ['+ leak()'], at: minutesAgo(minutes) }],
});

const SERVICES = [
  { name: 'shop', host: 'web-1', dependsOn: ['db'], found: deployed(90) },
  { name: 'db', host: 'db-1', found: deployed(90) },
  { name: 'links', host: 'web-2', dependsOn: ['db'], found: deployed(1) },
  { name: 'cache', host: 'web-1', found: null },
  { name: 'unrelated', host: 'web-3', found: deployed(1) },
  { name: 'vault', host: 'web-1', dependsOn: ['db'], found: deployed(1), isPrivate: true },
  { name: 'preview', host: 'web-1', dependsOn: ['db'], found: deployed(1), environment: 'staging' },
];

async function look(service: string, host: string, services = SERVICES) {
  const read: string[] = [];
  const contexts = services.map(({ name, host, found, ...rest }) => {
    const machines = new Map([[host, host]]);
    const listNodes = async () => [{ name: host, host, isUp: true }];
    const readChanges = async () => read.push(name) && found;
    const context = { environment: 'production', ...rest, subject: { name }, machines, physicalMachines: machines };
    return [name, { ...context, listNodes, readChanges, endpoints: () => ({}) } as unknown as SubjectContext] as const;
  });
  const memory = { read: async () => null, write: async () => {} };
  const graph = new DependencyGraph(
    SERVICES.map(({ name, dependsOn = [] }) => ({ name, dependsOn, memory })),
    () => 0,
  );
  return {
    nextDoor: await lookNextDoor(new Map(contexts), graph, { service, host, since: minutesAgo(60) }, Promise.resolve()),
    read,
  };
}

it("reads only the visible services on a node's host, its dependencies and their other clients", async () => {
  const { nextDoor, read } = await look('shop', 'web-1');
  expect(nextDoor).toMatchObject({
    changed: [{ service: 'links', ...deployed(1) }],
    unchanged: ['db/db-1'],
    unread: ['cache/web-1'],
  });
  expect(read.sort()).toEqual(['cache', 'db', 'links']);
});

it('lists a slow neighbour as unread instead of waiting for it', async () => {
  const found = sleep(4_000, deployed(1), { ref: false });
  const { nextDoor } = await look(
    'shop',
    'web-1',
    SERVICES.map((one) => (one.name === 'cache' ? { ...one, found } : one)),
  );
  expect(nextDoor).toMatchObject({ changed: [{ service: 'links' }], unread: ['cache/web-1'] });
});

it('does not read a visible service on a host that also runs a hidden one', async () => {
  const placed = SERVICES.map((one) => ({ ...one, hostSettings: [{ name: one.host, address: one.host }] }));
  expect((await look('db', 'db-1', placed)).read).toEqual(['links']);
});

it("shows a server its client's deploy, which the rules do not revert", async () => {
  const { nextDoor } = await look('db', 'db-1');
  expect(nextDoor?.changed).toMatchObject([{ service: 'links' }]);
  expect(diagnose({ differences: [], nextDoor })).toBeNull();
});

it("masks the neighbour's own secrets, and reports a write that its snapshot already includes", () => {
  const hunks = [{ line: 1, healthy: [], current: ['login horse-battery'] }];
  const differences = [{ kind: 'file', name: '/a', healthy: '', current: '', basis: 'snapshot', hunks }] as const;
  const snapshot = {
    ...buildSnapshot({ files: { '/b': '' } }),
    inodes: { '/b': { changedAtMs: Date.parse(minutesAgo(4)) } },
  };
  const collection = { snapshot, clock: { offsetMs: 60_000 }, secrets: ['horse-battery'] } as unknown as Collection;
  expect(describeToNeighbours({ ...comparisonWith({}), differences }, collection).changes).toMatchObject([
    { lines: ['+ login [redacted]'] },
    { text: expect.stringContaining('/b'), at: minutesAgo(5) },
  ]);
});
