import { expect, it } from '@jest/globals';
import { DependencyGraph } from '../../../src/drift/connections/graph.js';
import { DependencyLearner } from '../../../src/drift/connections/learner.js';
import { SOCKETS_COMMAND } from '../../../src/drift/connections/sockets.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { buildBaseline, buildSnapshot } from './snapshots.js';

const DAY_MS = 86_400_000;
const unit = (name: string) => `/system.slice/${name}.service`;
const SERVICES = { app: 'web', cache: 'web', db: 'db', managed: null };
const TABLES = {
  web: `address 127.0.0.1\naddress 10.0.0.1\nlisten 127.0.0.1:11211 ${unit('cache')}`,
  db: `address 127.0.0.1\naddress 10.0.0.2\naddress fd00::2\nlisten *:3306 ${unit('db')}`,
};

interface Scene {
  web?: string;
  db?: string;
  /** The application's startup file. */
  config?: string;
  peers?: string[];
  node?: Partial<NodeDescription>;
}

/** Each service is monitored by a worker of its own, so that they share only the store. */
function createEstate(scene: Scene) {
  let nowMs = DAY_MS;
  const now = () => nowMs;
  const stored = new Map<string, unknown>();
  const openGraph = (names = Object.keys(SERVICES)) =>
    new DependencyGraph(
      names.map((name) => ({
        name,
        dependsOn: [],
        memory: { read: async () => stored.get(name), write: async (value) => void stored.set(name, value) },
      })),
      now,
    );
  const openHost = (name: 'web' | 'db'): Host => ({
    name,
    isRemote: true,
    async run({ command, sink }) {
      expect(command).toBe(SOCKETS_COMMAND);
      sink?.(Buffer.from(`${scene[name] ?? ''}\n${TABLES[name]}`));
      return { ...EMPTY_OUTCOME, exitCode: 0 };
    },
  });
  async function learn(afterMs = 0) {
    nowMs += afterMs;
    for (const [name, host] of Object.entries(SERVICES).reverse()) {
      const snapshot = buildSnapshot({ files: { '/conf': (name === 'app' && scene.config) || '' } });
      const lines = { ...snapshot.lines, '/etc/hosts': ['10.0.0.2 db.internal'] };
      const runner = { kind: 'systemd', name, isUserUnit: false } as const;
      const node = {
        name,
        role: null,
        sudo: false,
        runner,
        isUp: true,
        addresses: [],
        ...(name === 'app' && scene.node),
      };
      await new DependencyLearner({
        name,
        graph: openGraph(),
        hosts: new Map((['web', 'db'] as const).map((one) => [one, openHost(one)])),
        machines: new Map(['web', 'db'].map((one) => [one, one])),
        store: { read: async () => buildBaseline({ ...snapshot, lines }) },
        now,
      }).learn(host ? [{ ...node, host }] : [], host ? (name === 'app' && scene.peers) || [] : ['10.0.0.7:6379']);
    }
    const graph = openGraph();
    expect(await graph.listDependencies('cache')).toEqual([]);
    return [(await graph.listDependencies('app')).map(({ service }) => service), graph.describe('app').hostUses];
  }
  return { learn, openGraph };
}

const OPEN = `out 10.0.0.2:3306 ${unit('app')}`;
const CLOSED = 'out 10.0.0.2:3306 ';
const CONTAINER = { runner: { kind: 'container', name: 'app', engine: 'docker', isHost: true } } as const;

it.each<[string, Scene, string[], string[]]>([
  ['an open connection', { web: OPEN }, ['db'], []],
  ['IPv6', { web: `out [fd00::2]:3306 ${unit('app')}` }, ['db'], []],
  ['a mapped address', { web: `out [::ffff:10.0.0.2]:3306 ${unit('app')}` }, ['db'], []],
  ['a server without host access', { web: `out 10.0.0.7:6379 ${unit('app')}` }, ['managed'], []],
  ['a container', { web: 'isolated\nout 10.0.0.2:3306 /docker/1f', node: CONTAINER }, ['db'], []],
  ["another container on the host's network", { web: 'out 10.0.0.2:3306 /docker/1f', node: CONTAINER }, [], []],
  ['a closed connection that nothing names', { web: CLOSED, config: '# db.internal' }, [], ['db']],
  ['a closed connection to a named host', { web: CLOSED, config: 'DB_HOST=db.internal' }, ['db'], []],
  ['a closed connection to a named port', { web: CLOSED, config: 'url: mysql://sql.test:3306/a' }, ['db'], []],
  ["the name of a peer's host", { web: CLOSED, config: 'db.internal', peers: ['10.0.0.2:80'] }, [], ['db']],
  [
    'a name that an open connection explains',
    { web: `${CLOSED}\nout 10.0.0.2:25 ${unit('app')}`, config: 'db.internal' },
    [],
    ['db'],
  ],
  ['another port of a named host', { web: CLOSED, config: 'db.internal:9100' }, [], ['db']],
  ['a connection that the server closed', { db: 'in 10.0.0.2:3306 10.0.0.1', config: '10.0.0.2' }, ['db'], []],
  ['a local connection', { web: 'in 127.0.0.1:11211 127.0.0.1', config: "('localhost', 11211)" }, ['cache'], []],
  ['a name without a connection', { config: 'db.internal:3306' }, [], []],
  ["another unit's connection", { web: `out 10.0.0.2:3306 ${unit('backup')}`, config: 'db.internal' }, [], []],
  ['an unknown address', { web: `out 192.0.2.9:3306 ${unit('app')}` }, [], []],
  ["another host's loopback", { web: `out 127.0.0.1:3306 ${unit('app')}` }, [], []],
  ["a probe from Medic's machine", { web: `medic 10.0.0.1\n${CLOSED}`, config: 'db.internal' }, [], []],
  ['a probe that the server closed', { db: 'medic 10.0.0.1\nin 10.0.0.2:3306 10.0.0.1' }, [], []],
])('learns no more than it can observe from %s', async (_, scene, uses, hostUses) => {
  expect(await createEstate(scene).learn()).toEqual([uses, hostUses]);
});

it('remembers a dependency through restarts and an outage, and forgets one that is no longer used', async () => {
  const scene: Scene = { web: OPEN };
  const { learn } = createEstate(scene);
  await learn();
  scene.web = '';
  expect(await learn(7 * DAY_MS)).toEqual([['db'], []]);
  scene.node = { isUp: false };
  expect(await learn(7 * DAY_MS)).toEqual([['db'], []]);
  scene.node = {};
  expect(await learn()).toEqual([[], []]);
});

it('drops a dependency on a service that has left the environment', async () => {
  const { learn, openGraph } = createEstate({ web: OPEN });
  await learn();
  expect(await openGraph().listDependencies('app')).toEqual([{ service: 'db', isObserved: true }]);
  expect(await openGraph(['app']).listDependencies('app')).toEqual([]);
});
