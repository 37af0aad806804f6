import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { confirmChange } from '../../../activities/change-step.js';
import { openHosts } from '../../../app/config/hosts.js';
import { readStartedUnits } from '../../../src/changes/dependent-units.js';
import { prepareHostChange } from '../../../src/changes/prepare-host.js';
import { buildHostStep } from '../../../src/changes/step.js';
import type { Change, NetworkTable, ProcessSignal, UnitOperation } from '../../../src/domain/changes/change.js';
import { compiledFile } from '../../../src/util/package-root.js';
import { quote } from '../../../src/util/quote.js';
import { createChangeRunner, createHostContext } from '../../../tests/support/change-runner.js';
import { EMPTY_SELF_SCOPE } from '../../../tests/support/empty-self-scope.js';
import { until } from '../../../tests/support/until.js';
import { getSharingSshConfigPath } from '../../machines/access.js';
import { runInMachine } from '../../machines/machine-exec.js';
import { startMachines } from '../../machines/machines.js';
import { planNetwork } from '../../machines/network.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';

const TEST_TIMEOUT_MS = 120_000;

const UNIT = `[Service]
ExecStart=/bin/bash -c '. /etc/db.conf && cp /etc/db.conf /run/db.loaded && exec sleep infinity'
ExecReload=/bin/bash -c '. /etc/db.conf && cp /etc/db.conf /run/db.loaded'
Restart=always
RestartSec=60
LimitNOFILE=2048
[Install]
WantedBy=multi-user.target
`;

const SETUP = `echo size=1 > /etc/db.conf; systemctl enable --now db
mkdir -p /data/db/sub /mnt/cover /mnt/disk /mnt/spare; touch /data/db/{a,b,sub/c}; chown -R tidb: /data/db; chown 0:0 /data/db/b
chown 7:8 /data/db/sub; ln -s /etc/hostname /data/db/sub/link
mount -t tmpfs -o size=1m none /mnt/cover; echo kept > /mnt/cover/note
echo a > /run/systemd/locked.conf; chattr +i /run/systemd/locked.conf
mount -t tmpfs -o size=1m,nosuid none /mnt/disk; mount -o remount,ro /mnt/disk; echo 'none /mnt/spare tmpfs noauto' >> /etc/fstab
ip link add v0 type veth peer name v1; sysctl -qw net.ipv6.conf.v{0,1}.disable_ipv6=1; ip link set v0 up; ip link set v1 up
ip address add 10.77.0.1/24 dev v0; ip route add 10.78.0.0/24 via 10.77.0.2; ip route add blackhole 10.79.0.1
ip rule add priority 100 to 10.79.0.2 prohibit; ip neigh add 10.77.0.5 dev v0 lladdr 02:00:00:00:00:01
tc qdisc add dev v1 root tbf rate 1mbit burst 32kb latency 50ms
for port in 1 2 3; do iptables -A INPUT -p tcp --dport $port -m comment --comment '$(touch /INJECTED); x' -j DROP; done
nft add table inet t; nft add chain inet t c; for port in 1 2 3; do nft add rule inet t c tcp dport $port counter drop; done
nft add set inet t s '{ type ipv4_addr; elements = { 10.79.0.3, 10.80.0.9 }; }'
iptables -P FORWARD DROP; nft add chain inet t f '{ type filter hook forward priority 0; policy drop; }'
systemd-run --quiet --unit squatter sleep 1000`;

/** Shell script that prints all the host state that the changes in these tests can affect. */
const STATE = `cat /etc/db.conf /run/systemd/locked.conf /run/db.loaded /mnt/cover/note; lsattr /run/systemd/locked.conf; find /data -printf '%p %U:%G\\n' | sort; ls / /mnt/spare
findmnt -rn -o TARGET,OPTIONS | grep /mnt/ | sort; ip -4 -o address; ip -4 route show table all; ip rule; ip neigh show nud permanent
ip -o link show v0; tc qdisc show dev v1 | cut -d ' ' -f 2,4-; iptables -S; nft -s list table inet t; sysctl net.core.somaxconn
systemctl is-active db squatter || :; systemctl is-enabled db fstrim.timer || :; systemctl show squatter -p Description
prlimit --pid "$(systemctl show db -p MainPID --value)" --nofile`;

const network = (table: NetworkTable, operation: 'add' | 'delete', entry: string): Change => ({
  kind: 'network',
  table,
  operation,
  entry,
});
const control = (operation: UnitOperation, unit?: string): Change => ({
  kind: 'control-unit',
  operation,
  ...(unit && { unit }),
});
const editConfig = (old: string, text: string): Change => ({
  kind: 'edit-file',
  path: '/etc/db.conf',
  edits: [{ old, new: text }],
});

describeMachines('typed changes on a real host', () => {
  const dir = mkdtempSync(join(tmpdir(), 'medic-changes-'));
  const plan = planNetwork(dir);
  const settings = {
    name: 'kv-1',
    address: 'kv-1',
    transport: 'ssh',
    ssh: { config: getSharingSshConfigPath(dir) },
    services: ['db'],
    sudo: true,
  };
  const opened = openHosts([settings], process.env).get('kv-1');
  const host = { ...opened, control: { ...opened.control, dataDirs: ['/data/db'] } };
  const runner = createChangeRunner(createHostContext(host), { home: dir, self: { programs: ['medic'] } });
  const sh = (script: string) => runInMachine(dir, 'kv-1', ['bash', '-ec', `cd /; ${script}`]);
  let stop: () => Promise<void>;

  beforeAll(async () => {
    const machines = [
      { name: 'kv-1', address: `${plan.prefix}.11`, files: [{ path: '/etc/systemd/system/db.service', text: UNIT }] },
    ];
    stop = await startMachines({ dir, network: plan, machines, onProgress: () => {} });
    await sh(SETUP);
  }, START_TIMEOUT_MS);
  afterAll(async () => {
    await stop?.();
    rmSync(dir, { recursive: true, force: true });
  }, START_TIMEOUT_MS);

  it(
    'foresees what the start of an alias starts and stops',
    async () => {
      await sh(String.raw`cd /run/systemd/system
      unit() { printf '[Unit]\n%s\n[Service]\nExecStart=/bin/sleep infinity\n' "$2" > "$1.service"; }
      unit t-all 'Wants=t-part@a\x2db.service'; unit t-part@ Requires=t-base.service; unit t-base
      unit t-rival Conflicts=t-base.service; unit t-client Requires=t-rival.service
      ln -s t-all.service t-alias.service; systemctl daemon-reload; systemctl start t-client`);
      const listRunning = async () =>
        (await sh("systemctl list-units --plain --no-legend --state=active 't-*.service' | cut -d ' ' -f 1"))
          .trim()
          .split('\n')
          .sort();
      const { pulledIn, displaced, isComplete } = await readStartedUnits(host, { name: 't-alias', manager: 'systemd' });
      expect([isComplete, pulledIn.length]).toEqual([true, 3]);
      expect(displaced.map(({ names }) => names[0]).sort()).toEqual(await listRunning());
      await sh('systemctl start t-alias');
      const foreseen = pulledIn
        .map(({ names }) => names[0])
        .sort()
        .join();
      await until(`only ${foreseen} run`, async () => (await listRunning()).join() === foreseen);
      for (const name of ['t-missing', 'reboot.target'])
        expect(await readStartedUnits(host, { name, manager: 'systemd' })).toMatchObject({ isComplete: false });
    },
    TEST_TIMEOUT_MS,
  );

  it.each<[string, Change[], string, string]>([
    [
      'owners',
      [{ kind: 'set-owner', path: '/data/db', owner: 'tidb:tidb', recursive: true }],
      'find /data/db ! -user tidb | wc -l; stat -c %U /etc/hostname',
      '0\nroot',
    ],
    [
      'an edit and a restart',
      [editConfig('size=1', 'size=2'), control('restart')],
      'sleep 0.2; cat /run/db.loaded',
      'size=2',
    ],
    [
      'an edit of an immutable file',
      [
        { kind: 'set-attribute', path: '/run/systemd/locked.conf', attribute: 'i', on: false },
        { kind: 'edit-file', path: '/run/systemd/locked.conf', edits: [{ old: 'a', new: 'b' }] },
      ],
      'cat /run/systemd/locked.conf',
      'b',
    ],
    [
      'units',
      [control('stop', 'squatter'), control('disable'), control('mask', 'fstrim.timer')],
      'systemctl is-active squatter || :; systemctl is-enabled db fstrim.timer || :',
      'inactive\ndisabled\nmasked',
    ],
    [
      'a limit, a kernel parameter and an interface',
      [
        { kind: 'set-process-limit', resource: 'nofile', value: '99:2048' },
        { kind: 'set-sysctl', name: 'net.core.somaxconn', value: '77' },
        { kind: 'set-interface', device: 'v0', setting: 'mtu', value: '1300' },
      ],
      'grep -c "open files  *99 " /proc/$(systemctl show db -p MainPID --value)/limits; cat /proc/sys/net/core/somaxconn /sys/class/net/v0/mtu',
      '1\n77\n1300',
    ],
    [
      'a link that carries routes',
      [{ kind: 'set-interface', device: 'v0', setting: 'state', value: 'down' }],
      'ip route | grep -c v0 || :',
      '0',
    ],
    [
      'mounts',
      [
        { kind: 'mount', path: '/mnt/cover', operation: 'unmount' },
        { kind: 'mount', path: '/mnt/disk', operation: 'remount', options: 'rw' },
        { kind: 'mount', path: '/mnt/spare', operation: 'mount' },
      ],
      'ls /mnt/cover; touch /mnt/{disk,spare}/x; mountpoint /mnt/spare',
      '/mnt/spare is a mountpoint',
    ],
    [
      'deleted network entries',
      [
        network('route', 'delete', 'blackhole 10.79.0.1'),
        network('routing-rule', 'delete', '100: from all to 10.79.0.2 prohibit'),
        network('neighbour', 'delete', '10.77.0.5 dev v0 lladdr 02:00:00:00:00:01'),
        network('qdisc', 'delete', 'dev v1 root tbf rate 1Mbit burst 32Kb lat 50ms'),
        network(
          'iptables',
          'delete',
          '-t filter -A INPUT -p tcp -m tcp --dport 2 -m comment --comment "$(touch /INJECTED); x" -j DROP',
        ),
        network('nftables', 'delete', 'inet t c tcp dport 2 counter drop'),
        network('nft-set', 'delete', 'inet t s 10.79.0.3'),
        network('iptables', 'delete', '-t filter -P FORWARD DROP'),
        network('nftables', 'delete', 'inet t f policy drop'),
        network('address', 'delete', '10.77.0.1/24 dev v0'),
      ],
      '{ ip route; ip rule; ip neigh; tc qdisc; iptables -S; nft list table inet t; } | grep -cE "10\\.7[789]\\.0|tbf|dport 2|FORWARD DROP|policy drop" || :',
      '0',
    ],
    [
      'added network entries',
      [
        network('route', 'add', '10.80.0.1/32 via 10.77.0.2'),
        network('iptables', 'add', '-t filter -A INPUT -p tcp --dport 2 -j ACCEPT'),
        network('nftables', 'add', 'inet t c tcp dport { 2, 4 } accept'),
      ],
      'ip route | grep -c 10.80.0.1; iptables -S INPUT 1; nft list chain inet t c | sed -n 3p | xargs',
      '1\n-A INPUT -p tcp -m tcp --dport 2 -j ACCEPT\ntcp dport { 2, 4 } accept',
    ],
  ])(
    'applies %s, and the rollback leaves the host as it was',
    async (_, changes, query, expected) => {
      const before = await sh(STATE);
      const applied = await runner.apply(...changes);
      expect((await sh(query)).trim()).toBe(expected);
      await runner.undo(applied);
      expect(await sh(STATE)).toBe(before);
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'reloads a node without a quorum check or a new process, and takes back a file that it rejects',
    async () => {
      const alone = createChangeRunner(
        createHostContext(host, () => ({ gap: 'PD is unreadable' })),
        { home: dir },
      );
      const read = () => sh('cat /etc/db.conf /run/db.loaded; systemctl show db -p MainPID');
      const before = await read();
      const reload = await alone.apply(editConfig('size=1', 'size=2'), control('reload'));
      expect([reload.ruling.kind, await read()]).toEqual(['needs-approval', before.replaceAll('size=1', 'size=2')]);
      await alone.undoStep(reload, 1);
      expect(await read()).toBe(before);

      const rejected = await alone.judge(editConfig('size=1', 'false'), control('reload'));
      await alone.act(rejected, 0);
      expect([(await alone.act(rejected, 1)).outcome, await read()]).toEqual(['failed', before]);
      expect((await alone.judge(control('reload', 'squatter'))).ruling.reason).toContain('has no reload command');
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'reloads unit files without restarting a unit',
    async () => {
      const show = () => sh('systemctl show db -p RestartUSec -p MainPID');
      const before = await show();
      const path = '/etc/systemd/system/db.service';
      const edits = [{ old: 'RestartSec=60', new: 'RestartSec=120' }];
      const reload = await runner.apply({ kind: 'edit-file', path, edits }, { kind: 'reload-unit-files' });
      expect(await show()).toBe(before.replace('1min', '2min'));
      await runner.undoStep(reload, 0);
      expect(await show()).toBe(before);
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'repairs a crash loop at once, without a quorum check',
    async () => {
      await sh('echo false > /etc/db.conf; systemctl restart db');
      await until(
        'the crash',
        async () => (await sh('systemctl show db -p SubState')).includes('auto-restart') || undefined,
      );
      const blind = createChangeRunner(
        createHostContext(host, () => ({ gap: 'PD is unreadable' })),
        { home: dir },
      );
      const repair = await blind.apply(editConfig('false', 'size=1'), control('restart'));
      expect(repair.upstream).toEqual([]);
      expect((await sh('systemctl is-active db')).trim()).toBe('active');
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'refuses to stop ssh under any name, or a unit that a node depends on',
    async () => {
      await sh('systemd-run --quiet --unit needy -p Requires=squatter.service sleep 1000');
      for (const unit of ['ssh', 'sshd', 'systemd-journald', 'medic', 'multi-user.target', 'squatter'])
        expect((await runner.judge(control('stop', unit))).ruling.kind).toBe('forbidden');
      await sh('systemctl stop needy');
    },
    TEST_TIMEOUT_MS,
  );

  /** Runs a test on fresh files in /srv/t, where `data` is the data directory, and removes its mounts afterwards. */
  const withFiles = (setup: string, test: (files: typeof runner) => Promise<void>) => async () => {
    const local = { ...host, control: { ...host.control, dataDirs: ['/srv/t/data'] } };
    await sh(`mkdir -p /srv/t/{data/db,conf,'other place'/vol}; cd /srv/t; echo a | tee data/db/1 conf/db.toml 'other place'/vol/1
      ${setup}`);
    try {
      await test(createChangeRunner(createHostContext(local), { home: dir }));
    } finally {
      await sh(`findmnt -ln -o TARGET | grep ^/srv/t/ | tac | xargs -rd '\\n' umount; rm -rf /srv/t`);
    }
  };
  const OTHER = '/srv/t/other place';
  const editFile = (path: string): Change => ({ kind: 'edit-file', path, edits: [{ old: 'a', new: 'b' }] });
  const chown = (path: string, recursive = true): Change => ({
    kind: 'set-owner',
    path,
    owner: 'tidb:tidb',
    recursive,
  });

  it.each<[string, string, Change[]]>([
    [
      'the data directory',
      `mount --bind data '${OTHER}'`,
      [
        { kind: 'move', path: `${OTHER}/db` },
        { kind: 'move', path: '/srv/t/conf/db.toml', to: `${OTHER}/new` },
        { kind: 'create-directory', path: `${OTHER}/new`, owner: '0:0', mode: '755' },
        { kind: 'set-symlink', path: '/srv/t/conf/log', to: `${OTHER}/db/1` },
        { kind: 'set-mode', path: `${OTHER}/db`, mode: '777' },
      ],
    ],
    [
      'a volume onto a folder of the data directory',
      `mount --bind '${OTHER}/vol' data/db`,
      [editFile(`${OTHER}/vol/1`), { kind: 'move', path: OTHER }],
    ],
    ['one data file', 'mount --bind data/db/1 conf/db.toml', [editFile('/srv/t/conf/db.toml')]],
    ["the data directory's parent", `mount --bind . '${OTHER}'`, [editFile(`${OTHER}/data/db/1`)]],
    ['a protected file', 'mount --bind /etc/passwd conf/db.toml', [chown('/srv/t/conf/db.toml', false)]],
  ])(
    'sees through a bind mount of %s',
    (_, setup, changes) =>
      withFiles(setup, async (files) => {
        for (const change of changes) expect((await files.judge(change)).ruling.code).toBe('MEDIC_POLICY_FORBIDDEN');
      })(),
    TEST_TIMEOUT_MS,
  );

  it(
    'edits a bind-mounted file, unless a mount has made it data since the approval',
    withFiles(`mount --bind '${OTHER}/vol/1' conf/db.toml`, async (files) => {
      await files.undo(await files.apply(editFile('/srv/t/conf/db.toml')));
      const approved = await files.judge(editFile('/srv/t/conf/db.toml'));
      await sh(`mount --bind '${OTHER}/vol' /srv/t/data/db`);
      expect((await files.act(approved)).outcome).toBe('failed');
      expect((await sh('cat /srv/t/data/db/1')).trim()).toBe('a');
    }),
    TEST_TIMEOUT_MS,
  );

  it(
    'refuses a change that would remove file capabilities',
    withFiles(
      'cp /bin/true conf/server; for f in conf/*; do setcap cap_net_bind_service=ep $f; done',
      async (files) => {
        for (const change of [
          chown('/srv/t/conf/server', false),
          chown('/srv/t/conf'),
          editFile('/srv/t/conf/db.toml'),
        ])
          expect((await files.judge(change)).ruling.reason).toContain('file capabilities');
      },
    ),
    TEST_TIMEOUT_MS,
  );

  it(
    'changes the owner of a folder, but not of its keys or of files that are linked from outside',
    withFiles(
      'touch conf/tls.key; ln conf/tls.key conf/copy; ln data/db/1 conf/1; ln conf/db.toml conf/2',
      async (files) => {
        const listChanged = async () => (await sh('cd /srv/t; find . -user tidb | sort')).trim().split(/\s+/);
        const applied = await files.apply(chown('/srv/t/conf'));
        expect(await listChanged()).toEqual(['./conf', './conf/2', './conf/db.toml']);
        await files.undo(applied);
        expect(await listChanged()).toEqual(['']);
      },
    ),
    TEST_TIMEOUT_MS,
  );

  it(
    'brings a folder back whole from another file system, or does not move it there',
    withFiles(
      'mount -t tmpfs none conf; mkdir conf/{a,b}; cp /bin/true conf/a; setcap cap_chown=ep conf/a/true; touch conf/b/1; ln conf/b/1 conf/1',
      async (files) => {
        await files.undo(await files.apply(chown('/srv/t/conf/a', false), { kind: 'move', path: '/srv/t/conf/a' }));
        expect(await sh('getcap /srv/t/conf/a/true')).toContain('cap_chown');
        expect((await files.judge({ kind: 'move', path: '/srv/t/conf/b' })).ruling.reason).toContain('hard links');
      },
    ),
    TEST_TIMEOUT_MS,
  );

  const MOVE_ACROSS: Change = { kind: 'move', path: '/srv/t/conf/old', to: `${OTHER}/vol/old` };
  const SETUP_MOVE = `mount -t tmpfs -o size=4m none 'other place'/vol; mkdir -p conf/old/sub; cd conf/old
    cp /bin/true sub/a; ln sub/a b; ln -s sub/a link; mkfifo pipe; chown -Rh 7:8 .; chmod 640 b; setcap cap_chown=ep b; chmod 2750 sub
    touch -h -d 2020-01-01 * .`;
  const describeTree = (path: string) =>
    sh(`cd '${path}'; find . -printf '%p %y %m %U:%G %T@ %l\\n' | sort; stat -c %h b; getcap b; cksum b`);

  it(
    'moves a folder to another file system and back, with its owners, modes, times, attributes and links',
    withFiles(SETUP_MOVE, async (files) => {
      const before = await describeTree('/srv/t/conf/old');
      const applied = await files.apply(MOVE_ACROSS);
      expect(await describeTree(`${OTHER}/vol/old`)).toBe(before);
      expect((await sh('ls -A /srv/t/conf')).trim()).toBe('db.toml');
      await files.undo(applied);
      expect(await describeTree('/srv/t/conf/old')).toBe(before);
      expect(await sh(`ls -A '${OTHER}/vol'`)).toBe('');

      expect((await files.judge({ ...MOVE_ACROSS, path: '/srv/t/data/db' })).ruling.kind).toBe('forbidden');
      const approved = await files.judge(MOVE_ACROSS);
      await sh('systemd-run -q -u writer -p Type=exec -p StandardOutput=append:/srv/t/conf/old/log sleep 60');
      const outcome = await files.act(approved);
      await sh('systemctl stop writer; fallocate -l 4M /srv/t/conf/old/big');
      expect(outcome.outcome).toBe('failed');
      expect((await files.judge(MOVE_ACROSS)).ruling.reason).toContain('free space');
      expect(await sh(`ls -A '${OTHER}/vol'`)).toBe('');
    }),
    TEST_TIMEOUT_MS,
  );

  // A stand-in for the program kills the script, or damages the copy, at the moment at which the script calls it.
  it.each([
    ['is killed before the copy is verified', 'cksum', 'kill -KILL 0'],
    ['is killed when both copies exist', 'sync', `[ ! -e '${OTHER}/vol/old' ] || kill -KILL 0`],
    ['is killed while it deletes the original', 'rm', 'for last; do :; done; /bin/rm "$last/b"; kill -KILL 0'],
    [
      'makes a damaged copy',
      'sync',
      `for f in '${OTHER}'/vol/.medic-*/b; do cp -a "$f" /tmp/b; printf x 1<> "$f"; touch -r /tmp/b "$f"; done`,
    ],
  ])(
    'loses nothing if a move to another file system %s',
    (_, program, script) =>
      withFiles(SETUP_MOVE, async (files) => {
        const before = await describeTree('/srv/t/conf/old');
        const plan = await files.judge(MOVE_ACROSS);
        const { call, change } = plan.proposal.steps[0];
        const standIn = `/usr/local/bin/${program}`;
        await sh(`printf '#!/bin/bash\\n%s\\n' ${quote(script)} > ${standIn}; chmod +x ${standIn}`);
        const { exitCode } = await host.run({ command: call.command, timeoutMs: 60_000 });
        await sh(`/bin/rm ${standIn}`);
        expect(exitCode).not.toBe(0);

        const undone = await host.run({ command: `sudo -n bash ${change.site.folder}/run undo`, timeoutMs: 60_000 });
        expect(undone.exitCode).toBe(0);
        expect(await describeTree('/srv/t/conf/old')).toBe(before);
        expect((await sh(`ls -A /srv/t/conf; ls -A '${OTHER}/vol'`)).trim()).toBe('db.toml\nold');
      })(),
    TEST_TIMEOUT_MS,
  );

  const signal = (pid: number, program: string, name: ProcessSignal = 'TERM'): Change => ({
    kind: 'signal-process',
    pid,
    program,
    signal: name,
  });
  const getPid = async (command: string) => Number(await sh(command));
  const getState = async (pid: number) => (await sh(`ps -o state= -p ${pid} || :`)).trim();

  it(
    'resumes what a debugger had stopped, once the debugger has ended',
    async () => {
      const start = async (unit: string, command: string) => {
        await sh(`systemd-run -q -u ${unit} -p Type=exec ${command}`);
        return getPid(`systemctl show --value -p MainPID ${unit}`);
      };
      const traced = await start('traced', 'sleep 1000');
      // 16 is PTRACE_ATTACH.
      const attach = `syscall(${process.arch === 'arm64' ? 117 : 101}, 16, ${traced}, 0, 0); sleep 1000`;
      const tracer = await start('tracer', `perl -e '${attach}'`);
      await sh(`until [ "$(ps -o state= -p ${traced})" = t ]; do sleep 0.1; done`);
      await runner.apply(signal(tracer, 'perl'));
      expect(await getState(traced)).toMatch(/[SR]/);
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'ends a stray process once, with one approver, and only if it is the one that the approver saw',
    async () => {
      await sh(`systemd-run -q -u stray -p Type=exec --uid tidb bash -c 'sleep 1000; :' --password=made-up-9x8y7z`);
      const pid = await getPid('systemctl show --value -p MainPID stray');
      expect((await runner.judge(signal(pid, 'sleep'))).ruling.kind).toBe('forbidden');
      const stale = await runner.judge(signal(pid, 'bash'));
      const { change: seen } = stale.proposal.steps[0];
      const ofEarlierProcess = buildHostStep(
        { ...seen, before: seen.before.replace(/tick \d+/, 'tick 1') },
        'db-1',
        [],
      );
      expect((await host.run({ command: ofEarlierProcess.call.command, timeoutMs: 60_000 })).exitCode).toBe(1);
      expect(await getState(pid)).toMatch(/[SRD]/);

      const plan = await runner.apply(signal(pid, 'bash'));
      expect(plan.proposal.steps[0]).toMatchObject({
        inverse: { kind: 'irreversible' },
        change: { site: { process: { role: 'stray', unit: 'stray.service' } } },
      });
      expect(JSON.stringify(plan)).not.toContain('made-up');
      expect(await getState(pid)).toMatch(/^Z?$/);

      expect((await runner.act(stale)).outcome).toBe('failed');
      expect((await runner.act(plan)).outcome).toBe('ok');
    },
    TEST_TIMEOUT_MS,
  );

  it(
    "tells a node's server from its other children, and refuses the host's own processes",
    async () => {
      await sh(`mkdir -p /run/systemd/system/db.service.d
        printf '%s\\n' [Service] ExecStart= "ExecStart=/bin/bash -c 'python3 -m http.server 7000 & while :; do sleep 1000; done'" > /run/systemd/system/db.service.d/wrapper.conf
        systemctl daemon-reload; systemctl reset-failed; systemctl restart db; until ss -ltn | grep -q :7000; do sleep 0.1; done`);
      try {
        const main = await getPid('systemctl show --value -p MainPID db');
        const [server, child] = [await getPid(`pgrep -P ${main} python3`), await getPid(`pgrep -P ${main} sleep`)];
        const members = ['db-1', 'db-2', 'db-3'].map((id) => ({
          id,
          alive: id === 'db-3' ? 'no' : 'yes',
          impaired: null,
        }));
        const degraded = createChangeRunner(
          createHostContext(host, () => ({ members })),
          { home: dir },
        );
        for (const change of [signal(main, 'bash'), signal(server, 'python3'), signal(child, 'sleep', 'KILL')])
          expect((await degraded.judge(change)).ruling).toMatchObject({ code: 'MEDIC_POLICY_QUORUM' });
        expect((await runner.judge(signal(main, 'bash'))).need.people).toBe(1);
        expect((await runner.judge(signal(main, 'bash', 'KILL'))).need.people).toBe(2);

        await sh(`kill -STOP ${server}`);
        await degraded.apply(signal(server, 'python3', 'CONT'), signal(child, 'sleep'));
        expect([await getState(server), await getState(child)]).toEqual([expect.stringMatching(/[SRD]/), '']);
        expect(await getPid('systemctl show --value -p MainPID db')).toBe(main);

        const journald = await getPid('systemctl show --value -p MainPID systemd-journald');
        for (const change of [
          signal(1, 'x'),
          signal(await getPid('pgrep -o sshd'), 'sshd'),
          signal(journald, 'systemd-journald'),
        ])
          expect((await runner.judge(change)).ruling).toMatchObject({ code: 'MEDIC_POLICY_FORBIDDEN' });
      } finally {
        await sh('rm -r /run/systemd/system/db.service.d; systemctl daemon-reload; systemctl restart db');
      }
    },
    TEST_TIMEOUT_MS,
  );

  const BLOCK_LOGINS =
    '-t filter -A INPUT -p tcp -m tcp --dport 22 -m conntrack --ctstate NEW -j REJECT --reject-with tcp-reset';
  const prepare = (change: Change, id: string) =>
    prepareHostChange({
      change,
      target: 'db-1',
      host,
      units: new Map(),
      data: { dataDirs: [], hasUnknownData: false },
      folder: `${host.journalDir}/changes/${id}`,
      earlier: [],
      self: EMPTY_SELF_SCOPE,
      confirmSeconds: 4,
    });

  it(
    'does not confirm a change over a connection that was already open',
    async () => {
      const before = await sh(STATE);
      const step = await prepare(network('iptables', 'add', BLOCK_LOGINS), 'shared');
      expect(await host.run({ command: step.call.command, timeoutMs: 20_000 })).toMatchObject({ exitCode: 0 });
      expect((await confirmChange(host, step.change)).verdict).toBe('no');
      expect(await sh(STATE)).toBe(before);
    },
    TEST_TIMEOUT_MS,
  );

  it(
    'rolls back a change that cuts off ssh, although Medic is killed',
    async () => {
      const before = await sh(STATE);
      const step = await prepare(
        network('iptables', 'add', '-t filter -A INPUT -p tcp -m tcp --dport 22 -j DROP'),
        'killed',
      );
      const script = `
        const { openHosts } = await import(${JSON.stringify(compiledFile('app/config/hosts.js'))});
        const { createJournal } = await import(${JSON.stringify(compiledFile('src/host/journal.js'))});
        const host = openHosts([${JSON.stringify(settings)}], process.env).get('kv-1');
        const key = { run: 'r', proposal: 'p', step: 1, try: 1 };
        await createJournal({ host, dir: '' }).runOnce({ key, command: ${JSON.stringify(step.call.command)}, limits: { timeoutMs: 30000 } });`;
      const medic = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: 'ignore' });
      const isCutOff = async () => (await sh('iptables -S')).includes('--dport 22');
      await until('ssh to be cut off', async () => (await isCutOff()) || undefined, { deadlineMs: 30_000 });
      medic.kill('SIGKILL');
      await until('the rollback', async () => !(await isCutOff()) || undefined, { deadlineMs: 30_000 });
      expect(await sh(STATE)).toBe(before);
      expect(await host.unshared.run({ command: 'true', timeoutMs: 20_000 })).toMatchObject({ exitCode: 0 });
    },
    TEST_TIMEOUT_MS,
  );
});
