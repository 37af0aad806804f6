import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, relative } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import type { InspectedHost } from '../../../app/cli/init-host/connect.js';
import { draftDataDirs } from '../../../app/cli/init-host/data.js';
import { draftPlain } from '../../../app/cli/init-host/plain.js';
import { parseSurvey } from '../../../app/cli/init-host/survey.js';
import { type ProbedUnit, probeUnit } from '../../../app/cli/init-host/units.js';
import { askForSource } from '../../../app/cli/init-questions.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { readIdentity } from '../../../src/config/identity.js';
import { withHome } from '../../src/evidence/home.js';
import { refusingServer, serveHttp } from '../../support/http-server.js';
import { startRecordedPd } from '../../support/recorded-pd.js';
import { runCli } from './command-runner.js';
import { createMockScreen } from './mock-screen.js';

interface MockUnit {
  readonly unit: string;
  readonly program: string;
  /** If omitted, the unit listens on no port. */
  readonly address?: string;
  /** If omitted, the unit runs on every host. */
  readonly host?: string;
  /** What `systemctl show` prints for its dependencies. A unit that has them was installed by a package. */
  readonly ties?: string;
}

/** Runs `medic init` on a machine whose `systemctl` and `ss` report these units. `null` is one without systemd. */
async function init(folder: string, units: readonly MockUnit[] | null, ...argv: string[]) {
  const print = (format: (unit: MockUnit) => string) =>
    units?.map((one) => `case "$ON" in ${one.host ?? '*'}) echo '${format(one)}';; esac`).join('\n');
  const programs = {
    sudo: 'exit 1',
    // Knows a host only with `-F`, and then runs the command here.
    ssh: `case " $* " in *" -F "*) ;; *) echo 'Host key verification failed.' >&2; exit 255;; esac
[ "$1" = -G ] && exec echo hostname 127.0.0.1
while [ "$1" != -- ]; do shift; done; export ON=$2; shift 2
[ $ON = dead ] && { echo 'Connection timed out' >&2; exit 255; }; exec sh -c "$*"`,
    systemctl: units
      ? `${units.map(({ unit, ties }) => (ties === undefined ? '' : `case "$*" in *FragmentPath*' ${unit}.service') exit;; *Wants*' ${unit}.service') exec echo '${ties}';; esac`)).join('\n')}
[ "$3" = FragmentPath ] && exec echo FragmentPath=/etc/unit
[ "$3" = --state=failed ] && exec echo cache.service
[ "$2" = --type=socket ] && exit
[ "$1" = show ] && exec echo MainPID=0\n${print(({ unit }) => `${unit}.service loaded`)}`
      : 'exit 1',
    ss: print(
      ({ unit, program, address }) =>
        `LISTEN 0 5 ${address} *:* users:(("${program}",pid=0,fd=3)) cgroup:/system.slice/${unit}.service <->`,
    ),
  };
  mkdirSync(join(folder, 'bin'), { recursive: true });
  for (const [name, body] of Object.entries(programs))
    writeFileSync(join(folder, 'bin', name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = `${join(folder, 'bin')}:${PATH}`;
  try {
    const { code, err } = await runCli(
      'init',
      '--out',
      join(folder, 'medic.yaml'),
      '--identity',
      join(folder, 'key'),
      ...argv,
    );
    return { code, err: err.join('\n') };
  } finally {
    process.env.PATH = PATH;
  }
}

describe('medic init without a terminal or a source', () => {
  it("drafts this machine's services: a known program by its type, and any other as a plain service", () =>
    withHome(async (folder) => {
      const pd = await startRecordedPd();
      const open = new URL(pd.members[0]!.clientUrl).host;
      const { address: closed } = await refusingServer();
      const { code } = await init(folder, [
        { unit: 'pd', program: 'pd-server', address: open },
        { unit: 'store', program: 'tikv-server', address: closed },
        { unit: 'Shop_API', program: 'node', address: open },
        { unit: 'shop.api', program: 'node', address: closed },
        { unit: 'ssh', program: 'sshd', address: closed },
      ]).finally(() => pd.close());
      expect(code).toBe(0);
      const { subjects } = await loadMedicConfig(join(folder, 'medic.yaml'));
      expect(subjects).toMatchObject([
        { name: 'tikv', type: 'tikv', autonomy: 'observe' },
        { name: 'shop-api', type: 'service', unit: 'Shop_API', port: Number(open.split(':')[1]) },
        { name: 'shop-api-2', unit: 'shop.api', hosts: [{ transport: 'local' }] },
      ]);
      expect(subjects[2]).not.toHaveProperty('port');
    }));

  it.each([
    ['has no systemd', null],
    ['has no listening service', []],
    ['has too many', Array.from({ length: 51 }, (_, n) => ({ unit: `u${n}`, program: 'p', address: '127.0.0.1:1' }))],
  ])('writes nothing if the machine %s', (_, units) =>
    withHome(async (folder) => {
      expect(await init(folder, units)).toEqual({ code: 1, err: expect.stringContaining('MEDIC_INIT_HOST') });
      expect(existsSync(join(folder, 'medic.yaml'))).toBe(false);
    }),
  );

  it('refuses to overwrite a file', () =>
    withHome(async (folder) => {
      writeFileSync(join(folder, 'medic.yaml'), 'mine');
      expect((await init(folder, [])).err).toContain('MEDIC_INIT_EXISTS');
      expect(readFileSync(join(folder, 'medic.yaml'), 'utf8')).toBe('mine');
    }));

  it('logs in with --ssh-config, and writes the file into the host', () =>
    withHome(async (folder) => {
      const config = join(folder, 'ssh_config');
      writeFileSync(config, '');
      const units = [{ unit: 'shop', program: 'node', address: '127.0.0.1:1' }];
      const refused = await init(folder, units, '--host', 'db');
      expect(refused).toEqual({ code: 1, err: expect.stringMatching(/host key.*--ssh-config/s) });
      expect((await init(folder, units, '--host', 'db', '--ssh-config', `${config}.missing`)).code).toBe(2);
      expect((await init(folder, units, '--ssh-config', config)).code).toBe(2);
      expect((await init(folder, units, '--host', 'db', '--ssh-config', relative('.', config))).code).toBe(0);
      const { subjects } = await loadMedicConfig(join(folder, 'medic.yaml'));
      expect(subjects[0]?.hosts).toMatchObject([{ address: '127.0.0.1', ssh: { address: 'db', config } }]);
    }));

  it.each(['two words', 'db:70000', 'ssh://db', ''])('rejects `--host %s`', (host) =>
    withHome(async (folder) => expect((await init(folder, [], `--host=${host}`)).code).toBe(2)),
  );
});

describe('medic init on several hosts', () => {
  const closed = '127.0.0.1:1';
  const login = (folder: string) => {
    writeFileSync(join(folder, 'ssh_config'), '');
    return ['--ssh-config', join(folder, 'ssh_config')];
  };

  it('drafts one service for each application of an inventory, although a host is down', () =>
    withHome(async (folder) => {
      const servers = [500, 200].map((status) => createServer((_, response) => response.writeHead(status).end()));
      for (const server of servers) await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const [broken, healthy] = servers.map((server) => `*:${(server.address() as AddressInfo).port}`);
      writeFileSync(join(folder, 'hosts'), '[web]\nweb\ndead\n[db]\ndb[1:2]');
      const units = [
        { host: 'web', unit: 'shop-a', program: 'python', address: broken },
        { host: 'web', unit: 'shop-b', program: 'python', address: healthy },
        ...['job@1', 'job@2', 'job@mail'].map((unit) => ({ host: 'web', unit, program: 'job' })),
        { host: 'web', unit: 'prometheus', program: 'prometheus', address: healthy },
        { host: 'db?', unit: 'mariadb', program: 'mariadbd', address: healthy },
        { unit: 'node_exporter', program: 'node_exporter', address: closed },
      ];
      const flags = ['--inventory', join(folder, 'hosts'), '--access', 'restart', ...login(folder)];
      const result = await init(folder, units, ...flags).finally(() => servers.map((server) => server.close()));
      expect(result).toEqual({
        code: 0,
        err: expect.stringMatching(/inspect dead.*failed units: cache on web.*returns 500.*medic access/s),
      });
      const { subjects, tools } = await loadMedicConfig(join(folder, 'medic.yaml'));
      expect(subjects).toMatchObject([
        { name: 'shop', autonomy: 'ask', nodes: [{ name: 'shop-a' }, { name: 'shop-b' }], sources: { page: {} } },
        { name: 'job', nodes: [{ unit: 'job@1' }, { unit: 'job@2' }] },
        { name: 'job-mail', hosts: [{ name: 'web', address: '127.0.0.1', access: 'restart' }] },
        { name: 'mariadb', use: 'mariadb', hosts: [{ name: 'db1' }, { name: 'db2' }] },
      ]);
      expect(subjects[3]).not.toHaveProperty('port');
      expect(tools).toEqual({ prometheus: { url: healthy?.replace('*', 'http://127.0.0.1') } });
      expect(readFileSync(join(folder, 'medic.yaml'), 'utf8')).toContain('hosts: { group: db }');
    }));

  it('drafts services, hosts, alerts and an approver of every kind of plan in one run', () =>
    withHome(async (folder) => {
      const rules = [{ type: 'alerting', name: 'Down', query: 'up == 0', health: 'ok' }];
      const result = [{ metric: { instance: 'web:9100' }, values: [[0, '1']] }];
      const data = { groups: [{ rules }], alerts: [], resultType: 'matrix', result };
      const prometheus = await serveHttp((_, response) => response.end(JSON.stringify({ status: 'success', data })));
      writeFileSync(join(folder, 'hosts'), 'web');
      const units = [
        { unit: 'shop', program: 'node', address: closed },
        { unit: 'broker', program: 'beam', address: closed, ties: 'Wants=mapper.socket cache.service' },
        { unit: 'mapper', program: 'mapper', address: closed, ties: 'Requires=mapper.socket' },
        { unit: 'cache', program: 'cache', address: closed, ties: '' },
      ];
      const run = (...flags: string[]) =>
        init(
          folder,
          units,
          '--inventory',
          join(folder, 'hosts'),
          '--prometheus',
          prometheus.origin,
          '--access',
          'repair',
          ...login(folder),
          ...flags,
        );
      const mistyped = await run('--stateless', 'shpo');
      const { code, err } = await run('--stateless', 'shop').finally(() => prometheus.close());
      expect([mistyped.code, code]).toEqual([2, 0]);
      expect(err).toMatch(
        /configuration files: broker, cache\..*helper mapper.*tie 1 of 1 alert rule.*a new key.*`alone: true`.*second person/s,
      );
      const config = await loadMedicConfig(join(folder, 'medic.yaml'));
      expect(config).toMatchObject({
        pollsAlerts: true,
        hosts: [{ name: 'web', access: 'repair', autonomy: 'ask' }],
        subjects: [{ name: 'shop', autonomy: 'ask', dataDirs: [] }, { name: 'broker' }, { name: 'cache' }],
        authority: {
          people: [{ key: (await readIdentity(join(folder, 'key')))?.publicKey, roles: ['approver'] }],
          roles: { approver: { approve: ['reversible', 'irreversible', 'unproven'], subjects: ['all'], alone: true } },
        },
      });
      expect(config.subjects[1]).not.toHaveProperty('dataDirs');
    }));

  it.each(['restart', 'repair'])('drafts a file with --access %s that passes doctor', (access) =>
    withHome(async (folder) => {
      const units = [{ unit: 'shop', program: 'node', address: closed }];
      await init(folder, units, '--host', 'a', '--access', access, '--stateless', 'shop', ...login(folder));
      const flags = ['--offline', '--all', '--home', folder, '--config', join(folder, 'medic.yaml')];
      const { code, out } = await runCli('doctor', ...flags);
      const rows = out.map((line) => line.split('\t')).filter(([check = '']) => /approv|^repairs/.test(check));
      expect([code, ...new Set(rows.map(([, state]) => state))]).toEqual([0, 'ok']);
      expect(rows).toContainEqual(['shop approvals', 'ok', expect.stringMatching(/irreversible steps: \S+ alone/)]);
      expect(rows).toContainEqual(['repairs', 'ok', expect.stringContaining('shop: partly')]);
    }),
  );

  it('creates no key for read access, and adds no approver to a file that says who approves', () =>
    withHome(async (folder) => {
      const [path, units] = [join(folder, 'medic.yaml'), [{ unit: 'shop', program: 'node', address: closed }]];
      await init(folder, units, '--host', 'a', ...login(folder));
      appendFileSync(path, 'roles: { approver: { approve: [reversible], subjects: [all] } }\n');
      expect((await init(folder, units, '--host', 'b', '--append', '--access', 'repair', ...login(folder))).code).toBe(
        0,
      );
      expect([(await loadMedicConfig(path)).authority.people, existsSync(join(folder, 'key'))]).toEqual([[], false]);
    }));

  it('follows a redirect to the TLS port, and keeps requesting the page from the plain one', async () => {
    const [cert, key] = ['pem', 'key'].map((end) => readFileSync(`tests/fixtures/tls/server.${end}`));
    const secure = createTlsServer({ cert, key }, (socket) => socket.on('error', () => {}).end());
    await new Promise<void>((resolve) => secure.listen(0, '127.0.0.1', resolve));
    const { port } = secure.address() as AddressInfo;
    const plain = await serveHttp((_, response) =>
      response.writeHead(301, { location: `https://shop:${port}/` }).end(),
    );
    const plainPort = Number(new URL(plain.origin).port);
    const unit = { unit: 'shop', program: 'node', isCustom: true, isIdle: false, dataDirs: [], serves: [] };
    const sockets = [plainPort, port].map((one) => ({ address: null, port: one }));
    const entry = { name: 'web', address: '127.0.0.1', transport: 'local' };
    const probed = await probeUnit({ ...unit, sockets }, { entry, units: [] } as unknown as InspectedHost);
    secure.close();
    await plain.close();
    const { lines } = await draftPlain([probed], { hosts: [], unusable: [], warnings: [] });
    expect(parse(lines.join('\n'))).toMatchObject({
      port,
      sources: { page: { http: `http://{{hostname}}:${plainPort}/` } },
    });
  });

  it('appends only new units, under free names, and leaves the access of known hosts alone', () =>
    withHome(async (folder) => {
      const shop = { unit: 'shop', program: 'node', address: closed };
      await init(folder, [shop], '--host', 'a', '--host', 'b', ...login(folder));
      const units = [shop, { unit: 'links', program: 'node' }];
      const flags = ['--host', 'b', '--host', 'c', '--append', '--access', 'repair', ...login(folder)];
      expect(await init(folder, units, ...flags)).toMatchObject({ code: 0 });
      expect((await init(folder, units, ...flags)).err).toContain('MEDIC_INIT_EXISTS');
      const { subjects } = await loadMedicConfig(join(folder, 'medic.yaml'));
      expect(
        subjects.map(({ name, hosts }) => [name, ...hosts.map(({ ssh, access }) => `${ssh?.address} ${access}`)]),
      ).toEqual([
        ['shop', 'a read', 'b read'],
        ['links', 'b read', 'c repair'],
        ['shop-2', 'c repair'],
      ]);
    }));
});

it('infers data directories, and declares that a service has none only if the user says so', async () => {
  const { units } =
    parseSurvey(`${['db', 'web', 'job', 'mail', 'api', 'cron'].map((name) => `unit ${name}.service 1 0 p`).join('\n')}
data db.service /var/lib/db`);
  const services = units.map((one) => ({
    name: one.unit,
    type: 'service',
    units: [one as ProbedUnit],
    lines: [],
    summary: '',
    needsDataDirs: true,
  }));
  const typed = ['no', 'none', '/srv/a, /srv/b', ''];
  const prompter = { ask: async () => typed.shift() ?? null };
  const drafted = await draftDataDirs(services, { stateless: ['cron'], prompter });
  expect(drafted.services.map(({ lines }) => parse(lines.join('\n'))?.dataDirs)).toEqual([
    ['/var/lib/db'],
    [],
    ['/srv/a', '/srv/b'],
    undefined,
    undefined,
    [],
  ]);
  expect(drafted.unknown).toEqual(['mail', 'api']);
  await expect(draftDataDirs(services, { stateless: ['db'], prompter })).rejects.toMatchObject({ code: 'MEDIC_USAGE' });
});

it('finds the units that a socket starts, and those that no package installed', () => {
  const { units } = parseSurvey(`unit api.service 10 0 api
file api.service FragmentPath=/usr/lib/systemd/system/api.service
unit links.service 20 0 links
file links.service FragmentPath=/etc/systemd/system/links.service
socket api.socket Accept=no Listen=[::]:81 (Stream) Triggers=api.service
socket web.socket Accept=no Listen=[::]:82 (Stream) Triggers=wiki.service
socket echo.socket Accept=yes Listen=0.0.0.0:83 (Stream) Triggers=
${[81, 82, 83].map((port) => `LISTEN 0 5 *:${port} *:* users:(("systemd",pid=1,fd=3))`).join('\n')}`);
  expect(units).toMatchObject([
    { unit: 'api', isCustom: false, isIdle: false, sockets: [{ port: 81 }] },
    { unit: 'links', isCustom: true, sockets: [] },
    { unit: 'wiki', isIdle: true, sockets: [{ port: 82 }] },
    { unit: 'echo.socket', sockets: [{ port: 83 }] },
  ]);
});

it("finds a socket's unit by its process or, without root, by a user that runs only one unit", () => {
  const survey = parseSurvey(`host db-1 1000
unit web.service 10 0 start.sh
unit db.service 20 103 postgres
unit a.service 30 104 a
unit b.service 40 104 b
LISTEN 0 5 [::]:80 [::]:* users:(("nginx",pid=11,fd=3)) ino:1
LISTEN 0 5 127.0.0.1%lo:5432 0.0.0.0:* uid:103 ino:2
LISTEN 0 5 *:9000 *:* uid:104 ino:3
process 11 1:name=systemd:/system.slice/web.service/workers
`);
  expect(survey).toMatchObject({
    units: [
      { unit: 'web', program: 'nginx', sockets: [{ address: null, port: 80 }] },
      { unit: 'db', program: 'postgres', sockets: [{ address: '127.0.0.1', port: 5432 }] },
      { unit: 'a', sockets: [] },
      { unit: 'b', sockets: [] },
    ],
    otherPorts: [9000],
  });
});

it.each([
  [[''], { flag: 'host', value: 'local' }],
  [['99', 'x', '2', '', 'ana@db-1'], { flag: 'host', value: 'ana@db-1' }],
  [['3', 'pd:2379'], { flag: 'pd', value: 'pd:2379' }],
  [['2'], null],
])('turns the answers %j into an option', async (answers, source) => {
  const typed = [...answers];
  expect(await askForSource({ ask: async () => typed.shift() ?? null }, createMockScreen().screen)).toEqual(source);
});
