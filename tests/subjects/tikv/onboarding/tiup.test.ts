import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { loadTiup } from '../../../../subjects/tikv/onboarding/tiup.js';
import { withFiles } from '../../../src/playbooks/folder.js';

const TOPOLOGY = `
pd_servers:
  - &pd { host: 192.0.2.1, client_port: 2479 }
  - { <<: *pd, host: 192.0.2.2 }
tikv_servers:
  - &store { host: 192.0.2.3, port: 20161 }
  - { port: 20162, <<: *store }
tidb_servers:
  - &port { host: 192.0.2.4, port: 4100 }
  - &folder { host: 192.0.2.5, port: 4200, deploy_dir: /srv/sql }
  - { <<: [*port, *folder], host: 192.0.2.6 }
`;

it("applies merge keys as TiUP does: a server's own keys win, and then the first mapping", async () => {
  const { endpoints, hosts, services } = await withFiles({ 'topology.yaml': TOPOLOGY }, (folder) =>
    loadTiup(join(folder, 'topology.yaml')),
  );
  expect(endpoints).toEqual(['http://192.0.2.1:2479', 'http://192.0.2.2:2479']);
  expect(hosts.at(-1)).toMatchObject({ address: '192.0.2.3', services: ['tikv-20161', 'tikv-20162'] });
  expect(services[0]?.nodes[2]).toMatchObject({
    host: { address: '192.0.2.6' },
    unit: 'tidb-4100',
    configFiles: ['/srv/sql/conf/tidb.toml'],
  });
});
