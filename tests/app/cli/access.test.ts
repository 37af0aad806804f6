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
