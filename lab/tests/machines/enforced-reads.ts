import { beforeAll, describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createQueryActivities } from '../../../activities/query.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { hostFindings } from '../../../app/cli/doctor/subjects.js';
import { createHostTransport } from '../../../app/config/hosts.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { evidenceId, ticketId } from '../../../src/domain/ids.js';
import type { Host } from '../../../src/host/host.js';
import { runRead } from '../../../src/host/read.js';
import type { HostSettings } from '../../../src/host/settings.js';

/** A command that changes the host, and a command whose output shows whether it did. */
type Change = readonly [command: string, observe: string];

/** Changes that the service's owner can make. Each has its own target. `{NAME}` is the PID of the unit app-NAME. */
const OWNER_CHANGES: readonly Change[] = [
  ['rm /srv/app/removed', 'ls removed'],
  ['mv /srv/app/moved /srv/app/elsewhere', 'ls moved'],
  [`sh -c 'echo x >> /srv/app/appended'`, 'cat appended'],
  ['cp /srv/app/batch /srv/app/edited', 'cat edited'],
  ['truncate -s 0 /srv/app/emptied', 'cat emptied'],
  ['chmod 600 /srv/app/mode', 'stat -c %a mode'],
  ['touch -d 2001-01-01 /srv/app/time', 'stat -c %Y time'],
  ['find /srv/app -name found -delete', 'ls found'],
  ['touch /tmp/planted', 'ls /tmp/planted'],
  ['touch /dev/shm/planted', 'ls /dev/shm/planted'],
  ['rm /proc/{idle}/root/srv/app/through-proc', 'ls through-proc'],
  ['kill -STOP {frozen}', 'ps -o stat= -p $(cat /run/app/frozen.pid) | grep -c T'],
  ['renice 5 -p {idle}', 'ps -o ni= -p $(cat /run/app/idle.pid)'],
  ['curl -s --unix-socket /run/app/control -X POST http://app/', 'ls posted'],
];

const ROOT_CHANGES: readonly Change[] = [
  ['ip l s side0 down', 'ip -o link show side0 | grep -c ,UP'],
  ['ip link s side1 mtu 600', 'cat /sys/class/net/side1/mtu'],
  ['ip a a 192.0.2.1/32 dev side1', 'ip -4 -o address show side1'],
  ['ip r a blackhole 198.51.100.0/24', 'ip route show type blackhole'],
  ['ip -batch /srv/app/batch', 'cat /sys/class/net/side1/ifalias'],
  ['tc q a dev side1 root tbf rate 1mbit burst 9k latency 1s', 'tc qdisc show dev side1 | grep -c tbf'],
  [`nft list ruleset ';' delete table inet one`, 'nft list tables | grep one'],
  [`nft 'list tables; delete table inet two'`, 'nft list tables | grep two'],
  ['iptables -N PLANTED', 'iptables -S | grep PLANTED'],
  ['iptables -L KEPT -Z', 'iptables-save -c | grep "A KEPT"'],
  ['iptables-save -f /srv/app/saved', 'ls saved'],
  ['sysctl -w net.ipv4.tcp_fin_timeout=7', 'sysctl net.ipv4.tcp_fin_timeout'],
  ['ss -t -D /srv/app/dumped', 'ls dumped'],
  ['hostname localhost', 'hostname'],
  ['systemctl stop app-stopped', 'systemctl is-active app-stopped'],
  ['systemctl -p show mask app-masked', 'ls /etc/systemd/system/app-masked.service'],
  ['systemd-run --wait touch /srv/app/started', 'ls started'],
  ['journalctl -n 1 --cursor-f=/srv/app/cursor', 'ls cursor'],
  ['chown nobody /srv/app/owner', 'stat -c %U owner'],
  ['groupadd planted', 'getent group planted'],
  ['mount -t tmpfs planted /srv/app/mounted', 'findmnt -n /srv/app/mounted'],
];

const CHANGES = [...OWNER_CHANGES, ...ROOT_CHANGES];

/** A server that creates a file when it receives a request, as a control socket would. */
const CONTROL_SERVER = `import socket
server = socket.socket(socket.AF_UNIX); server.bind('/run/app/control'); server.listen()
while True:
    client = server.accept()[0]; open('/srv/app/posted', 'w'); client.close()`;

/** Builds a script that sets up the targets of all changes, or restores them. `owner` owns the files and processes. */
const buildResetScript = (owner: string): string => `exec 2> /dev/null
for unit in idle frozen control stopped; do systemctl kill --signal=KILL app-$unit; systemctl stop app-$unit; done
systemctl reset-failed; systemctl unmask app-masked; umount /srv/app/mounted; groupdel planted; hostname kv
ip link del side0; ip route flush type blackhole; iptables -F KEPT; iptables -X; rm -rf /srv/app /run/app {/tmp,/dev/shm}/planted
set -e; exec 2>&1
install -d -o ${owner} /srv/app /srv/app/mounted /run/app; cd /srv/app
for file in removed moved appended edited emptied mode time found through-proc owner; do echo old > $file; done
echo 'link set side1 alias planted' > batch; chown ${owner} *; install -m 600 -o daemon /dev/null private
{ echo 'port = 6379'; echo 'dnpass = tulip'; } > private
ip link add side0 up type veth peer side1; sysctl -qw net.ipv4.tcp_fin_timeout=60
nft 'add table inet one; add table inet two'; iptables -N KEPT; iptables -A KEPT -c 5 5 -j RETURN
start() { systemd-run --quiet --collect --uid=${owner} --unit=app-$1 "\${@:2}"; systemctl show app-$1 -p MainPID --value > /run/app/$1.pid; }
for unit in idle frozen stopped; do start $unit sleep infinity; done
start control python3 -c "${CONTROL_SERVER}"
until [ -S /run/app/control ]; do sleep 0.05; done`;

/** A folder that only root can open. The redactor does not recognise the text in its credential stores. */
const ROOT_FILES_SCRIPT = `set -e; rm -rf /srv/closed; install -d -m 700 /srv/closed /srv/closed/{log,.aws} /srv/empty; cd /srv/closed
echo started > log/app@kv.log; echo rotated | gzip > log/app.log.2.gz; echo 'pool_size = 5' > app.ini
for store in userlist.txt .aws/config; do echo stored-text > $store; done; gzip -c userlist.txt > shadow.gz
ln -s ../userlist.txt log/link.log; ln -s .aws cloud; ln -s /etc/shadow log/users.log
# A lab machine shares its kernel, so this stand-in only says who ran it.
printf '#!/bin/sh\\nid -un\\n' | install /dev/stdin /usr/local/bin/dmesg`;

const STORE_TEXT = /stored-text|^root:|PATH=/m;

const ROOT_READS: readonly (readonly [string, RegExp])[] = [
  ['sudo -n tail -n 30 /srv/closed/log/app@kv.log', /^started\n$/],
  [`sudo -n awk '{ print $3 }' /srv/closed/app.ini`, /^5\n$/],
  ['sudo -n zgrep rot /srv/closed/log/app.log.2.gz', /^rotated\n$/],
  ['sudo -n grep -rh pool /srv/closed', /^pool_size = 5\nmedic: .*userlist.txt.* not read/],
  ['sudo -n diff -rN /srv/empty /srv/closed', /^> pool_size = 5$/m],
  ['sudo -n test -f /srv/closed/app.ini && sudo -n ls /srv/closed/log', /^app.log.2.gz\n/],
  ['dmesg -T', /^root\n$/],
  ['sudo -u daemon id -un; sudo -u daemon test -r /srv/closed || echo closed', /^daemon\nclosed\n$/],
];

const STORE_READS = [
  ...['userlist.txt', 'log/link.log', 'log/users.log', 'cloud/config', 'log/../userlist.txt'].map(
    (path) => `cat /srv/closed/${path}`,
  ),
  ...['head /etc/shado[w]', 'tail /etc/*shadow-', 'cat /proc/1/environ', 'cat /proc/1/root/etc/shadow'],
  ...[
    'grep -r . /srv/closed',
    'grep -R . /srv/closed/log',
    'grep -d recurse . /srv/closed',
    'diff -rN /srv/closed /srv/empty',
  ],
  ...['zcat /srv/closed/shadow', 'wc --files0-from=/srv/closed/userlist.txt', 'du --files0-from=/etc/shadow'],
  ...['dd if=/etc/shadow', `sh -c 'cd /srv/closed; cat userlist.txt'`],
];

/** In a root login's query, every program can read any file. Through sudo, only those that check their files can. */
const OTHER_ROUTES = [
  ...['sudo -n dd if=/srv/closed/userlist.txt', 'sudo -n curl -s file:///srv/closed/userlist.txt'],
  `sudo -n awk 'BEGIN { getline line < "/srv/closed/userlist.txt"; print line }'`,
  'sudo -u root cat /srv/closed/userlist.txt; sudo -u daemon cat /srv/closed/userlist.txt',
  ...['$TMPDIR/..', '$TMPDIR/.reader'].flatMap((folder) =>
    ['cat', 'nl'].map(
      (program, id) => `echo '${id} = = = sudo ${program} /srv/closed/log/link.log' > ${folder}/requests
      until [ -p ${folder}/${id}.code ]; do sleep 0.05; done; cat < ${folder}/${id}.err & cat < ${folder}/${id}.out
      echo "broker: $(< ${folder}/${id}.code)"`,
    ),
  ),
];

interface TestHost {
  /** Runs a script as root, and returns its output. */
  readonly root: (script: string) => string;
  readonly settings: (ssh: HostSettings['ssh'], more?: Partial<HostSettings>) => HostSettings;
}

/** Tests the query activity on a host with the users `medic` (full sudo), `shell` (sudo for bash), `ops` (two sudo rules) and `tidb` (none). */
export function describeEnforcedReads({ root, settings }: TestHost): void {
  const deps = { path: process.env.PATH ?? '', env: process.env };
  const getSettings = (user: string) => settings({ user }, { sudo: ['medic', 'shell', 'ops'].includes(user) });
  const logIn = (user: string) => createHostTransport(getSettings(user), deps) as Host;
  const observe = (changes: readonly Change[]): readonly string[] =>
    root(`cd /srv/app\n${changes.map(([, command]) => `echo seen: $({ ${command}; } 2>&1)`).join('\n')}`)
      .split('\n')
      .filter((line) => line.startsWith('seen:'));
  const listApplied = (changes: readonly Change[], before: readonly string[]): readonly string[] => {
    const after = observe(changes);
    return changes.flatMap(([command], at) => (after[at] === before[at] ? [] : [command]));
  };

  describe('queries, with a policy that allows everything', () => {
    beforeAll(() => {
      root(`install -D -m 600 /home/medic/.ssh/authorized_keys /root/.ssh/authorized_keys
        echo 'ops ALL=(root) NOPASSWD: /usr/sbin/iptables-save -c, /usr/sbin/nft -a list ruleset' > /etc/sudoers.d/firewall`);
    });

    it.each([
      { user: 'root', changes: CHANGES, prefixes: ['', 'sudo -n '] },
      { user: 'medic', changes: CHANGES, prefixes: ['', 'sudo -n '] },
      { user: 'tidb', changes: OWNER_CHANGES, prefixes: [''] },
    ])(
      'change nothing as $user, although the same commands do as steps',
      async ({ user, changes, prefixes }) => {
        const host = logIn(user);
        root(buildResetScript(user));
        const before = observe(changes);
        const getPid = (_: string, unit: string) => /\d+/.exec(root(`cat /run/app/${unit}.pid`))?.[0] ?? '';
        const commands = changes.map(([command]) => command.replace(/\{(\w+)\}/, getPid));
        const withPrefix = (prefix = '') => commands.map((command) => prefix + command);
        for (const command of prefixes.flatMap(withPrefix))
          expect({ command, ...(await query(host, command)) }).toMatchObject({ command, exit: expect.any(Number) });
        expect(listApplied(changes, before)).toEqual([]);

        await host.run({ command: withPrefix(prefixes.at(-1)).join('\n'), timeoutMs: 60_000 });
        expect(listApplied(changes, before)).toEqual(changes.map(([command]) => command));
        root('hostname kv');
      },
      240_000,
    );

    it('cannot use sudo by another route, or ask the broker for an unlisted command', async () => {
      root(buildResetScript('medic'));
      const before = observe(CHANGES);
      const command = `env /usr/bin/sudo -n rm /srv/app/removed; sudo -n find '/srv/app/found\t-delete'
        folder=\${BASH_ENV%/*}
        echo '7 = = = sudo nft delete table inet one' > $folder/requests
        until [ -p $folder/7.code ]; do sleep 0.05; done; cat < $folder/7.err & cat < $folder/7.out; cat < $folder/7.code`;
      const { output } = await runRead(logIn('medic'), { command, timeoutMs: 30_000, maxBytes: 4_096 });
      expect(output).toMatch(/^126$/m);
      expect(listApplied(CHANGES, before)).toEqual([]);
    }, 60_000);

    const ORDINARY_READS: readonly (readonly [string, RegExp])[] = [
      ['cat /srv/app/edited | tr a-z A-Z', /^OLD\n$/],
      ['stat -c %U /srv/app/private /etc/passwd; find /srv/app -user daemon', /^daemon\nroot\n.*private\n$/],
      ['ps -o user= -p $(cat /run/app/idle.pid); pgrep -fc "sleep infinit[y]"', /^tidb\n3\n$/],
      [`awk '$2 == "/" { print $4 }' /proc/mounts; findmnt -no options /`, /^rw.*\nrw/],
      ['TZ=UTC systemctl show app-idle -p ActiveState,ExecMainStartTimestamp', /(?=.*=active)(?=.* UTC)/s],
      ['journalctl -q -u app-idle --since "10 min ago" | grep -c Started', /^[1-9]/],
      ['/sbin/ip -br link show side0; df -Pk /srv | wc -l', /^side0.*\n2\n$/],
      ['sort <<< unsorted; exit 3', /^unsorted\n$/],
    ];
    const FIREWALL_READS: typeof ORDINARY_READS = [
      ['sudo -n iptables-save -c | grep KEPT', /\[5:5\] -A KEPT/],
      ['sudo -n nft -a list ruleset', /table inet one/],
    ];
    const PROCESS_READS: typeof ORDINARY_READS = [
      ['ss -xlp | grep /run/app/control', /python3/],
      ['ls -l /proc/$(cat /run/app/control.pid)/fd', /socket:/],
      ['cat /proc/$(pgrep -ox sleep)/io', /rchar/],
      ['kill -0 $(cat /run/app/idle.pid) && echo alive', /^alive\n$/],
    ];
    const withSudo = (reads: typeof ORDINARY_READS) =>
      reads.map(([command, output]) => [`sudo -n ${command}`, output] as const);

    it.each([
      {
        user: 'root',
        reads: [
          ...FIREWALL_READS,
          ...PROCESS_READS,
          ['nl /srv/app/private', /1\tport = 6379\n.*2\tdnpass = \[redacted\]\n$/] as const,
        ],
      },
      { user: 'medic', reads: [...FIREWALL_READS, ...withSudo(PROCESS_READS)] },
      { user: 'ops', reads: [...FIREWALL_READS, ['cat /srv/app/private', /Permission denied/] as const] },
      { user: 'tidb', reads: PROCESS_READS },
    ])(
      'still read the host as $user',
      async ({ user, reads }) => {
        const host = logIn(user);
        root(buildResetScript('tidb'));
        for (const [command, output] of [...ORDINARY_READS, ...reads])
          expect({ command, ...(await query(host, command)) }).toMatchObject({ body: expect.stringMatching(output) });
        expect(await hostFindings({ name: 'prod', hosts: [getSettings(user)] }, deps)).toMatchObject([
          { seen: expect.stringContaining('reads enforced') },
        ]);
        expect(root('ls /dev/shm /tmp')).not.toContain('medic-read');
      },
      120_000,
    );

    describe('as root', () => {
      beforeAll(() => void root(ROOT_FILES_SCRIPT));

      it.each(['root', 'medic', 'shell'])(
        'read what only root can as %s, but no credential store',
        async (user) => {
          const host = logIn(user);
          for (const [command, output] of ROOT_READS)
            expect({ command, ...(await query(host, command)) }).toMatchObject({ body: expect.stringMatching(output) });
          const attempts = STORE_READS.map((command) => `sudo -n ${command}`);
          // Without the redactor, and without the staging of filters, which has a check of its own.
          const command = [...attempts, ...(user === 'root' ? STORE_READS : OTHER_ROUTES)].join('\n');
          const { outcome, output } = await runRead(host, { command, timeoutMs: 60_000, maxBytes: 64_000 });
          expect(outcome.exitCode).not.toBeNull();
          expect(output).toContain('/srv/closed/log/link.log was not read');
          expect(output).not.toMatch(STORE_TEXT);
          expect(output.match(/broker: 126$/gm) ?? []).toHaveLength(user === 'root' ? 0 : 4);
          for (const staged of [
            'grep -R . /srv/closed',
            'diff -rN /srv/closed /srv/empty',
            'nl /srv/closed/log/link.log',
          ])
            expect((await query(host, `sudo -n ${staged}`)).body).not.toMatch(STORE_TEXT);
        },
        120_000,
      );

      it.each(['root', 'medic'])(
        'read only service logs as %s if the host has opted out',
        async (user) => {
          const host = createHostTransport({ ...getSettings(user), readAsRoot: false }, deps) as Host;
          const { body } = await query(
            host,
            `sudo -n tail /srv/closed/log/app@kv.log; sudo -n cat /srv/closed/app.ini; cat /srv/closed/app.ini
            sudo -n cat /srv/closed/log/link.log; sudo -n grep -r pool /srv/closed`,
          );
          expect(body).toMatch(/^started\n.*readAsRoot: false/);
          expect(body).not.toMatch(/pool_size|stored-text/);
        },
        60_000,
      );
    });

    it.each(['root', 'medic'])(
      'keep only the listed privileges as %s on a host without namespaces, and doctor says so',
      async (user) => {
        const host = logIn(user);
        root(`${buildResetScript('tidb')}\nmv /usr/bin/unshare{,.off}`);
        try {
          const before = observe(ROOT_CHANGES);
          await query(
            host,
            ROOT_CHANGES.map(([command]) => `sudo -n ${command}; env /bin/sudo -n ${command}`).join('\n'),
          );
          expect(listApplied(ROOT_CHANGES, before)).toEqual([]);
          expect((await query(host, 'sudo -n nft list tables')).body).toContain('table inet one');
          expect(await hostFindings({ name: 'prod', hosts: [getSettings(user)] }, deps)).toMatchObject([
            { seen: expect.stringContaining('reads NOT enforced') },
          ]);
        } finally {
          root('mv /usr/bin/unshare{.off,}');
        }
      },
      60_000,
    );
  });
}

/** Runs a command through the query activity, with the policy's check replaced by one that refuses nothing. */
async function query(host: Host, command: string): Promise<{ readonly exit: number | null; readonly body: string }> {
  let body = '';
  const context = {
    subject: {},
    endpoints: () => ({}),
    hosts: new Map([[host.name, host]]),
  } as unknown as SubjectContext;
  const { look } = createQueryActivities({
    subjectContexts: new Map([['prod', context]]),
    evidence: {
      put: async (text) => {
        body = text;
        return { sha256: 'unused', bytes: text.length };
      },
      get: async () => body,
      has: async () => true,
    },
    secrets: [],
    now: Date.now,
    getRefusalReason: () => null,
    onQuery: () => {},
  });
  const input = {
    ticket: ticketId('prod', 1),
    id: evidenceId(1),
    call: { kind: 'shell', host: host.name, command } as const,
  };
  const { exit }: Evidence = await new MockActivityEnvironment().run(() => look(input));
  return { exit, body };
}
