import { describe, expect, it } from '@jest/globals';
import { buildLayout } from '../../../subjects/service/layout.js';
import { SERVICE_ONBOARDING } from '../../../subjects/service/onboarding.js';
import { parseService, THREE_NODES } from './states.js';

const HOST = 'hosts: [{ name: a, address: 10.0.0.1, transport: ssh }]';

describe('a service in medic.yaml', () => {
  it('has one node on each host by default, of which all but one must stay up', () => {
    const { nodes, minUp } = buildLayout(parseService(...THREE_NODES));
    expect(minUp).toBe(2);
    expect(nodes.map(({ name, address, service }) => [name, address, service?.name])).toEqual([
      ['db-1', '10.0.0.1:5000', 'db'],
      ['db-2', '10.0.0.2:5000', 'db'],
      ['db-3', '10.0.0.3:5000', 'db'],
    ]);
  });

  it('lets a node override the defaults, and derives the units that doctor checks from the nodes', () => {
    const settings = parseService(
      'hosts:',
      '  - { name: a, address: "fd00::1", transport: ssh }',
      '  - { name: b, address: 10.0.0.2, transport: ssh, containers: podman }',
      'unit: db.service',
      'port: 5000',
      'nodes: [{ host: a, role: primary }, { name: copy, host: b, container: db-copy, port: 5001 }]',
    );
    expect(buildLayout(settings).nodes).toMatchObject([
      { name: 'a', role: 'primary', address: '[fd00::1]:5000', service: { name: 'db' } },
      { name: 'copy', role: 'node', address: '10.0.0.2:5001', service: { name: 'db-copy', engine: 'podman' } },
    ]);
    expect(SERVICE_ONBOARDING.listHosts?.(settings).map(({ services }) => services)).toEqual([['db'], ['db-copy']]);
  });

  it.each([
    [
      'an unknown host',
      [HOST, 'unit: db', 'nodes: [{ host: b }]'],
      /:8:21 .*must be the name of a host \(a\), not `b`/,
    ],
    ['a misspelt key', [HOST, 'unit: db', 'datadirs: [/x]'], /:8:5 .*Did you mean `dataDirs`/],
    ['too many required nodes', [HOST, 'unit: db', 'minUp: 2'], /:8:12 .*at most the number of nodes, which is 1/],
    ['a unit and a container', [HOST, 'unit: db', 'container: db'], /:8:16 .*cannot be combined with `unit`/],
    ['a container without an engine', [HOST, 'container: db'], /:7:16 .*needs `containers: docker`/],
    ['a node with nothing to observe', [HOST], /:6:13 .*cannot be monitored/],
    ['no hosts', ['port: 80'], /:3:5 .*must list at least one host/],
    ['a unit name with shell syntax', [HOST, 'unit: "db; id"'], /:7:11 .*must be a systemd unit name/],
    ['a relative path', [HOST, 'unit: db', 'logFiles: [db.log]'], /:8:16 .*must be an absolute path/],
    [
      'a file that contains secrets',
      [HOST, 'unit: db', 'configFiles: [/srv/.env]'],
      /:8:19 .*treats this path as a secret/,
    ],
    ['the same name twice', [HOST, 'unit: db', 'nodes: [{ host: a }, { host: a }]'], /:8:26 .*must be unique/],
    [
      'the same unit twice',
      [HOST, 'unit: db', 'nodes: [{ host: a }, { name: b, host: a }]'],
      /:8:26 .*has the same host and `unit` as a/,
    ],
    [
      'units listed on the host',
      ['hosts: [{ name: a, address: h, services: [db] }]', 'port: 80'],
      /:6:46 .*set `unit` or `container` instead/,
    ],
    [
      'ten times as many nodes as the limit',
      [HOST, `nodes: [${Array.from({ length: 2_000 }, (_, n) => `{ name: n${n}, host: a, port: ${n + 1} }`).join()}]`],
      /:7:12 .*200/,
    ],
  ])('reports %s with its line and column', (_, lines, message) => {
    expect(() => parseService(...lines)).toThrow(message);
  });
});
