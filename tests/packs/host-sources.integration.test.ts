import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { withHome } from '../src/evidence/home.js';
import { openPack } from './open-pack.js';

it.each([
  ['ETCD_DATA_DIR=DIR', false],
  ['ETCD_DATA_DIR="DIR/"', false],
  ["data-dir: 'DIR' # local", false],
  ['ExecStart=/usr/bin/etcd --data-dir DIR --name a', false],
  ['ETCD_DATA_DIR=DIR.etcd', undefined],
  ['ETCD_DATA_DIR=DIR/a', undefined],
  ['ETCD_DATA_DIR=/mntDIR', undefined],
  ['ExecStart=/usr/bin/etcd --data-dir=/srv/etcd --wal-dir DIR', undefined],
])("counts etcd's data as lost only if the empty directory is the one in %s", (line, hasData) =>
  withHome(async (folder) => {
    const params = { dataDir: join(folder, 'default'), configFile: join(folder, 'etcd.conf') };
    mkdirSync(params.dataDir);
    writeFileSync(params.configFile, line.replace(/(?<!_)DIR/, params.dataDir));
    const { read } = await openPack({ use: 'etcd', params }, { mocks: { systemctl: 'true' } });
    expect((await read('has_data')).value).toBe(hasData);
    mkdirSync(join(params.dataDir, 'member'));
    expect((await read('has_data')).value).toBe(true);
  }),
);

it.each([
  ['scope: "17/orders" # live\npassword: hunter2\n', '17/orders'],
  ['password: hunter2\n', ''],
  [null, 'no such file'],
])("reads only the scope from Patroni's file: %j", (text, value) =>
  withHome(async (folder) => {
    const configFile = join(folder, 'patroni.yml');
    if (text !== null) writeFileSync(configFile, text);
    const { read } = await openPack({ use: 'patroni', params: { configFile } });
    expect(await read('config_scope')).toMatchObject({ value });
  }),
);

describe.each([
  [219, '', "*_PID=42|*'--since 2030-01-01 10:00:00'"],
  [252, 'InvocationID=abc', '*_SYSTEMD_INVOCATION_ID=abc'],
])('with the properties of systemd %d, and no `--value`', (_, invocation, latestRun) => {
  const properties = `MainPID=0 ExecMainPID=42 'InactiveExitTimestamp=Tue 2030-01-01 10:00:00 UTC' ${invocation}`;
  const mocks = {
    systemctl: `test "$1 $2 $#" = 'show -p 4' && printf '%s\n' ${properties} | sed -n "/^$3=/p"`,
    journalctl: `case "$*" in ${latestRun}) echo 'wal: crc mismatch'; echo 'bind() to 0.0.0.0:80 failed (98: in use)' ;; esac`,
    ss: `test "$*" = '-ltn sport = :80' && echo State && echo 'LISTEN 0 5 *:80 *:*'`,
    sudo: 'echo test is successful',
  };

  it.each([
    ['etcd', 'last_run', 'wal: crc mismatch'],
    ['nginx', 'listener', '*:80'],
    ['nginx', 'config', { running: 'no' }],
  ])('the %s pack reads %s', async (use, source, value) => {
    expect(await (await openPack({ use }, { mocks })).read(source)).toMatchObject({ value });
  });
});

it.each([
  ['http', 8080, ['443']],
  ['http', 443, ['443']],
  ['https', 8443, ['8443', '443']],
])('asks nginx, declared as %s on port %d, for a certificate only on %j', (scheme, port, asked) =>
  withHome(async (configDir) => {
    writeFileSync(join(configDir, 'nginx.conf'), 'ssl_certificate /etc/site.pem;\n');
    const calls = join(configDir, 'calls');
    const mocks = { timeout: `echo "$*" >> ${calls}`, openssl: 'false' };
    await (await openPack({ use: 'nginx', port, params: { scheme, configDir } }, { mocks })).read('renewed');
    expect([...new Set(readFileSync(calls, 'utf8').match(/\d+$/gm))]).toEqual(asked);
  }),
);

it.each([
  [['15/main: checkpointer'], false],
  [['15/main: checkpointer', '15/other: logger'], false],
  [['15/main: logger', '15/main: checkpointer'], true],
  [['15/other: checkpointer'], true],
])("uses sudo for PostgreSQL's log unless the server runs without a logger: %j", (titles, usesSudo) =>
  withHome(async (dataDir) => {
    const [logFile, called] = [join(dataDir, 'server.log'), join(dataDir, 'called')];
    writeFileSync(logFile, 'plain\n');
    const mocks = { ps: `printf 'postgres: %s \n' '${titles.join("' '")}'`, sudo: `touch ${called}; echo collected` };
    const { read } = await openPack({ use: 'postgresql', params: { dataDir, logFile } }, { mocks });
    expect((await read('log')).value).toBe(usesSudo ? 'collected' : 'plain');
    expect(existsSync(called)).toBe(usesSudo);
  }),
);

describe('the MySQL pack', () => {
  const FULL = 'echo "ERROR 1040 (HY000): Too many connections"; false';
  const MARIADB =
    'Connection_name,Relay_Master_Log_File,Slave_IO_Running,Slave_SQL_Running,Seconds_Behind_Master,SQL_Delay,Last_SQL_Errno';
  const MYSQL = MARIADB.replace('Connection_name', 'Replica_IO_State')
    .replaceAll('Master', 'Source')
    .replaceAll('Slave', 'Replica');
  const print = (...rows: string[]) => `printf '%s\n' ${rows.join(' ')} | tr , '\t'`;
  const read = async (mocks: Record<string, string>) => (await openPack({ use: 'mysql' }, { mocks })).read('mysqld');

  it.each([MARIADB, MYSQL])('reads the worst of several channels: %#', async (header) => {
    const mysql = print(header, 'a,bin.000010,Yes,No,NULL,0,1062', 'b,bin.000012,Yes,Yes,3605,3600,0');
    expect((await read({ mysql })).value).toMatchObject({ channels: 2, needs_log: 10, errno: 1062, lag_s: 5 });
  });

  it('asks as root when the connections are taken, and keeps the refusal if it cannot', async () => {
    expect((await read({ mysql: FULL, sudo: print('Threads_connected,41') })).value).toMatchObject({
      threads_connected: 41,
    });
    expect(await read({ mysql: FULL, sudo: 'echo not found; return 127' })).toMatchObject({
      status: 1,
      text: expect.stringContaining('Too many connections'),
    });
  });
});

it('counts an HAProxy server as parked only if it was taken out at run time', async () => {
  const row = (name: string, status: string) => `shop,${name}${','.repeat(16)}${status},1${','.repeat(60)}`;
  const states = Object.entries({ maint: 1, disabled: 5, drain: 8, unresolved: 32 });
  const lines = [
    ...states.map(([name, flags]) => `3 shop 1 ${name} 192.0.2.1 0 ${flags} 1`),
    row('FRONTEND', 'OPEN'),
    ...states.map(([name]) => row(name, 'MAINT')),
    row('BACKEND', 'DOWN'),
  ];
  const entry = { use: 'haproxy', params: { configFile: '/nonexistent' } };
  const { read } = await openPack(entry, { mocks: { sudo: `echo '${lines.join('\n')}'` } });
  expect((await read('proxies')).text).toContain('parked{proxy="shop",servers="maint, drain"} 1');
});

it.each([
  ['sudo: a password is required', true],
  ['sudo: interactive authentication is required', true],
  ["sudo-rs: I'm sorry ops. I'm afraid I can't do that", true],
  ["Sorry, user ops is not allowed to execute '/bin/bash' as root on lb.", true],
  ['socat: Connection refused', false],
])("tells sudo's refusal from HAProxy's failure: %s", async (message, isRefusal) => {
  const entry = { use: 'haproxy', params: { configFile: '/nonexistent' } };
  const { read } = await openPack(entry, { mocks: { sudo: `echo "${message}"; return 1` } });
  expect((await read('proxies')).isInconclusive ?? false).toBe(isRefusal);
});
