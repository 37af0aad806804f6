import { expect, it } from '@jest/globals';
import { approvalFindings } from '../../../app/cli/doctor/approvals.js';
import { estateFindings } from '../../../app/cli/doctor/estate.js';
import { planImplicitSubjects, watchesEstate } from '../../../app/config/implicit-subjects.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { parseTicketId } from '../../../src/domain/ids.js';

const read = (settings: object) =>
  parseMedicConfig({ path: 'medic.yaml', text: JSON.stringify({ version: 1, ...settings }) });
const tools = { prometheus: { url: 'http://127.0.0.1:9090' } };
const hosts = [{ name: 'db-1', address: '127.0.0.2' }];
const shop = { name: 'shop', type: 'service', port: 80, hosts };

it.each([
  [{}, false, undefined, []],
  [{ tools }, true, true, ['ok']],
  [{ hosts }, true, undefined, ['absent']],
  [{ tools, subjects: [shop] }, true, undefined, []],
  [{ tools, subjects: [shop], alerts: { poll: true } }, true, true, ['ok']],
])('decides what %j watches', async (settings, isWatched, polls, states) => {
  const config = read(settings);
  expect([watchesEstate(config), config.pollsAlerts]).toEqual([isWatched, polls]);
  expect((await estateFindings(config, 'files')).map(({ state }) => state)).toEqual(states);
});

it('gives each machine a subject whose name no service can take', () => {
  const other = { ...shop, name: 'links', hosts: [{ name: 'db-1', address: '127.0.0.3' }] };
  const config = read({ subjects: [shop, other] });
  const names = config.hosts.map((host) => planImplicitSubjects(config).placeHost(host).subject);
  expect(new Set(names).size).toBe(2);
  for (const name of names) {
    expect(parseTicketId(`${name}/3`)).toEqual({ subject: name, number: 3 });
    expect(() => read({ subjects: [{ ...shop, name }] })).toThrow('short name');
  }
});

it('does not guess the environment of an alert that names no host', () => {
  const getEnvironment = (...names: string[]) => {
    const listed = names.map((name, at) => ({ name, environment: name, address: `127.0.0.${at + 2}` }));
    return planImplicitSubjects(read({ hosts: listed })).byName.get('alerts.other')?.environment;
  };
  expect([getEnvironment('staging'), getEnvironment('staging', 'production')]).toEqual(['staging', undefined]);
});

it("borrows a service's cluster, unless it is private or one of several", () => {
  const inPods = (name: string, port: number, more = {}) => ({
    name,
    type: 'service',
    kubernetes: { namespace: name, url: `https://127.0.0.1:${port}`, workloads: [`deployment/${name}`] },
    ...more,
  });
  const place = (namespace: string, ...subjects: object[]) =>
    planImplicitSubjects(read({ subjects })).placeWorkload({ namespace }).subject;
  expect(place('mail', inPods('shop', 1))).toBe('alerts.k8s.shop');
  expect(place('pay', inPods('shop', 1), inPods('pay', 2))).toBe('alerts.k8s.pay');
  expect(place('mail', inPods('shop', 1), inPods('pay', 2))).toBe('alerts.k8s');
  expect(place('pay', inPods('shop', 1), inPods('pay', 1, { private: true }))).toBe('alerts.other');
});

it('reports a host whose repairs nobody can approve, and leaves the autonomy of its services alone', () => {
  const config = read({ hosts: [{ ...hosts[0], autonomy: 'ask' }], subjects: [{ ...shop, hosts: ['db-1'] }] });
  expect(approvalFindings(config)).toMatchObject([{ check: 'host.db-1 approvals', state: 'fix' }]);
});
