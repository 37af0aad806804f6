import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { stringify } from 'yaml';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { listPacks } from '../../../app/config/packs.js';
import { withFile } from '../../src/config/config-file.js';
import { withHome } from '../../src/evidence/home.js';
import { refusingServer } from '../../support/http-server.js';
import { startRecordedPd } from '../../support/recorded-pd.js';
import { runCli } from './command-runner.js';

const TOPOLOGY = `global:
  user: tidb
  ssh_port: 22
  deploy_dir: /data/tidb-deploy
  enable_tls: true
server_configs:
  tikv: { raftstore.apply-pool-size: 4 }
pd_servers:
  - host: 10.0.1.4
  - host: 10.0.1.5
    client_port: 2389
tidb_servers:
  - host: 10.0.1.7
tikv_servers:
  - host: 10.0.1.4
    status_port: 20180
  - host: kv-9.example.com
    port: 20260
    config: { server.labels: { zone: z1 } }
tiflash_servers:
  - host: 10.0.1.6
monitoring_servers:
  - host: 10.0.1.8
`;

const init = (...argv: string[]) => runCli('init', ...argv);

describe('medic init', () => {
  it('turns a TiUP topology into a valid observe-only file that lists hosts with their units', () =>
    withHome(async (folder) => {
      const topology = join(folder, 'topology.yaml');
      writeFileSync(topology, TOPOLOGY);
      const path = join(folder, 'medic.yaml');
      expect(await init('--tiup', topology, '--subject', 'prod', '--out', path)).toEqual({
        code: 0,
        out: [path],
        err: [
          'prod: 2 PD endpoints, 4 hosts, autonomy observe',
          'prod-tidb: unit tidb-4000, 1 host, autonomy observe',
          'tools.prometheus: http://10.0.1.8:9090',
          `next: ./medic doctor --config ${path} · ./medic up --config ${path}`,
        ],
      });
      const { subjects, notify } = await loadMedicConfig(path);
      expect(notify).toEqual([]);
      expect(subjects).toMatchObject([
        {
          name: 'prod',
          environment: 'production',
          autonomy: 'observe',
          pd: {
            endpoints: ['https://10.0.1.4:2379', 'https://10.0.1.5:2389'],
            tls: { ca: { file: '/etc/medic/ca.pem' }, key: { file: '/etc/medic/medic.key' } },
          },
          hosts: [
            { name: 'h-10-0-1-4', address: '10.0.1.4', transport: 'none', services: ['pd-2379', 'tikv-20160'] },
            { name: 'h-10-0-1-5', address: '10.0.1.5', services: ['pd-2389'] },
            { name: 'h-kv-9-example-com', address: 'kv-9.example.com', services: ['tikv-20260'] },
            { name: 'h-10-0-1-6', address: '10.0.1.6', services: ['tiflash-9000'] },
          ],
        },
        {
          name: 'prod-tidb',
          type: 'service',
          autonomy: 'observe',
          unit: 'tidb-4000',
          port: 4000,
          dependsOn: ['prod'],
          dataDirs: [],
          configFiles: ['/data/tidb-deploy/tidb-4000/conf/tidb.toml'],
          hosts: [{ address: '10.0.1.7' }],
        },
      ]);
    }));

  it("drafts every component with TiUP's folders, and keeps the tools of two clusters apart", () =>
    withHome(async (folder) => {
      const [file, out] = [join(folder, 'topology.yaml'), join(folder, 'medic.yaml')];
      const host = '127.0.0.2';
      const topology = {
        global: { user: 'db', data_dir: '/data' },
        pd_servers: [{ host, ssh_port: 2022 }],
        tikv_servers: [{ host }],
        tiflash_servers: null,
        tidb_servers: [{ host }, { host, port: 4001, deploy_dir: '/opt/b', log_dir: 'out' }],
        cdc_servers: [{ host }, { host: '127.0.0.3', offline: true }],
        tiproxy_servers: [{ host }],
        monitoring_servers: [{ host, port: 1, external_alertmanagers: [{ host: '::1' }] }],
        grafana_servers: [{ host }],
      };
      writeFileSync(file, stringify(topology));
      expect((await init('--tiup', file, '--out', out)).err).toContain('left out: grafana_servers');
      const first = await loadMedicConfig(out);
      expect(first).toMatchObject({
        pollsAlerts: true,
        tools: { prometheus: { url: 'http://127.0.0.2:1' }, alertmanager: { url: 'http://[::1]:9093' } },
        hosts: [{ address: host, ssh: { port: 2022 } }],
        subjects: [
          { name: 'tikv' },
          {
            name: 'tidb',
            dependsOn: ['tikv'],
            nodes: [
              { unit: 'tidb-4000', port: 4000, configFiles: ['/home/db/deploy/tidb-4000/conf/tidb.toml'] },
              { unit: 'tidb-4001', port: 4001, logFiles: ['/opt/b/out/tidb.log', '/opt/b/out/tidb_stderr.log'] },
            ],
          },
          { name: 'ticdc', unit: 'cdc-8300', port: 8300, dataDirs: ['/data/cdc-8300'], dependsOn: ['tikv'] },
          { name: 'tiproxy', unit: 'tiproxy-6000', dependsOn: ['tidb'] },
        ],
      });
      writeFileSync(file, stringify(topology).replaceAll(host, '127.0.0.4'));
      await init('--tiup', file, '--out', out, '--append', '--service', 'west');
      const tools = { prometheus: { url: 'http://127.0.0.4:1' } };
      expect((await loadMedicConfig(out)).subjects).toMatchObject([
        ...first.subjects,
        ...['west', 'west-tidb', 'west-ticdc', 'west-tiproxy'].map((name) => ({ name, tools })),
      ]);
    }));

  it('queries a PD for its members and stores', () =>
    withHome(async (folder) => {
      const pd = await startRecordedPd();
      const path = join(folder, 'medic.yaml');
      const { code } = await init('--pd', pd.members[0]!.clientUrl, '--out', path);
      await pd.close();
      expect(code).toBe(0);
      const [subject] = (await loadMedicConfig(path)).subjects;
      expect([...subject!.pd.endpoints].sort()).toEqual(pd.members.map(({ clientUrl }) => clientUrl).sort());
      expect(subject!.hosts.map(({ address }) => address)).toEqual(['127.0.0.1', 'tikv0', 'tikv1', 'tikv2', 'tikv3']);
      expect(subject!.hosts[1]?.services).toEqual(['tikv-20160']);
      expect(readFileSync(path, 'utf8')).toContain('Generated from the PD of cluster 7713933192204896888');
    }));

  it('does not overwrite an existing file', () =>
    withFile('topology.yaml', TOPOLOGY, async (topology) => {
      const before = readFileSync(topology, 'utf8');
      const { code, err } = await init('--tiup', topology, '--out', topology);
      expect([code, err[0]]).toEqual([
        1,
        `MEDIC_INIT_EXISTS  ${topology} already exists. Pass --append to add to it, or a different --out.`,
      ]);
      expect(readFileSync(topology, 'utf8')).toBe(before);
    }));

  it('reports the line of a topology error, exits with 4 for an unreadable PD, and exits with 2 for both sources or neither', async () => {
    await withFile('topology.yaml', TOPOLOGY.replace('client_port: 2389', 'client_port: x'), async (topology) => {
      const { code, err } = await init('--tiup', topology, '--out', `${topology}.out`);
      expect([code, err[0]]).toEqual([
        1,
        `MEDIC_CONFIG_INVALID  ${topology}:11:18  \`pd_servers[1].client_port\` must be a number, not \`x\`. Fix the line shown.`,
      ]);
    });
    const { origin } = await refusingServer();
    expect(await init('--pd', origin, '--out', 'nowhere.yaml')).toMatchObject({
      code: 4,
      err: [expect.stringMatching(/^MEDIC_PD_UNREADABLE .*connection refused/)],
    });
    expect((await init('--host', 'a', '--pd', 'x')).code).toBe(2);
    expect((await init('--pd', 'x', '--tiup', 'y')).code).toBe(2);
    expect(await init('--pd', 'not-an-address')).toMatchObject({
      code: 2,
      err: ['MEDIC_USAGE  pd.endpoints[0] must be an address like `https://10.0.1.4:2379`. See `./medic init --help`.'],
    });
  });

  it("reads a cluster from TiUP's storage, with its certificates, login and name", () =>
    withTiup(META, async ({ home, folder }) => {
      const path = join(home, 'my files', 'medic.yaml');
      mkdirSync(join(home, 'my files'));
      expect(await init('--tiup-cluster', 'Prod_East', '--out', path)).toEqual({
        code: 0,
        out: [path],
        err: [
          'prod-east: 2 PD endpoints, 2 hosts, autonomy observe',
          `next: ./medic doctor --config '${path}' · ./medic up --config '${path}'`,
        ],
      });
      const [subject] = (await loadMedicConfig(path)).subjects;
      expect(subject!.pd).toEqual({
        endpoints: ['https://[fd00:77::11]:2379', 'https://192.168.7.12:2379'],
        tls: {
          ca: { file: join(folder, 'tls', 'ca.crt') },
          cert: { file: join(folder, 'tls', 'client.crt') },
          key: { file: join(folder, 'tls', 'client.pem') },
        },
      });
      const identity = join(folder, 'ssh', 'id_rsa');
      expect(subject!.hosts).toMatchObject([
        { address: 'fd00:77::11', ssh: { user: 'db', port: 2022, identity }, systemd: 'user' },
        { address: '10.0.7.12', ssh: { user: 'db', port: 2023, address: '192.168.7.12', identity }, systemd: 'user' },
      ]);
      expect(subject!.hosts.map(({ services }) => services)).toEqual([['pd-2379', 'tikv-20160'], ['pd-2379']]);
    }));

  it("lists TiUP's clusters when the requested one does not exist", () =>
    withTiup(META, async ({ home }) => {
      expect(await init('--tiup-cluster', 'staging', '--out', join(home, 'x.yaml'))).toMatchObject({
        code: 1,
        err: [
          expect.stringMatching(
            /^MEDIC_TIUP_UNKNOWN {2}cluster staging not found in .*clusters; available clusters: Prod_East\. /,
          ),
        ],
      });
    }));

  it('rejects a private key given as the CA certificate, whatever the file name, and writes nothing', () =>
    withTiup(META, async ({ home }) => {
      const [ca, out] = [join(home, 'ca.crt'), join(home, 'x.yaml')];
      copyFileSync('tests/fixtures/tls/client.key', ca);
      for (const source of [
        ['--tiup-cluster', 'Prod_East'],
        ['--pd', 'https://127.0.0.1:1'],
      ])
        expect(await init(...source, '--ca', ca, '--out', out)).toMatchObject({
          code: 1,
          err: [
            expect.stringContaining(
              `MEDIC_TLS_UNUSABLE  ${ca} contains a private key, but must contain the CA certificate.`,
            ),
          ],
        });
      expect(existsSync(out)).toBe(false);
    }));

  it('writes no file that would fail validation', () =>
    withFile('topology.yaml', TOPOLOGY, async (topology) => {
      const out = `${topology}.out`;
      const { code, err } = await init('--tiup', topology, '--subject', 'Prod East', '--out', out);
      expect([code, err[0]]).toEqual([
        2,
        expect.stringContaining('must be a short name like `prod-east`, not `Prod East`'),
      ]);
      expect(existsSync(out)).toBe(false);
    }));

  it('accepts a PD address without a scheme, as pd-ctl does', () =>
    withHome(async (folder) => {
      const pd = await startRecordedPd();
      const path = join(folder, 'medic.yaml');
      const { host, origin } = new URL(pd.members[0]!.clientUrl);
      const { code } = await init('--pd', host, '--out', path);
      await pd.close();
      expect(code).toBe(0);
      expect((await loadMedicConfig(path)).subjects[0]!.pd.endpoints).toContain(origin);
    }));

  it('writes a file that the loader accepts, for any addresses', () =>
    fc.assert(
      fc.asyncProperty(
        fc.array(fc.oneof(fc.domain(), fc.ipV4(), fc.ipV6()), { minLength: 1, maxLength: 4 }),
        fc.uniqueArray(fc.oneof(fc.domain(), fc.ipV4(), fc.ipV6()), { maxLength: 4 }),
        fc.boolean(),
        async (pds, stores, isTls) => {
          const topology = stringify({
            global: { enable_tls: isTls },
            pd_servers: pds.map((host) => ({ host })),
            tikv_servers: [...stores, 'kv'].map((host) => ({ host })),
            tidb_servers: [...pds, ...pds].map((host, at) => ({ host, port: 14_000 + at })),
            monitoring_servers: stores.map((host) => ({ host })),
          });
          const medic = await withFile('topology.yaml', topology, async (file) => {
            expect((await init('--tiup', file, '--out', `${file}.out`)).code).toBe(0);
            return loadMedicConfig(`${file}.out`);
          });
          const hosts = medic.subjects[0]!.hosts.map(({ address }) => address);
          for (const host of [...pds, ...stores]) expect(hosts).toContain(host.toLowerCase());
          expect(medic.subjects[0]!.pd.endpoints).toHaveLength(pds.length);
        },
      ),
      { numRuns: 30, seed: 7 },
    ));
});

/** The metadata that `tiup cluster` stores for a TLS cluster whose units run under the user's own systemd. */
const META = `user: db
tidb_version: v8.5.1
topology:
  global:
    user: tidb
    ssh_port: 2022
    enable_tls: yes
    systemd_mode: user
  pd_servers:
    - host: "[fd00:77::11]"
      client_port:
    - host: 10.0.7.12
      manage_host: 192.168.7.12
      ssh_port: 2023
  tikv_servers:
    - host: fd00:77::11
`;

/** Runs `work` with `TIUP_HOME` set to a directory that contains one cluster. */
const withTiup = <T>(meta: string, work: (at: { home: string; folder: string }) => Promise<T>) =>
  withHome(async (home) => {
    const folder = join(home, 'storage', 'cluster', 'clusters', 'Prod_East');
    for (const name of ['tls', 'ssh']) mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, 'meta.yaml'), meta);
    for (const name of ['tls/ca.crt', 'tls/ca.pem', 'tls/client.crt', 'tls/client.pem', 'ssh/id_rsa'])
      writeFileSync(join(folder, name), '');
    const before = process.env.TIUP_HOME;
    process.env.TIUP_HOME = home;
    try {
      return await work({ home, folder });
    } finally {
      if (before === undefined) delete process.env.TIUP_HOME;
      else process.env.TIUP_HOME = before;
    }
  });

describe('medic init --template', () => {
  it('writes an entry for each pack into one file, with the access that it needs', () =>
    withHome(async (folder) => {
      const path = join(folder, 'medic.yaml');
      writeFileSync(path, 'version: 1 # mine\n');
      for (const pack of listPacks())
        expect((await init('--template', pack, '--service', `my-${pack}`, '--out', path, '--append')).code).toBe(0);
      expect((await loadMedicConfig(path)).subjects).toMatchObject(
        listPacks().map((use) => ({ name: `my-${use}`, use, type: 'service', autonomy: 'ask' })),
      );
      const text = readFileSync(path, 'utf8');
      for (const line of ['# mine', 'not for managed failover', 'medic access']) expect(text).toContain(line);
    }));

  it('asks for an approver before it recommends doctor', () =>
    withHome(async (folder) => {
      const { err } = await init('--template', 'nginx', '--out', join(folder, 'medic.yaml'));
      expect(err.join('\n')).toMatch(/^first: .*auth create-identity.*^next: .*doctor/ms);
    }));

  it('lists the templates for an unknown name', async () => {
    expect(await init('--template', '../mysql')).toMatchObject({
      code: 2,
      err: [expect.stringContaining(listPacks().join(', '))],
    });
  });

  it.each([[[]], [['--append']]])('leaves a file that has the service unchanged, with %j', (flags) =>
    withHome(async (folder) => {
      const path = join(folder, 'medic.yaml');
      await init('--template', 'nginx', '--out', path);
      const before = readFileSync(path, 'utf8');
      expect((await init('--template', 'nginx', '--out', path, ...flags)).err[0]).toContain('MEDIC_INIT_EXISTS');
      expect(readFileSync(path, 'utf8')).toBe(before);
    }),
  );
});
