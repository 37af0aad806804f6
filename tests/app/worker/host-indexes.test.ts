import { expect, it } from '@jest/globals';
import { HOST_FIELDS } from '../../../app/config/host-schema.js';
import { HostIndexes } from '../../../app/worker/host-indexes.js';

const ROOT = { name: 'web-1', address: '10.0.0.1', transport: 'ssh', sudo: true, access: 'repair' };

function openEstate(
  services: Record<string, { host?: object; snapshotInterval?: string; environment?: string; isPrivate?: true }>,
) {
  const subjects = Object.entries(services).map(([name, { host, ...rest }]) => ({
    name,
    environment: 'production',
    hosts: [{ ...ROOT, ...host }],
    ...rest,
  }));
  const contexts = new Map(
    subjects.map(({ name, hosts, ...rest }) => [
      name,
      { ...rest, subject: { name }, hostSettings: hosts, hosts: new Map([[hosts[0].name, {}]]), endpoints: () => ({}) },
    ]),
  );
  const indexes = new HostIndexes(
    { subjects, hosts: [], ownPaths: [] },
    { changeLog: { list: async () => ({ changes: [{ kind: 'edit', host: 'edited-1' }] }) }, secrets: [], now: () => 0 },
  );
  return (name: string) => indexes.openSight(contexts, name, contexts.get(name));
}

it('gives the services of a host one index, unless their logins have different rights', () => {
  const see = openEstate({
    shop: {},
    renamed: { host: { name: 'front' } },
    limited: { host: { access: 'read' } },
    user: { host: { ssh: { user: 'ann' } } },
    elsewhere: { host: { ssh: { jump: 'bastion' } } },
  });

  expect(see('renamed').findIndex('front')).toBe(see('shop').findIndex('web-1'));
  expect(new Set(['shop', 'limited', 'user', 'elsewhere'].map((name) => see(name).findIndex('web-1'))).size).toBe(4);
});

it('lists changed hosts first, and none that is closed or has snapshots turned off', async () => {
  const on = (name: string) => ({ host: { name, address: name } });
  const see = openEstate({
    shop: {},
    cache: {},
    dns: on('core-1'),
    other: on('edited-1'),
    db: on('db-1'),
    vault: { ...on('db-1'), isPrivate: true },
    preview: { ...on('test-1'), environment: 'staging' },
    quiet: { ...on('quiet-1'), snapshotInterval: 'off' },
  });

  expect((await see('shop').listOthers('web-1')).map(({ host }) => host)).toEqual(['edited-1', 'core-1']);
  expect([see('db').isOpen('db-1'), see('vault').isOpen('db-1')]).toEqual([false, true]);
});

it.each([
  [['/etc/app/*.cache', '/etc/**/tmp/'], true],
  [['/etc/{a,b}', '/etc/app/[a-f].conf'], true],
  [['/etc/[!a]'], false],
  [['/etc/app{1..3}'], false],
  [['/etc/[a-z][a-z][a-z]'], false],
  [Array(30).fill('/etc/[a-z]'), false],
  [['etc/app'], false],
  [['/etc/*a*a*a*b'], false],
  [Array(101).fill('/etc/a'), false],
])('checks `excludePaths` (case %#)', (paths, isValid) => {
  expect(HOST_FIELDS.excludePaths.safeParse(paths).success).toBe(isValid);
});
