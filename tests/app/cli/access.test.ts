import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { listHostSetups } from '../../../app/cli/access.js';
import { buildAccessPlay, buildAccessScript } from '../../../app/cli/access-script.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { listPacks } from '../../../app/config/packs.js';
import { sanitizeForDisplay } from '../../../src/domain/text/clean.js';
import { describeAccess } from '../../../src/host/access.js';

const host = (name: string, access: string) => ({ name, address: `${name}.test`, transport: 'ssh', access });
const load = (...subjects: object[]) =>
  parseMedicConfig({
    path: 'medic.yaml',
    text: JSON.stringify({ version: 1, subjects: subjects.map((one) => ({ environment: 'test', ...one })) }),
  });
const service = (name: string, ...hosts: object[]) => ({ name, type: 'service', unit: name, hosts });
const config = load(service('shop', host('a', 'restart'), host('b', 'read')), service('links', host('a', 'restart')));

it("grants each host its own level, for all of its services' units", () => {
  const setups = listHostSetups(config, undefined, { user: 'ops' });
  expect(setups.map(({ grants }) => grants.filter((one) => / restart /.test(one)))).toEqual([
    ['systemctl restart shop', 'systemctl restart links'],
    [],
  ]);
  expect(parse(buildAccessPlay(setups)).map(({ hosts }) => hosts)).toEqual([['a'], ['b']]);
  expect(describeAccess(config.hosts)).toMatch(/^On b, no step.*\nOn a, steps can only start/);
});

it.each(listPacks())('prints a script for %s that grants no shell, and that masking leaves intact', (use) => {
  const packed = load({ name: 'db', use, hosts: ['a', 'b', 'c'].map((name) => host(name, 'restart')) });
  const setups = listHostSetups(packed, undefined, { user: 'ops' });
  expect(setups[0].grants.filter((one) => /^\S*\b(ba)?sh\b/.test(one))).toEqual([]);
  const lines = `${buildAccessScript(setups)}\n${buildAccessPlay(setups)}`.split('\n');
  expect(lines.filter((line) => sanitizeForDisplay(line, { known: [] }) !== line)).toEqual([]);
});

it.each([{ user: "o'ps" }, { user: 'ALL' }, { host: 'c' }])('rejects %j', (options) => {
  expect(() => listHostSetups(config, 'read', options)).toThrow(expect.objectContaining({ code: 'MEDIC_USAGE' }));
});

it.each([
  ['an address', { name: 'b', ssh: { jump: 'other.test' } }, ['a', 'b']],
  ['a name', { address: 'b.test' }, ['a.test', 'b.test']],
])("does not grant one machine's level to another that shares %s", (_, other, [first, second]) => {
  const twins = load(service('live', host('a', 'read')), service('trial', { ...host('a', 'repair'), ...other }));
  expect(listHostSetups(twins, undefined, { user: 'ops' })).toMatchObject([
    { names: [first], level: 'read' },
    { names: [second], level: 'repair' },
  ]);
});

it('writes one set of rules for a login, however its services name the user', () => {
  const named = { ...host('a', 'read'), ssh: { user: 'ops' } };
  const mixed = load(service('shop', host('a', 'restart')), service('links', named));
  expect(listHostSetups(mixed, undefined, { user: 'ops' })).toMatchObject([{ level: 'restart' }]);
});

it('tells a model that a query needs sudo even where steps run as root', () => {
  const host = { name: 'a', address: 'a.test', transport: 'ssh', services: [], sudo: true, access: 'repair' } as const;
  expect(describeAccess([host])).toMatch(/query or probe .* `sudo -n`/);
  expect(describeAccess([host])).toContain('a root-owned file');
  expect(describeAccess([{ ...host, readAsRoot: false }])).toContain('`sudo -n` reads only service logs');
});
