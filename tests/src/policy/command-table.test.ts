import { describe, expect, it } from '@jest/globals';
import { KnownCommand, KnownCommands } from '../../../src/config/known-commands.js';
import { extendShippedCommands, readShippedEntries } from '../../../src/host/read/shipped-commands.js';
import { type ApprovalRequest, type Authority, getApprovalRequirement } from '../../../src/policy/authority.js';
import {
  type AllowingClass,
  type CommandEntry,
  compileForms,
  listPrograms,
} from '../../../src/policy/commands/table.js';
import { classifyChosenCall } from '../../../src/policy/filters/chosen-call.js';
import { quote } from '../../../src/util/quote.js';
import { createManager } from '../../../subjects/shared/implicit/units.js';
import { createHostManager } from '../../../subjects/shared/processes/host-manager.js';
import { sampleArguments, sampleWord } from './command-samples.js';
import { RULES } from './rules.js';

const { rows: UNIT_CLASSIFIERS } = createHostManager(
  () => [
    { node: 'shop-1', host: 'db-1', name: 'shop', sudo: true },
    { node: 'cart-1', host: 'db-1', name: 'cart', sudo: false, systemd: 'user' },
    { node: 'ledger-2', host: 'db-2', name: 'ledger', sudo: true },
  ],
  [],
);

function judge(command: string, added?: CommandEntry, ownPaths: string[] = []): string {
  const rules = {
    ...RULES,
    commandClassifiers: UNIT_CLASSIFIERS,
    self: { ...RULES.self, paths: ownPaths, pids: [] },
    commands: extendShippedCommands(added && [added]),
  };
  const { worst, isRoutine } = classifyChosenCall({ kind: 'shell', host: 'db-1', command }, rules, 'step');
  if (worst.kind !== 'mutate') return worst.kind;
  if (worst.query) return 'restricted';
  return isRoutine ? 'routine' : 'unknown';
}

const getProgram = (entry: CommandEntry) => sampleWord(listPrograms(entry)[0] ?? '')[0];

function listSamples(entry: CommandEntry, ...classes: AllowingClass[]): string[] {
  const forms = classes.flatMap((name) => compileForms(entry)[name] ?? []);
  return forms.flatMap(sampleArguments).map((args) => [getProgram(entry), ...args.map(quote)].join(' '));
}

describe('the shipped table', () => {
  const entries = readShippedEntries();

  it('is valid', () => {
    expect(
      entries.flatMap(
        (entry) =>
          KnownCommand.safeParse(entry).error?.issues.map(({ message }) => `${entry.program}: ${message}`) ?? [],
      ),
    ).toEqual([]);
  });

  it.each(entries.filter((entry) => entry.read ?? entry.privilegedRead))(
    'reads with each form of $program, but not with a change beside it',
    (entry) => {
      const reads = listSamples(entry, 'read', 'privilegedRead');
      expect(reads.filter((command) => judge(command) !== 'read')).toEqual([]);
      expect(entry.notRead).toBeDefined();
      const change = `${getProgram(entry)} ${entry.notRead}`;
      const changes = [change, ...reads.flatMap((read) => [`${read} --exec=/bin/a`, `${read} && ${change}`])];
      expect(changes.filter((command) => judge(command) === 'read')).toEqual([]);
    },
  );

  it.each(entries.filter((entry) => entry.routine))(
    'takes only the listed changes of $program for routine',
    (entry) => {
      const commands = listSamples(entry, 'routine');
      expect(commands.filter((command) => judge(command) !== 'routine')).toEqual([]);
      expect(commands.filter((command) => judge(`${command} --exec=/bin/a`) === 'routine')).toEqual([]);
    },
  );
});

describe('a command line', () => {
  it.each([
    'sudo -n /usr/sbin/postfix reload 2>&1 | tail -n 5',
    'apachectl configtest && timeout 20 apachectl graceful',
    'doveadm reload; sleep 2; postqueue -f',
    'cd /srv/shop && sudo -u www-data php8.2 artisan config:clear',
    "sudo sh -c 'newaliases && postfix reload'",
    'docker exec web nginx -s reload',
    'certbot renew --cert-name=shop.example.test',
    'psql -c "SELECT pg_reload_conf();"',
  ])('is routine if every part is: %s', (command) => expect(judge(command)).toBe('routine'));

  it.each([
    ...['postfix reload; touch /etc/a', 'postfix reload > /etc/a', 'sudo postfix reload > /etc/a'],
    ...['postfix reload; sleep 1 > /etc/a', 'postfix reload; cat /etc/shadow', '{ postfix reload; } > /etc/a'],
    ...[
      'MAIL_CONFIG=/srv postfix reload',
      'env MAIL_CONFIG=/srv postfix reload',
      'export MAIL_CONFIG=/srv; postfix reload',
    ],
    ...['/srv/postfix reload', './postfix reload', '/srv/sudo postfix reload', '/srv/timeout 5 postfix reload'],
    ...['postfix -c /srv reload', 'certbot renew --deploy-hook id', 'rndc -s elsewhere reload'],
    ...['ssh elsewhere postfix reload', 'rndc reload $(cat /etc/a)', 'echo a | xargs rndc reload'],
    ...['php /tmp/artisan up', 'cd /tmp && php artisan up', 'cd /tmp; php artisan up', 'env -C /tmp php artisan up'],
    ...['postmap /etc/postfix/../hosts', 'postconf -e mynetworks=0.0.0.0/0', 'resize2fs /dev/sda 1G'],
    ...['systemctl start reboot.target', 'systemctl restart ssh', 'systemctl start systemd-poweroff'],
    "mongosh --eval 'sh.stopBalancer(); db.shutdownServer()'",
    "mongosh --eval 'db.a.createIndex({at: 1}, {expireAfterSeconds: 1})'",
    "mongosh --host elsewhere.test --eval 'sh.stopBalancer()'",
    "mongosh fix.js --eval 'rs.status()'",
    'psql -c "checkpoint; select wipe()"',
    "varnishadm ban req.url '~' 'a\nstop'",
    ...['service killprocs start', 'service umountfs start', 'php occ files:scan --all', 'pgbackrest backup'],
    ...['iptables -F DOCKER -t nat', 'lvresize -L +1G vg0/data'],
    'kafka-configs.sh --alter --topic a --add-config max.message.bytes=1,retention.ms=1',
  ])('has an unknown effect otherwise: %s', (command) => expect(judge(command)).toBe('unknown'));

  it.each([
    'postfix reload && /opt/mail/postsuper -d ALL',
    'doveadm -v expunge -A all',
    'zkCli.sh "deleteall /brokers"',
    'restic -r /mnt/backup forget --keep-last 1',
    'php artisan migrate:fresh',
    'iptables -F',
    'iptables -F -t nat',
    'dd if=/dev/zero of=/dev/null of=/dev/sda',
    'lvresize -L -1G vg0/data',
    'lvconvert --merge vg0/monday',
    'pdnsutil zone delete shop.test',
    'pgbackrest --repo1-retention-full=1 backup',
    "echo 'drop table a' | psql -e",
    "echo 'drop table a' | mysql -c",
  ])('is refused if a part is destructive: %s', (command) => expect(judge(command)).toBe('forbidden'));
});

describe.each([
  ...['start', 'restart', 'try-restart', 'reload', 'reload-or-restart'].map((verb) => `systemctl ${verb} %s`),
  ...['sudo -n systemctl restart %s.service', 'service %s restart', 'sudo /usr/sbin/service %s start'],
])('%s', (form) => {
  const judgeUnit = (unit: string) => judge(form.replace('%s', unit));

  it("is routine for the service's own unit", () => expect(judgeUnit('shop')).toBe('routine'));

  it("has an unknown effect for any other, such as a user's unit or one that is declared on another host", () => {
    const units = ['open-iscsi', 'nginx', 'shop@bootstrap', 'shop.target', 'shop open-iscsi', 'cart', 'ledger'];
    expect(units.filter((unit) => judgeUnit(unit) !== 'unknown')).toEqual([]);
  });
});

describe('a change whose safety depends on its arguments or on what it discards', () => {
  it.each([
    ...['systemctl enable --now open-iscsi', '/etc/init.d/open-iscsi restart', 'invoke-rc.d open-iscsi restart'],
    ...['ssh tikv-1 systemctl restart shop', 'docker exec web service shop restart', 'sv restart shop'],
    ...['supervisorctl restart all', 'monit restart all', 'pm2 restart all', 'gitlab-ctl restart postgresql'],
    ...['postfix start', 'apachectl restart', 'pcs resource cleanup', 'ipsec up office', 'a2dissite shop'],
    ...['postconf -e message_size_limit=1', 'rabbitmqctl set_disk_free_limit 900GB', 'zfs set quota=1M tank/db'],
    ...['nodetool setcompactionthroughput 1', 'lvextend -l +100%FREE vg0/data', 'postmap /etc/postfix/aliases'],
    ...['postsuper -h ALL', 'exim -qff', 'php artisan queue:retry all', 'mysqladmin kill 1', 'rndc freeze'],
    ...['redis-cli bgsave', 'wp cache flush', 'php artisan optimize:clear', 'squid -k rotate', 'docker image prune -f'],
    ...['logrotate /etc/logrotate.d/shop', 'doveadm fts rescan -u ana', 'rndc retransfer shop.test'],
  ])('has an unknown effect: %s', (command) => expect(judge(command)).toBe('unknown'));

  it('includes the start of a unit that Medic only found on the host', () => {
    const { rows } = createManager(() => [{ node: 'backup', host: 'db-1', name: 'backup', sudo: true }]);
    const call = { kind: 'shell', host: 'db-1', command: 'systemctl start backup' } as const;
    const found = classifyChosenCall(call, { ...RULES, commandClassifiers: rows }, 'step');
    expect([found.worst.kind, found.isRoutine]).toEqual(['mutate', undefined]);
  });
});

describe('a read outside the sandbox', () => {
  it.each([
    ...['blkid /dev/nvme0n1p2', 'tune2fs -l /dev/mapper/vg0-data', 'xfs_info /dev/vg0/data', 'smartctl -H /dev/sg1'],
    ...['patronictl -c /etc/patroni/db.yml list', 'cd /etc/supervisor && sudo supervisorctl status'],
    ...["sudo sh -c 'postqueue -p'", 'docker exec mail postqueue -p'],
    ...['restic -r /mnt/backup snapshots --no-lock', 'borg list --bypass-lock /mnt/backup'],
  ])('runs: %s', (command) => expect(judge(command)).toBe('read'));

  it.each([
    ...['sudo patronictl -c /tmp/db.yml list', 'repmgr -f /var/lock/repmgr.conf cluster show'],
    'cd /tmp && sudo supervisorctl status',
    ...['xfs_info /dev/watchdog', 'xfs_info /proc/1/root/dev/watchdog', 'restic --no-lock -p /dev/zero snapshots'],
  ])('needs approval in a shared folder, or on a special file: %s', (command) =>
    expect(judge(command)).toBe('restricted'),
  );

  it.each(['blkid /dev/watchdog', 'smartctl -a /dev/watchdog0', 'fdisk -l /dev/st0'])(
    'opens no device but a disk: %s',
    (command) => expect(judge(command)).toBe('unknown'),
  );
});

describe('a command that looks like a read', () => {
  it.each(['restic -r /mnt/backup snapshots', 'borg list /mnt/backup', 'borg info /mnt/backup', 'nodetool gcstats'])(
    'is routine if it takes a lock or resets a counter: %s',
    (command) => expect(judge(command)).toBe('routine'),
  );

  it.each([
    'kafka-topics.sh --list --command-config /etc/ssl/private/shop.key',
    'psql -c "select * from pg_stat_activity"',
    'psql -c "select pid, query from pg_stat_activity"',
    'psql -c "show primary_conninfo"',
    'redis-cli config get requirepass',
  ])('has an unknown effect if it could print a secret: %s', (command) => expect(judge(command)).toBe('unknown'));
});

describe("a team's entry", () => {
  it('adds reads, routine commands and refusals', () => {
    const entry = { program: '/opt/shop/ctl', read: 'status', routine: ['warm <id>'], destructive: 'wipe' };
    const classes = ['status', 'warm a', 'warm a b', '-f WIPE'].map((args) => judge(`/opt/shop/ctl ${args}`, entry));
    expect(classes).toEqual(['read', 'routine', 'unknown', 'forbidden']);
    expect(judge('postfix reload', { program: 'postfix', destructive: 'reload' })).toBe('forbidden');
  });

  it.each([
    'postsuper -d ALL',
    'rm /var/lib/shop/a.db',
    'pkill shop',
    'reboot now',
    'psql -c truncate',
    'medic approve',
  ])('cannot lift the refusal of %s', (command) => {
    const [program = '', ...args] = command.split(' ');
    for (const key of ['read', 'privilegedRead', 'routine', 'unless'])
      expect(judge(command, { program, [key]: args.join(' ') })).toMatch(/^(forbidden|self)$/);
  });

  it.each(["echo 'drop table a' | psql -d shop", "psql -d shop <<< 'drop table a'", 'cat /srv/a.sql | psql -d shop'])(
    "cannot lift the refusal of a client's input: %s",
    (command) => {
      for (const key of ['read', 'privilegedRead', 'routine'])
        expect(judge(command, { program: 'psql', [key]: '-d <id>' })).toBe('forbidden');
    },
  );

  it("cannot reach Medic's files through a folder above them, although a shipped routine command may name that", () => {
    const judgeBesideMedic = (command: string) =>
      judge(command, { program: 'shopctl', routine: 'tidy <path>' }, ['/var/lib/medic']);
    const commands = ['shopctl tidy /', 'xfs_growfs /var/lib/medic', 'xfs_growfs /', 'rabbitmqctl -p / rotate_logs'];
    expect(commands.map(judgeBesideMedic)).toEqual(['self', 'self', 'routine', 'routine']);
  });

  it.each([
    ['rabbitmqctl clear_vhost_limits -p /', false],
    ['sudo -n rabbitmqctl set_parameter --vhost / shovel a b', false],
    ['rabbitmqctl export_definitions -p / /', true],
    ['rabbitmqctl export_definitions -p / /var/lib/medic/a', true],
    ['rabbitmqctl clear_vhost_limits -p /; tidy -p /', true],
    ['shopctl tidy -p /', true],
  ])("takes `/` for a name only where a shipped entry lists it as an option's value: %s", (command, isRefused) => {
    const verdict = judge(command, { program: 'shopctl', options: '-p /', read: 'show' }, ['/var/lib/medic']);
    expect(verdict === 'self').toBe(isRefused);
  });

  it('can add a statement as a read, and refuse any device', () => {
    const entry = { program: 'psql', read: '-c "select count(*) from orders"' };
    expect(judge('psql -c "select count(*) from orders"', entry)).toBe('read');
    expect(judge('shopctl wipe /dev/st0', { program: 'shopctl', destructive: 'wipe <device>' })).toBe('forbidden');
  });

  it('cannot make a read of a known change, or of a secret', () => {
    expect(judge('systemctl stop db', { program: 'systemctl', read: 'stop <name>' })).toBe('unknown');
    expect(judge('postfix reload', { program: 'postfix', read: 'reload' })).toBe('routine');
    expect(judge('shopctl /etc/shadow', { program: 'shopctl', read: '<path>' })).toBe('restricted');
  });

  it.each([
    [{ read: 'status [<name>' }, 'matching brackets'],
    [{ read: 'status <nmae>' }, 'known placeholders'],
    [{ read: 'status |' }, 'each alternative'],
    [{ routine: 'warm *' }, 'instead of `*`'],
    [{ destructive: 'shopctl wipe' }, "program's name"],
    [{ destructive: 'wipe | /usr/bin/shopctl purge' }, "program's name"],
    [{ destructive: 'sudo shopctl wipe' }, '`sudo`'],
    [{ destructive: "'orders purge'" }, 'without quotes'],
    [{ destructive: 'orders purge, orders drop' }, 'between forms'],
    [{ destructive: 'orders purge,drop' }, 'between forms'],
    [{ changesCredentials: 'user add; user drop' }, 'between forms'],
    [{ routine: 'reload, warm' }, 'between forms'],
    [{ destructive: '- orders purge\n- orders drop' }, 'not both'],
    [{ destructive: 'orders purge # for good' }, 'no comment'],
    [{ privilegedRead: 'show', needsModule: '../a' }, 'kernel module'],
    [{ privilegedRead: 'show <file>' }, 'cannot check'],
    [{ read: '<name>', notRead: 'stop' }, 'match none'],
    [{ read: 'a'.repeat(301) }, 'at most 300'],
    [{ read: 'a\n'.repeat(51) }, 'at most 50'],
    [{ program: '*', routine: 'reload' }, 'a name like'],
    [{ program: 'sed', read: '-i <text>' }, 'built-in rules'],
    [{}, 'come with forms'],
  ])('is rejected with the reason, case %#', (entry, reason) => {
    expect(KnownCommands.safeParse([{ program: 'shopctl', ...entry }]).error?.issues[0]?.message).toContain(reason);
  });
});

describe('the approval of a routine step', () => {
  const grant = (...approve: string[]) => ({ approve, subjects: ['all'] });
  const authority: Authority = {
    people: [
      { name: 'ana', roles: ['senior'] },
      { name: 'ben', roles: ['junior'] },
    ],
    roles: { senior: grant('irreversible', 'unproven'), junior: grant('reversible') },
    anonymous: grant('reversible'),
    autonomy: {},
  };
  const step = { action: null, inverse: { kind: 'irreversible', why: '' }, effect: 'routine' } as const;
  const request: ApprovalRequest = {
    subject: 'mail',
    environment: 'lab',
    autonomy: 'ask',
    ruling: 'needs-approval',
    steps: [step],
  };

  it('needs one signature, from a person who may approve any free-form command', () => {
    expect(getApprovalRequirement(authority, request)).toMatchObject({ people: 1, unsigned: false, who: ['ana'] });
  });

  it('needs two if the team says so, or if another step is unknown', () => {
    expect(getApprovalRequirement({ ...authority, routineApprovers: 2 }, request).people).toBe(2);
    expect(
      getApprovalRequirement(authority, { ...request, steps: [step, { ...step, effect: 'unknown' }] }).people,
    ).toBe(2);
  });

  it('is open to nobody if the quorum is in doubt', () => {
    expect(getApprovalRequirement(authority, { ...request, ruling: 'unproven' }).who).toEqual([]);
  });
});

describe.each([
  'runuser -u postgres -- %s',
  'runuser --user=postgres %s',
  'runuser -l postgres -c "%s"',
  'su - postgres -c "%s"',
  'sudo su -s /bin/bash -c "%s" postgres',
  'gosu postgres %s',
  'setpriv --reuid=postgres --init-groups %s',
  'flock -n /run/a.lock %s',
  'flock /run/a.lock -c "%s"',
  'systemd-run --uid=postgres --wait %s',
  'chroot --userspec=postgres /jail %s',
  'nsenter -t 4711 -m -n -- %s',
  'unshare --mount %s',
])('a command started by %s', (launcher) => {
  const judgeLaunched = (command: string) => judge(launcher.replace('%s', command));

  it.each(["psql -XAtc 'GRANT SELECT ON a TO b'", "psql -c 'drop table a'", 'dropdb shop', 'rm -rf /srv/shop/uploads'])(
    'is refused, as it is by itself: %s',
    (command) => expect(judgeLaunched(command)).toBe('forbidden'),
  );

  it.each(['shopctl tidy', 'postfix reload', 'df -h'])('otherwise has an unknown effect: %s', (command) => {
    expect(judgeLaunched(command)).toBe('unknown');
  });
});

it.each([
  "echo 'drop table a' | runuser -u postgres -- psql",
  'runuser -u postgres -- psql < /srv/a.sql',
  "runuser -u postgres -- env A=b sh -c 'gosu shop dropdb shop'",
  'gosu shop rm /srv/shop/uploads/*.jpg',
])('refuses harm behind a change of user: %s', (command) => expect(judge(command)).toBe('forbidden'));

it.each([
  "su - postgres <<< 'dropdb shop'",
  'su -s /usr/bin/perl -c unlink a',
  'su postgres -- -c dropdb',
  "echo 'dropdb shop' | chroot /jail",
])('refuses a change of user that hides its command: %s', (command) => expect(judge(command)).toBe('forbidden'));
