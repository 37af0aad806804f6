import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hostFindings } from '../../../app/cli/doctor/subjects.js';
import { createHostTransport } from '../../../app/config/hosts.js';
import { runFilteredRead } from '../../../src/host/filtered-read.js';
import type { CommandOutcome, Host } from '../../../src/host/host.js';
import { createJournal, type RunOnceResult } from '../../../src/host/journal.js';
import { withRootShell } from '../../../src/host/root-shell.js';
import type { HostSettings } from '../../../src/host/settings.js';
import type { Service } from '../../../subjects/shared/processes/manager.js';
import { createServicesManager } from '../../../subjects/tikv/processes.js';
import { EXPECTED_LIFECYCLE, readLogTail, runProcessLifecycle } from '../../../tests/support/process-lifecycle.js';
import { until } from '../../../tests/support/until.js';
import { getSshConfigPath } from '../../machines/access.js';
import type { MachineFile } from '../../machines/machine.js';
import { startMachines } from '../../machines/machines.js';
import { planNetwork } from '../../machines/network.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';
import { describeEnforcedReads } from './enforced-reads.js';
import { definePlayTests } from './plays.js';

/** Login banner of the host. */
const LOGIN_BANNER = '\nWelcome\n\nstate=none\n\nNo trespassing\n\n';

/**
 * Builds the test's systemd unit. It has a `WantedBy` target so that it stays loaded when stopped: systemd unloads a
 * stopped unit that nothing references.
 */
const unitText = (user: string, target: string) => `[Service]
${user}ExecStart=/bin/bash /tidb-deploy/tikv-20160/scripts/run_tikv.sh
[Install]
WantedBy=${target}
`;

const FILES: readonly MachineFile[] = [
  { path: '/etc/greeting', text: LOGIN_BANNER },
  { path: '/etc/ssh/sshd_config.d/hosts.conf', text: 'Port 22\nPort 2222\nBanner /etc/greeting\nMaxStartups 100\n' },
  { path: '/tidb-deploy/tikv-20160/bin/serve', text: `trap 'exit 0' TERM; while :; do sleep 0.1; done\n` },
  {
    path: '/tidb-deploy/tikv-20160/scripts/run_tikv.sh',
    text: 'echo serving >> /tidb-deploy/tikv-20160/log/tikv.log\nexec /tidb-deploy/tikv-20160/bin/tikv-server /tidb-deploy/tikv-20160/bin/serve\n',
  },
  { path: '/etc/systemd/system/tikv-20160.service', text: unitText('User=tidb\n', 'multi-user.target') },
  { path: '/home/tidb/.config/systemd/user/tikv-20161.service', text: unitText('', 'default.target') },
  // Sets `XDG_RUNTIME_DIR`, which a login session would normally provide. It is missing on this machine, as on real
  // hosts whose sshd opens no login session.
  {
    path: '/etc/systemd/system/user@.service.d/hosts.conf',
    text: '[Service]\nEnvironment=XDG_RUNTIME_DIR=/run/user/%i\n',
  },
  {
    path: '/etc/sudoers.d/documented',
    text: 'ops ALL=(root) NOPASSWD: /usr/bin/systemctl start tikv-20160, /usr/bin/systemctl kill --signal=CONT tikv-20160\nshell ALL=(root) NOPASSWD: /usr/bin/bash\n',
    mode: 0o440,
  },
];

/**
 * Creates the test users, including one per login shell. All log in with the lab's SSH key. The bash, zsh and tcsh
 * startup files are set to print the login banner.
 */
const CREATE_USERS_SCRIPT = `set -e
for shell in dash zsh tcsh; do useradd --create-home --shell "$(command -v $shell)" $shell; done
for name in ops lost full shell; do useradd --create-home --shell /bin/bash --groups systemd-journal $name; done
usermod --append --groups systemd-journal tidb
for name in dash zsh tcsh ops lost full shell tidb; do
  install -d -m 700 -o $name /home/$name/.ssh
  install -m 600 -o $name /home/medic/.ssh/authorized_keys /home/$name/.ssh/authorized_keys
done
for file in medic/.bashrc zsh/.zshenv tcsh/.cshrc; do echo 'cat /etc/greeting' > /home/$file; done
cp /bin/bash /tidb-deploy/tikv-20160/bin/tikv-server
install -d -m 777 /tidb-deploy/tikv-20160/log
chown -R tidb /home/tidb
install -d -o full /home/full/.local
mount -t tmpfs -o size=64k,mode=700,uid="$(id -u full)" tmpfs /home/full/.local
systemctl unmask systemd-logind; systemctl daemon-reload; systemctl start systemd-logind
loginctl enable-linger tidb
systemctl enable --now --quiet tikv-20160`;

describeMachines('a host transport', () => {
  const dir = mkdtempSync(join(tmpdir(), 'medic-hosts-'));
  const network = planNetwork(dir);
  const address = `${network.prefix}.10`;
  const config = (name: string) => join(dir, name);
  let end: () => Promise<void>;

  const settings = (ssh: HostSettings['ssh'], more: Partial<HostSettings> = {}): HostSettings => ({
    name: 'kv',
    address: 'kv',
    transport: 'ssh',
    services: [],
    sudo: false,
    ssh: { config: getSshConfigPath(dir), ...ssh },
    ...more,
  });
  const to = (host: HostSettings) =>
    createHostTransport(host, { path: process.env.PATH ?? '', env: process.env }) as Host;
  const as = (user: string) => to(settings({ user }));
  const HOST_VARIANTS: Readonly<Record<string, () => Host>> = {
    'on this machine': () => to(settings({}, { transport: 'local' })),
    'bash at login': () => as('medic'),
    'dash at login': () => as('dash'),
    'zsh at login': () => as('zsh'),
    'tcsh at login': () => as('tcsh'),
    'another port and user': () => to(settings({ port: 2222, user: 'ops' })),
    'a jump host': () => to(settings({ address: 'behind', config: config('jump') })),
  };
  /** Runs `operation` concurrently, once for each connection setup in `HOST_VARIANTS`. */
  const runOnAllHosts = async <T>(operation: (host: Host) => Promise<T>): Promise<Readonly<Record<string, T>>> =>
    Object.fromEntries(
      await Promise.all(Object.entries(HOST_VARIANTS).map(async ([name, way]) => [name, await operation(way())])),
    );
  const forAllHosts = (expected: unknown) =>
    Object.fromEntries(Object.keys(HOST_VARIANTS).map((name) => [name, expected]));
  const root = (script: string) =>
    execFileSync('ssh', ['-F', getSshConfigPath(dir), 'kv', 'sudo -n bash -s'], { input: script, encoding: 'utf8' });

  let step = 0;
  const act = (host: Host, command: string, limits: object = {}): Promise<RunOnceResult> => {
    step += 1;
    const key = { run: `r${process.pid}`, proposal: 'p', step, try: 1 };
    return createJournal({ host, dir: join(dir, 'journal') }).runOnce({
      key,
      command,
      limits: { timeoutMs: 20_000, ...limits },
    });
  };

  beforeAll(async () => {
    const machines = [{ name: 'kv', address, files: FILES }];
    end = await startMachines({ dir, network, machines, onProgress: (what) => process.stderr.write(`${what}\n`) });
    root(CREATE_USERS_SCRIPT);
    const lab = `Include "${getSshConfigPath(dir)}"\n`;
    // 127.0.0.1:2222 is open only on the jump host, so a successful connection proves that SSH went through it.
    const behind = `Host behind\n  HostName 127.0.0.1\n  Port 2222\n  HostKeyAlias ${address}\n  ProxyJump kv\nHost *\n`;
    writeFileSync(config('jump'), `${behind}${lab}`);
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', config('other')]);
    const other = execFileSync('cat', [`${config('other')}.pub`], { encoding: 'utf8' });
    writeFileSync(config('known'), `${address} ${other}`);
    writeFileSync(config('nobody'), '');
    for (const name of ['known', 'nobody'])
      writeFileSync(config(`${name}.conf`), `UserKnownHostsFile "${config(name)}"\n${lab}`);
  }, START_TIMEOUT_MS);
  afterAll(async () => {
    await end?.();
    rmSync(dir, { recursive: true, force: true });
  }, 60_000);

  it('returns the exact output and exit code of a command, regardless of login banners', async () => {
    const command = `printf '%s|' "it's" 'a\\\\b' '!x' "$((1 + 1))" 'two\nlines' '*'; echo late >&2; exit 255`;
    const seen = await runOnAllHosts((host) => host.run({ command, timeoutMs: 20_000 }));
    expect(mapValues(seen, ({ exitCode, failure, head }) => ({ exitCode, failure, head }))).toEqual(
      forAllHosts({ exitCode: 255, failure: null, head: "it's|a\\\\b|!x|2|two\nlines|*|late\n" }),
    );
  }, 60_000);

  it('gives redacted text to the filters of a query', async () => {
    const request = { command: 'head -n 1 /etc/passwd | cut -d: -f1', timeoutMs: 30_000, maxBytes: 1_000 };
    const redact = (text: string) => text.replaceAll('root', 'masked');
    const seen = await runOnAllHosts(async (host) => (await runFilteredRead(host, { ...request, redact })).output);
    expect(seen).toEqual(forAllHosts('masked\n'));
  }, 90_000);

  it('runs an action and stores its result', async () => {
    const seen = await runOnAllHosts((host) => act(host, 'echo done; exit 3'));
    expect(mapValues(seen, summarizeResult)).toEqual(forAllHosts('ran: exit 3, done'));
  }, 60_000);

  it('leaves the background processes of an action running after its session has ended', async () => {
    const seen = await runOnAllHosts(async (host) => {
      const once = await act(host, 'nohup sleep 600 & setsid tail -f /dev/null > /dev/null 2>&1 &');
      const background = once.kind === 'ran' ? once.outcome.background : [];
      const pids = background.map(({ pid }) => pid).join(' ');
      const { head } = await host.run({ command: `ps -o comm= ${pids} | sort; kill ${pids}`, timeoutMs: 20_000 });
      return { reported: background.map(({ name }) => name).sort(), running: head };
    });
    expect(seen).toEqual(forAllHosts({ reported: ['sleep', 'tail'], running: 'sleep\ntail\n' }));
  }, 60_000);

  it('kills a remote command and its children on timeout', async () => {
    const command = 'echo $$; sleep 600 & sleep 600';
    const seen = await runOnAllHosts(async (host) => {
      const { timedOut, head } = await host.run({ command, timeoutMs: 5_000 });
      await waitForFailure(host, `kill -0 -- -${Number(head)}`);
      return timedOut;
    });
    expect(seen).toEqual(forAllHosts(true));
  }, 60_000);

  it('kills a command that uses too much memory or starts too many processes', async () => {
    const ceiling = { memoryMib: 60, processes: 30 };
    const greedy = await runOnAllHosts((host) =>
      act(host, 'head -c 200M /dev/zero | tail -c 190M | sleep 30', { ceiling }),
    );
    expect(mapValues(greedy, summarizeResult)).toEqual(forAllHosts('ran: too much memory'));
    const many = await runOnAllHosts((host) => act(host, 'for i in {1..40}; do sleep 30 & done; wait', { ceiling }));
    expect(mapValues(many, summarizeResult)).toEqual(forAllHosts('ran: too much processes'));
  }, 90_000);

  it('kills a query that produces endless output', async () => {
    const { exceeded, bytes } = await as('dash').run({ command: 'yes', timeoutMs: 60_000 });
    expect(exceeded).toBe('output');
    expect(bytes).toBeLessThan(100_000_000);
  }, 90_000);

  const CUT = 'kill -9 $(pgrep -u "$USER" sshd)';

  it('reports a connection lost during a query, which still times out on the host', async () => {
    const command = `echo begun; ${CUT}; sleep 600`;
    expect(await as('lost').run({ command, timeoutMs: 3_000 })).toMatchObject({
      exitCode: null,
      failure:
        'the connection to kv was lost while the command was running; the host will stop the command when it times out',
    });
    await waitForFailure(as('medic'), 'pgrep -u lost sleep');
  }, 60_000);

  /** Returns the addresses and ports of the connection that a command uses. */
  const identifyConnection = async (host: Host, { canShareConnection = true, holdSeconds = 0 } = {}) => {
    const command = `echo $SSH_CONNECTION; sleep ${holdSeconds}`;
    const outcome = await host.run({ command, timeoutMs: 30_000, canShareConnection });
    expect(outcome).toMatchObject({ exitCode: 0, head: expect.stringMatching(/^[\d. ]+\n$/) });
    return outcome.head;
  };
  const waitForSharing = (host: Host) =>
    until(
      'two queries to use the same connection',
      async () => {
        const first = await identifyConnection(host);
        return first === (await identifyConnection(host)) ? first : undefined;
      },
      { deadlineMs: 30_000 },
    );

  it.each(['tcsh at login', 'a jump host'])(
    'shares a connection only between queries: %s',
    async (name) => {
      const host = HOST_VARIANTS[name]!();
      const shared = await waitForSharing(host);
      expect(await identifyConnection(host, { canShareConnection: false })).not.toBe(shared);
      expect(await identifyConnection(host.unshared!)).not.toBe(shared);
    },
    60_000,
  );

  it("shares a new login between a plan's steps, lets a step outlast it, and then notices a revoked key", async () => {
    root('useradd -m -p "*" steps; cp -r ~medic/.ssh ~steps; chown -R steps ~steps');
    const host = as('steps');
    const shared = await waitForSharing(host);
    const runStep = async (command = '') => {
      host.logInForSteps?.();
      const result = await act(host, `echo $SSH_CONNECTION; ${command}`);
      return result.kind === 'ran' ? result.outcome.head : null;
    };
    const first = await runStep();
    expect(first).toMatch(/^[\d. ]+\n$/);
    expect(first).not.toBe(shared);
    expect(await runStep('rm ~/.ssh/authorized_keys; sleep 11; echo done')).toBe(`${first}done\n`);
    expect(await runStep('touch ~/ran')).toBeNull();
    expect(root('ls ~steps')).not.toContain('ran');
    expect(await identifyConnection(host)).toBe(shared);
  }, 90_000);

  it('shares one connection between the services on a host', async () => {
    const shared = await waitForSharing(as('zsh'));
    const used = await Promise.all([1, 2, 3, 4].map(() => identifyConnection(as('zsh'))));
    expect(new Set(used)).toEqual(new Set([shared]));
  }, 60_000);

  it("stays below sshd's default MaxStartups, however many commands start at once", async () => {
    root('systemd-run --quiet /usr/sbin/sshd -D -p 2223 -o MaxStartups=10');
    const run = (_: unknown, at: number) =>
      to(settings({ port: 2223, user: 'dash' })).run({
        command: 'true',
        timeoutMs: 60_000,
        canShareConnection: at % 2 === 0,
      });
    await until('sshd to listen', async () => (await run(null, 1)).exitCode === 0 || undefined, { deadlineMs: 20_000 });
    const outcomes = await Promise.all(Array.from({ length: 24 }, run));
    expect(outcomes.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  }, 90_000);

  it('logs in again when the shared connection has no free session or is lost', async () => {
    const host = as('lost');
    const shared = await waitForSharing(host);
    const used = await Promise.all(Array.from({ length: 12 }, () => identifyConnection(host, { holdSeconds: 3 })));
    expect(used).toContain(shared);
    root('kill -9 $(pgrep -u lost sshd) || true');
    expect(await identifyConnection(host)).not.toBe(shared);
  }, 90_000);

  it('also reports a lost connection when the network drops all packets from the host', async () => {
    const silenced = 'iptables -A OUTPUT -p tcp --sport 2222 -j DROP';
    const pendingRun = to(settings({ port: 2222, user: 'lost' })).run({
      command: 'echo begun; echo $$ > /tmp/silenced.pid; exec sleep 50',
      timeoutMs: 50_000,
    });
    await until(
      'the look to run there',
      async () =>
        (await as('medic').run({ command: 'pgrep -u lost sleep', timeoutMs: 20_000 })).exitCode === 0 || undefined,
      { deadlineMs: 20_000 },
    );
    root(silenced);
    const { failure, timedOut } = await pendingRun;
    root(silenced.replace('-A', '-D'));
    expect(failure).toContain('was lost while the command was running');
    expect(timedOut).toBe(false);
    // The command outlives its connection. End it, so that other tests do not see it.
    root('kill "$(cat /tmp/silenced.pid)"');
    await waitForFailure(as('medic'), 'pgrep -u lost sleep');
  }, 90_000);

  it('lets an action continue after its connection is lost, and returns the result later', async () => {
    const host = as('lost');
    expect(await act(host, `${CUT}; sleep 3; echo done`)).toMatchObject({
      kind: 'unknown',
      reason: 'the command is still running on the host',
    });
    const key = { run: `r${process.pid}`, proposal: 'p', step, try: 1 };
    const journal = createJournal({ host, dir });
    const entry = await until(
      'the act to end',
      async () => {
        const read = await journal.read(key);
        return read.state === 'finished' ? read : undefined;
      },
      { deadlineMs: 20_000 },
    );
    expect(entry.outcome).toMatchObject({ exitCode: 0, head: 'done\n' });
  }, 60_000);

  it.each([
    ['known', 'the host key for kv has changed'],
    ['nobody', 'the host key for kv is not known on this machine: log in once manually and verify the fingerprint'],
  ])(
    'refuses a host whose key is changed or unknown: %s',
    async (name, why) => {
      const host = to(settings({ config: config(`${name}.conf`) }));
      expect((await host.run({ command: 'true', timeoutMs: 20_000 })).failure).toContain(why);
      expect(await act(host, 'true')).toMatchObject({ kind: 'unknown', reason: expect.stringContaining(why) });
    },
    60_000,
  );

  it('queries a host whose disk is full, and explains why no action can run there', async () => {
    const host = as('full');
    expect(summarizeResult(await act(host, 'head -c 1M /dev/zero > .local/fills; echo done'))).toBe('ran: exit 0, ');
    expect(await host.run({ command: 'df --output=pcent .local | tail -n 1', timeoutMs: 20_000 })).toMatchObject({
      head: '100%\n',
    });
    expect(await act(host, 'echo ran > /tmp/marker')).toEqual({
      kind: 'not-run',
      reason:
        "Medic's command journal on the host cannot be written (No space left on device), and commands only run if they can be recorded",
    });
    expect(root('ls /tmp/marker 2>&1 || true')).toContain('No such file');
  }, 60_000);

  const unit = (more: Partial<Service> = {}): Service => ({
    node: 'kv:20160',
    host: 'kv',
    name: 'tikv-20160',
    sudo: true,
    ...more,
  });

  it('starts and resumes units with the documented sudoers entries, which allow nothing else', async () => {
    const host = as('ops');
    const { start, resume, stop } = createServicesManager(() => [unit()]).commands('kv:20160')!;
    expect(summarizeResult(await act(host, start.command))).toBe('ran: exit 0, ');
    expect(summarizeResult(await act(host, resume.command))).toMatch(/^ran: exit [01],/);
    expect(summarizeResult(await act(host, stop.command))).toBe('ran: exit 1, sudo: a password is required');
    const doctor = (user: string) =>
      hostFindings(
        { name: 'prod', hosts: [settings({ user }, { services: ['tikv-20160'], sudo: true })] },
        { path: process.env.PATH ?? '', env: process.env },
      );
    expect(await doctor('ops')).toMatchObject([{ state: 'ok' }]);
    expect(await doctor('dash')).toMatchObject([
      { state: 'fix', seen: expect.stringContaining('journal not readable') },
    ]);
    expect(await doctor('lost')).toMatchObject([
      {
        state: 'fix',
        seen: expect.stringContaining('allow the user to run `systemctl start tikv-20160` with passwordless sudo'),
      },
    ]);
  }, 60_000);

  it("runs a typed step's command in the root shell if it has no rule of its own, and only if that is allowed", async () => {
    const command = `bash -c 'sudo -n id -u'`;
    const refused = 'ran: exit 1, sudo: a password is required';
    expect(summarizeResult(await act(as('shell'), withRootShell(command)))).toBe('ran: exit 0, 0');
    expect(summarizeResult(await act(as('shell'), command))).toBe(refused);
    expect(summarizeResult(await act(as('ops'), withRootShell(command)))).toBe(refused);
  }, 60_000);

  it('lets Medic manage both system units and user units', async () => {
    await as('tidb').run({ command: 'systemctl --user enable --now tikv-20161', timeoutMs: 20_000 });
    const life = (user: string, service: Service, sudo: string) =>
      runProcessLifecycle({
        manager: createServicesManager(() => [service]),
        host: as(user),
        node: service.node,
        dir,
        sudo,
      });
    const ofUser = unit({ name: 'tikv-20161', sudo: false, systemd: 'user' });
    const lives = await Promise.all([life('medic', unit(), 'sudo -n '), life('tidb', ofUser, '')]);
    expect(lives).toEqual([EXPECTED_LIFECYCLE, EXPECTED_LIFECYCLE]);
  }, 90_000);

  it("lets Medic read a node's TiUP log file when the systemd journal is empty", async () => {
    const logFile = '/tidb-deploy/tikv-20160/log/tikv.log';
    root('journalctl --rotate --vacuum-time=1s > /dev/null 2>&1 || true');
    const manager = createServicesManager(() => [unit({ logFile })]);
    expect(await readLogTail({ manager, host: as('ops'), node: 'kv:20160', dir })).toContain('serving');
  }, 60_000);

  describeEnforcedReads({ root, settings });
  describe('an Ansible play', () => {
    // Switch off the login banner.
    beforeAll(() => void root(': > /home/medic/.bashrc'));
    definePlayTests(dir, address);
  });
});

/** Waits until `command` exits with status 1, which means that the condition it tests is no longer true. */
const waitForFailure = (host: Host, command: string): Promise<true> =>
  until(
    `\`${command}\` to fail`,
    async () => (await host.run({ command, timeoutMs: 20_000 })).exitCode === 1 || undefined,
    { deadlineMs: 20_000 },
  );

const mapValues = <T, U>(seen: Readonly<Record<string, T>>, part: (one: T) => U): Readonly<Record<string, U>> =>
  Object.fromEntries(Object.entries(seen).map(([name, one]) => [name, part(one)]));

function summarizeResult(once: RunOnceResult): string {
  if (once.kind !== 'ran') return JSON.stringify(once);
  const { exceeded, exitCode, head }: CommandOutcome = once.outcome;
  return exceeded ? `ran: too much ${exceeded}` : `ran: exit ${exitCode}, ${head.trim()}`;
}
