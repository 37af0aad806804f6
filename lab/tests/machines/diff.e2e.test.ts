import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { openHosts } from '../../../app/config/hosts.js';
import { getDifferenceKey } from '../../../src/domain/drift/comparison.js';
import { listSoleHolders } from '../../../src/domain/drift/processes.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { buildProcessCandidate } from '../../../src/drift/rules/processes.js';
import { openSeenLog } from '../../../src/evidence/seen-changes.js';
import { runRead } from '../../../src/host/read.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { diagnose, RESTART as RESTART_STEP } from '../../../tests/src/drift/diagnose.js';
import { openTestChangeLog } from '../../../tests/support/change-log.js';
import { type ComparedNodes, openComparedNodes } from '../../../tests/support/compared-nodes.js';
import { openTestIndex } from '../../../tests/support/host-index.js';
import { getSharingSshConfigPath } from '../../machines/access.js';
import { runInMachine } from '../../machines/machine-exec.js';
import { startMachines } from '../../machines/machines.js';
import { removeTree } from '../../machines/mounts.js';
import { planNetwork } from '../../machines/network.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';

const SERVER = `#!/usr/bin/python3
import fcntl, socket, subprocess, sys, time, tomllib
config = tomllib.load(open(sys.argv[2], 'rb'))
lock = open(config['data-dir'] + '/db/LOCK', 'w')
fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
server = socket.create_server(('0.0.0.0', config['port']))
if config['port'] == 7002:
    subprocess.Popen(['sleep', '3600']), subprocess.Popen(['tail', '-f', '/dev/null'])
time.sleep(3600)
`;

const listFiles = (port: number) => [
  { path: `/deploy/app-${port}/bin/server`, text: SERVER, mode: 0o755 },
  { path: `/deploy/app-${port}/conf/app.toml`, text: `port = ${port}\ndata-dir = "/data/app-${port}"\nworkers = 4\n` },
  {
    path: `/deploy/app-${port}/scripts/run.sh`,
    text: `#!/bin/bash\ncd "/deploy/app-${port}" || exit 1\nexec bin/server --config conf/app.toml 2>> "/deploy/app-${port}/log/stderr.log"\n`,
    mode: 0o755,
  },
  {
    path: `/etc/systemd/system/app-${port}.service`,
    text: `[Service]\nUser=tidb\nLimitNOFILE=4096\nExecStart=/deploy/app-${port}/scripts/run.sh\n`,
  },
];

/** Nothing names these files. Their folder is named after the units. */
const UNNAMED_FILES = [
  { path: '/etc/app/app.conf', text: 'memory_limit = 0.4\n' },
  { path: '/etc/app/conf.d/10-queues.conf', text: 'queues = 8\n' },
  { path: '/etc/app/cookie', text: 'bare-value\n' },
];

const PORTS = [7001, 7002, 7003];
const WAIT_UNTIL_UP = 'until ss -ltn | grep -q :7001; do sleep 0.1; done';
const RESTART = `systemctl daemon-reload; systemctl reset-failed; systemctl restart app-7001; ${WAIT_UNTIL_UP}`;
const RESTART_AND_FAIL = 'systemctl restart app-7001 || :; until systemctl -q is-failed app-7001; do sleep 0.1; done';

describeMachines('comparing a node on a real machine', () => {
  let dir: string;
  let stop: (() => Promise<void>) | undefined;
  let hosts: ReturnType<typeof openHosts>;
  let withSudo: ComparedNodes;
  let withoutSudo: ComparedNodes;
  let withoutSnapshots: ComparedNodes;
  const changeLog = openTestChangeLog();
  const run = (script: string) => runInMachine(dir, 'm1', ['bash', '-ec', `cd /; ${script}`]);

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), 'medic-diff-'));
    const network = planNetwork(dir);
    const address = `${network.prefix}.11`;
    const machine = { name: 'm1', address, files: [...PORTS.flatMap(listFiles), ...UNNAMED_FILES] };
    stop = await startMachines({ dir, network, machines: [machine], onProgress: () => {} });
    await run(`for port in ${PORTS.join(' ')}; do
      mkdir -p /data/app-$port/db /deploy/app-$port/log; echo rows | tee /data/app-$port/db/0000{1,2}.sst
      chown -R tidb: /data/app-$port /deploy/app-$port; chmod 700 /data/app-$port
      systemctl start app-$port; until ss -ltn | grep -q :$port; do sleep 0.1; done
    done`);
    const ssh = { config: getSharingSshConfigPath(dir) };
    hosts = openHosts([{ name: 'm1', address, transport: 'ssh', ssh, services: [], sudo: true }], process.env);
    const describe = (sudo: boolean) =>
      PORTS.map(
        (port): NodeDescription => ({
          name: `n${port}`,
          role: 'app',
          host: 'm1',
          sudo,
          isUp: true,
          runner: { kind: 'systemd', name: `app-${port}`, isUserUnit: false },
          addresses: [`${address}:${port}`],
        }),
      );
    const logSeen = openSeenLog(changeLog, { environment: 'production', service: 'app', now: Date.now, warn() {} });
    const see = (folder: string, mayUseRoot: boolean) => {
      const index = openTestIndex(hosts.get('m1')!, join(dir, folder), { mayUseRoot });
      return {
        dir: join(dir, folder),
        sight: { findIndex: () => index, isOpen: () => true, listOthers: async () => [] },
      };
    };
    withSudo = openComparedNodes({ ...see('root', true), hosts, nodes: describe(true), logSeen });
    withoutSudo = openComparedNodes({ ...see('user', false), hosts, nodes: describe(false).slice(0, 1) });
    withoutSnapshots = openComparedNodes({ ...see('first-day', true), hosts, nodes: describe(true) });
    await Promise.all([withSudo.takeSnapshots(), withoutSudo.takeSnapshots()]);
  }, START_TIMEOUT_MS);

  afterAll(async () => {
    await Promise.all([withSudo, withoutSudo, withoutSnapshots].map((nodes) => nodes?.close()));
    await stop?.();
    await removeTree(dir);
  }, 120_000);

  // Each comparison also reads the peers, which never get more time. Together they would run seven scripts at once.
  const compareAll = async (options: { readonly isUp: boolean }) => [
    await withSudo.compare('n7001', options),
    await withoutSudo.compare('n7001', options),
    await withoutSnapshots.compare('n7001', options),
  ];

  // Compare the healthy node before any test leaves errors in its logs.
  let afterRestart: Awaited<ReturnType<typeof compareAll>>;
  beforeAll(async () => {
    await run(RESTART);
    afterRestart = await compareAll({ isUp: true });
  }, 60_000);

  it('finds nothing after a restart, and says what it cannot read without sudo', () => {
    const [root, user, firstDay] = afterRestart;

    for (const comparison of [root, user, firstDay])
      expect(comparison).toMatchObject({ process: 'running', differences: [], errors: [] });
    expect(root.notChecked).toEqual([]);
    expect(firstDay).toMatchObject({ snapshotAt: null, peers: ['n7002', 'n7003'] });
    expect(user.notChecked.map(({ what }) => what)).toEqual(
      expect.arrayContaining(['iptables', 'open files', 'contents of /data/app-7001']),
    );
    for (const { dependencies } of [root, user])
      expect(dependencies).toMatchObject({
        user: 'tidb:tidb',
        workingDirectory: '/deploy/app-7001',
        dataDirs: ['/data/app-7001'],
        startFiles: expect.arrayContaining(['/deploy/app-7001/bin/server', '/deploy/app-7001/conf/app.toml']),
      });
  }, 60_000);

  it('logs the restart and an edit once each', async () => {
    const config = '/deploy/app-7001/conf/app.toml';
    await run(`cp -p ${config} /tmp/original; sed 's/workers = 4/workers = 5/' /tmp/original > ${config}`);
    await withSudo.compare('n7001', { isUp: true });
    await withSudo.compare('n7001', { isUp: true });
    const logged = await changeLog.listAll();
    await run(`cp -p /tmp/original ${config}; rm /tmp/original; ${RESTART}`);

    expect(logged.map(({ summary, notBefore }) => [summary, notBefore]).sort()).toEqual([
      [`${config} was edited: workers`, undefined],
      ['app-7001 was restarted', undefined],
    ]);
  }, 60_000);

  it('reports a new drop-in of the network service, without taking it for a startup file', async () => {
    const folder = '/run/systemd/system/systemd-networkd.service.d';
    await run(`mkdir -p ${folder}; printf '[Service]\\nRuntimeMaxSec=75\\n' > ${folder}/limit.conf`);
    const { differences, dependencies } = await withSudo.compare('n7001', { isUp: true });
    await run(`rm -r ${folder}`);

    expect(differences).toMatchObject([
      { kind: 'file', name: `${folder}/limit.conf`, hunks: [{ current: ['[Service]', 'RuntimeMaxSec=75'] }] },
    ]);
    expect(dependencies.nearbyFiles).toContain(`${folder}/limit.conf`);
    expect(dependencies.startFiles).not.toContain(`${folder}/limit.conf`);
  }, 60_000);

  it("reports edits in the service's folder in /etc, and shows no bare secret", async () => {
    await run('cp -a /etc/app /tmp/app; sed -i s/0.4/0.0001/ /etc/app/app.conf; echo other-value > /etc/app/cookie');
    await run('echo "queues = 1" > /etc/app/conf.d/20-new.conf');
    const comparison = await withSudo.compare('n7001', { isUp: true });
    const verdict = await withSudo.checkFact('n7001', { kind: 'file', name: '/etc/app/app.conf' });
    await run('rm /etc/app/conf.d/20-new.conf; cp -a /tmp/app /etc; rm -r /tmp/app');

    expect(comparison.differences.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject([
      { kind: 'file', name: '/etc/app/app.conf', hunks: [{ current: ['memory_limit = 0.0001'] }] },
      { kind: 'file', name: '/etc/app/conf.d/20-new.conf', healthy: null },
      { kind: 'file', name: '/etc/app/cookie', current: expect.stringMatching(/^secret file/) },
    ]);
    expect(verdict).toBe('differs');
    expect(JSON.stringify(comparison)).not.toContain('other-value');
  }, 60_000);

  it('reports changes to the host in the format of a typed change', async () => {
    await run(`ip route add blackhole 192.0.2.7 table 7; ip rule add pref 100 to 192.0.2.7 lookup 7
      ip address add 192.0.2.1/32 dev host0; ip neigh add 192.0.2.9 lladdr 02:00:00:00:00:01 dev host0 nud permanent
      ip link set lo mtu 1400; tc qdisc add dev lo root tbf rate 1Mbit burst 32Kb latency 50ms
      iptables -A INPUT -p tcp --dport 7001 -j DROP
      nft 'add table inet guard; add chain inet guard in { type filter hook input priority 0; }; add rule inet guard in tcp dport 7001 counter drop'
      sysctl -qw net.core.somaxconn=5; setpriv --reuid=tidb --regid=tidb --clear-groups prlimit --pid $(systemctl show --value -p MainPID app-7001) --nofile=64:64
      mount -t tmpfs -o size=64k,uid=tidb,gid=tidb,mode=755 none /deploy/app-7001/log; cat /dev/zero > /deploy/app-7001/log/1000 || :`);

    const [root, user] = await Promise.all(
      [withSudo, withoutSudo].map((nodes) => nodes.compare('n7001', { isUp: false })),
    );
    const answer = await withSudo.checkFact('n7001', { kind: 'sysctl', name: 'net.core.somaxconn' });
    await run(`ip route flush table 7; ip rule del pref 100; ip address del 192.0.2.1/32 dev host0; ip neigh del 192.0.2.9 dev host0
      ip link set lo mtu 65536; tc qdisc del dev lo root; iptables -F; nft delete table inet guard
      sysctl -qw net.core.somaxconn=4096; umount /deploy/app-7001/log; ${RESTART}`);

    const readableByAll = [
      'address 192.0.2.1/32 dev host0',
      'interface lo mtu',
      'limit nofile',
      'mount /deploy/app-7001/log',
      'neighbour 192.0.2.9 dev host0 lladdr 02:00:00:00:00:01',
      'qdisc dev lo root tbf rate 1Mbit burst 32Kb lat 50ms',
      'route blackhole 192.0.2.7 table 7',
      'routing-rule 100: from all to 192.0.2.7 lookup 7',
      'space /deploy/app-7001/log',
      'sysctl net.core.somaxconn',
    ];
    const firewall = [
      'iptables -t filter -A INPUT -p tcp -m tcp --dport 7001 -j DROP',
      'nftables inet guard in tcp dport 7001 counter drop',
    ];
    expect(root?.differences.map(getDifferenceKey).sort()).toEqual([...readableByAll, ...firewall].sort());
    expect(user?.differences.map(getDifferenceKey).sort()).toEqual(readableByAll);
    expect(answer).toBe('differs');
    expect(await withSudo.checkFact('n7001', { kind: 'sysctl', name: 'net.core.somaxconn' })).toBe('same');
  }, 60_000);

  it("finds a data directory's changed owner and the error on stderr, even without a snapshot", async () => {
    await run(`chown -R root: /data/app-7001; ${RESTART_AND_FAIL}`);

    const [root, user, firstDay] = await compareAll({ isUp: false });
    await run(`chown -R tidb: /data/app-7001; ${RESTART}`);

    const owner = { kind: 'owner', name: '/data/app-7001', healthy: 'tidb:tidb', current: 'root:root' };
    expect(root.differences).toMatchObject([{ ...owner, basis: 'snapshot', descendants: 4 }]);
    expect(user.differences).toMatchObject([{ ...owner, basis: 'snapshot' }]);
    expect(firstDay.differences).toMatchObject([{ ...owner, basis: 'peers', descendants: 4 }]);
    for (const { process, errors } of [root, user, firstDay]) {
      expect(process).toBe('failing');
      expect(errors).toContainEqual({
        source: '/deploy/app-7001/log/stderr.log',
        text: expect.stringContaining("Permission denied: '/data/app-7001/db/LOCK'"),
        isFatal: true,
      });
    }
  }, 60_000);

  it('plans the revert of an edit on the nodes that have not restarted too', async () => {
    // `sed -i` would give the file a new inode, by which another test finds it after a move.
    const edit = (from: string, to: string) =>
      `for file in /deploy/app-700[13]/conf/app.toml; do text=$(sed 's/^${from}/${to}/' $file); echo "$text" > $file; done`;
    await run(`${edit('data-dir', 'datadir')}; ${RESTART_AND_FAIL}`);

    const comparison = await withSudo.compare('n7001', { isUp: false });
    await run(`${edit('datadir', 'data-dir')}; systemctl restart app-7003; ${RESTART}`);

    expect(comparison.related).toMatchObject([{ node: 'n7003', process: 'running' }]);
    expect(diagnose(comparison)?.changes).toMatchObject([
      { kind: 'edit-file', path: '/deploy/app-7001/conf/app.toml' },
      { kind: 'edit-file', path: '/deploy/app-7003/conf/app.toml' },
      RESTART_STEP,
    ]);
  }, 60_000);

  it('finds data files that were emptied', async () => {
    await run('systemctl stop app-7001; truncate -s 0 /data/app-7001/db/*.sst');

    const { differences } = await withSudo.compare('n7001', { isUp: false });
    await run(`echo rows | tee /data/app-7001/db/*.sst; ${RESTART}`);

    expect(differences).toMatchObject([{ kind: 'data', name: '/data/app-7001/db/*.sst', current: 'empty' }]);
  }, 60_000);

  it.each([
    [
      'a deleted file that a unit holds open',
      'fallocate -l 4M big; systemd-run -q -u reader -p Type=exec -p StandardInput=file:$PWD/big sleep 60; rm big',
      { path: '/deploy/app-7001/log/big', isDeleted: true, heldBy: 'unit reader' },
    ],
    [
      'a directory of small files',
      'mkdir dumps; for n in {1..32}; do fallocate -l 128K dumps/core.$n; done',
      { path: '/deploy/app-7001/log/dumps', example: expect.stringMatching(/^core/) },
    ],
  ])(
    'finds that a volume is filled by %s',
    async (_, fill, filledBy) => {
      await run(`mount -t tmpfs -o size=4m none /deploy/app-7001/log; cd /deploy/app-7001/log; ${fill}`);

      const { differences } = await withSudo.compare('n7001', { isUp: false });
      await run('systemctl stop reader || :; umount /deploy/app-7001/log');

      expect(differences.find(({ kind }) => kind === 'space')).toMatchObject({ filledBy });
    },
    60_000,
  );

  it('names the unit that holds the port and the lock', async () => {
    await run(`systemctl stop app-7001
      systemd-run -q -u other /deploy/app-7001/bin/server --config /deploy/app-7001/conf/app.toml; ${WAIT_UNTIL_UP}; ${RESTART_AND_FAIL}`);

    const { differences } = await withSudo.compare('n7001', { isUp: false });
    await run(`systemctl stop other; ${RESTART}`);

    const holders = { healthy: 'unit app-7001', current: 'unit other' };
    expect([...differences].sort((a, b) => a.kind.localeCompare(b.kind))).toMatchObject([
      { kind: 'listener', name: 'tcp/7001', ...holders },
      { kind: 'lock', name: '/data/app-7001/db/LOCK', ...holders },
    ]);
  }, 60_000);

  const python = (script: string) => `setsid python3 -c '${script}' > /dev/null 2>&1 < /dev/null & echo $!`;

  it('proposes to end a stray process that holds the port on which the node failed', async () => {
    const squat = 'import socket, time; s = socket.create_server(("", 7001)); time.sleep(60)';
    await run(
      `systemctl stop app-7001; systemd-run -q --scope -u stray ${python(squat)}; ${WAIT_UNTIL_UP}; ${RESTART_AND_FAIL}`,
    );
    const pid = Number(await run(`ss -ltnp | sed -nE 's/.*:7001 .*pid=([0-9]+).*/\\1/p'`));

    const comparison = await withSudo.compare('n7001', { isUp: false });
    await run(`systemctl stop stray.scope; ${RESTART}`);

    expect(comparison.processes?.others.find((one) => one.pid === pid)).toMatchObject({
      user: 'root',
      unit: 'stray.scope',
      command: expect.stringContaining('create_server'),
      holds: expect.arrayContaining([{ kind: 'listener', name: 'tcp/7001' }]),
    });
    expect(diagnose(comparison)).toMatchObject({
      cause: 'port-taken',
      changes: [{ kind: 'signal-process', pid, program: 'python3', signal: 'TERM' }, RESTART_STEP],
    });
  }, 60_000);

  it('tells a child that holds a deleted file from a server that holds one', async () => {
    const hold = (name: string) => `exec 9> /data/${name}; fallocate -l 12M /data/${name}; rm /data/${name}`;
    const listen = `python3 -c "import socket, time; s = socket.create_server((str(), 7100)); time.sleep(60)"`;
    await run(`systemd-run -q -u wrapped bash -c '(${hold('a')}; exec sleep 60) & (${hold('b')}; exec ${listen}) & wait'
      until ss -ltn | grep -q :7100 && pgrep -fx 'sleep 60'; do sleep 0.1; done`);
    const { processes } = await withSudo.compare('n7001', { isUp: false });
    await run('systemctl stop wrapped');

    expect(listSoleHolders(processes)).toMatchObject([{ path: '/data/a', holder: { program: 'sleep' } }]);
  }, 60_000);

  it('lists stopped, ended and traced children, and what else uses the node', async () => {
    const findChild = async (name: string) =>
      Number(await run(`pgrep -P $(systemctl show --value -p MainPID app-7002) ${name}`));
    const [stopped, ended] = [await findChild('sleep'), await findChild('tail')];
    const inspect = async () => {
      const comparison = await withSudo.compare('n7002', { isUp: false });
      const { cause, repair } = buildProcessCandidate({ comparison, id: evidenceId(2) });
      const probe = async () => {
        const { output } = await runRead(hosts.get('m1'), { ...repair.probe.call, timeoutMs: 20_000, maxBytes: 999 });
        return output.includes(repair.probe.faultWhen.text);
      };
      return { ...comparison.processes, cause: cause.class, changes: repair.steps.map(({ change }) => change), probe };
    };

    await run(`kill -STOP ${stopped}; kill ${ended}`);
    const first = await inspect();
    expect(first).toMatchObject({
      count: 3,
      own: [{ pid: first.main, user: 'tidb', unit: 'app-7002.service' }, { state: 'stopped' }, { state: 'zombie' }],
      gone: [{ pid: ended, command: 'tail -f /dev/null' }],
      cause: 'child-stopped',
      changes: [{ pid: stopped, program: 'sleep', signal: 'CONT' }],
    });
    expect(await first.probe()).toBe(true);
    await run(`kill -CONT ${stopped}`);
    expect(await first.probe()).toBe(false);

    const PTRACE_ATTACH = 16;
    const intruder = Number(
      await run(
        `${python(`import ctypes, os, socket, time
password = "made-up-9x8y7z"
ctypes.CDLL(None).ptrace(${PTRACE_ATTACH}, ${stopped}, 0, 0)
clients = [socket.create_connection(("127.0.0.1", 7002)) for _ in range(12)]
f = open("/data/app-7002/big", "w"); os.posix_fallocate(f.fileno(), 0, 12 << 20); os.rename(f.name, "/data/big"); os.remove("/data/big")
time.sleep(60)`)}; until ls -l /proc/$!/fd | grep -q deleted; do sleep 0.1; done`,
      ),
    );
    const second = await inspect();
    const wasTraced = await second.probe();
    await run(`kill ${intruder}; while grep -q 'TracerPid:.[1-9]' /proc/${stopped}/status; do sleep 0.1; done`);

    expect(second).toMatchObject({
      cause: 'process-traced',
      changes: [
        { pid: intruder, signal: 'TERM' },
        { pid: stopped, signal: 'CONT' },
      ],
    });
    expect(second.others.find(({ pid }) => pid === intruder)?.holds).toEqual(
      expect.arrayContaining([
        { kind: 'trace', pid: stopped },
        { kind: 'deleted-file', name: '/data/big', sizeMib: 12 },
        { kind: 'connections', count: 12 },
      ]),
    );
    expect(JSON.stringify(second)).not.toContain('made-up');
    expect([wasTraced, await second.probe()]).toEqual([true, false]);
  }, 60_000);

  it("explains systemd's exit status, and finds a new drop-in and a moved file", async () => {
    const dropIn = '/etc/systemd/system/app-7001.service.d/100-user.conf';
    await run(`mkdir /etc/systemd/system/app-7001.service.d; printf '[Service]\\nUser=gone\\n' > ${dropIn}
      mv /deploy/app-7001/conf/app.toml /deploy/app-7001/app.20261; systemctl daemon-reload; ${RESTART_AND_FAIL}`);

    const { differences, errors } = await withoutSudo.compare('n7001', { isUp: false });
    await run(`rm -r /etc/systemd/system/app-7001.service.d
      mv /deploy/app-7001/app.20261 /deploy/app-7001/conf/app.toml; ${RESTART}`);

    expect([...differences].sort((a, b) => a.name.localeCompare(b.name))).toMatchObject([
      { kind: 'file', name: '/deploy/app-7001/conf/app.toml', current: null, movedTo: '/deploy/app-7001/app.20261' },
      { kind: 'file', name: dropIn, healthy: null, hunks: [{ current: ['[Service]', 'User=gone'] }] },
      { kind: 'unit', name: 'User', healthy: 'tidb', current: 'gone' },
    ]);
    expect(errors).toContainEqual({ source: 'exit status', text: expect.stringContaining('217/USER'), isFatal: true });
  }, 60_000);
});
