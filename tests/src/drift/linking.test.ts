import { describe, expect, it } from '@jest/globals';
import { listSilentExitSuspects } from '../../../src/drift/rules/explain.js';
import { added, CONFIG, comparisonWith, DROP_IN, differs, edited, fatal } from './comparisons.js';
import { diagnose, RESTART, RUNNING } from './diagnose.js';

const SCRIPT = '/srv/app/run.sh';

it('reverts a file that the node is not known to read only if an error names the file', () => {
  const path = '/etc/app/app.conf';
  const dependencies = { ...comparisonWith({}).dependencies, nearbyFiles: [path] };
  const differences = [edited(path, ['workers = 4'], ['wrokers = 4'])];
  const propose = (error: string) => diagnose({ errors: [fatal(error)], differences, dependencies })?.changes ?? [];

  expect(propose('unknown field `wrokers`')).toEqual([]);
  expect(propose(`${path}: unknown field \`wrokers\``)[0]).toMatchObject({ path });
});

describe('an edit next to a harmless one', () => {
  it.each([
    ['a misspelt name', 'unknown field `wrokers`', ['workers = 4'], ['wrokers = 4', 'a = 1'], 'workers = 4\na = 1'],
    [
      'a commented-out line',
      'pool_size is required',
      ['pool-size = 4'],
      ['# pool-size = 4', 'a = 1'],
      'pool-size = 4\na = 1',
    ],
    ['a removed line', 'pool_size is required', ['pool-size = 4'], ['[gc]', 'a = 1'], 'pool-size = 4\n[gc]\na = 1'],
    ['a list on several lines', 'bad seed-list', [], ['seed-list = [', '1', ']', 'a = 1'], 'a = 1'],
    [
      'a quoted key, with another line cited',
      `${CONFIG}: bad key \`log.level\` at line 11`,
      [],
      ['level = 3', 'a = 1'],
      'a = 1',
    ],
    ['a shell limit', 'Too many open files', [], ['ulimit -Sn 64', 'ulimit -c 0'], 'ulimit -c 0'],
    ['a sandbox path', 'status=226/NAMESPACE', [], ['ReadWritePaths=/x', 'Nice=1'], 'Nice=1'],
    ['a scheduling setting', 'status=214/SETSCHEDULER', [], ['CPUSchedulingPolicy=rr', 'UMask=7'], 'UMask=7'],
  ])('is reverted alone if it is %s', (_, error, healthy, current, restored) => {
    expect(
      diagnose({ errors: [fatal(error)], differences: [edited(CONFIG, healthy, current)] })?.changes,
    ).toMatchObject([{ edits: [{ new: `anchor\n${restored}` }] }, RESTART]);
  });

  it('is listed but not reverted if both edits share words with the error', () => {
    const differences = [edited(CONFIG, [], ['write-buffer = 1', 'write-queue = 9'])];
    expect(diagnose({ errors: [fatal('the write queue exceeds the buffer')], differences })?.cause).toBe(
      'several-changes',
    );
  });
});

describe('an error that does not quote the changed line', () => {
  const others = edited('/etc/systemd/system/app.service', [], ['ProtectHome=yes', 'SystemCallArchitectures=native']);

  it.each([
    ['invalid label: zone', SCRIPT, 'exec app --labels=zone'],
    ['taskset: failed to set affinity', SCRIPT, 'exec taskset -c 48 app'],
    ['unknown flag: --loud', SCRIPT, 'exec app --loud'],
    ['missing unit in duration "30"', CONFIG, 'grace = "30"'],
    ['the period must be below 5000ms', CONFIG, 'tick = "5s"'],
    ['BindFail("10.0.1.4", 70)', SCRIPT, 'exec app --on 10.0.1.4:70'],
    ['[2026/03/01 12:00:00] the log directory is inside the data', SCRIPT, 'exec app --log-file=/data/app/a.log'],
    ['mkdir /fast: permission denied', CONFIG, 'spool = "/fast/app"'],
    ['invalid configuration: Permission denied', CONFIG, 'spool = "/fast/app"'],
    ['toml: cannot load a string into an integer', CONFIG, 'workers = "x"'],
    ['killed by signal SIGSYS', DROP_IN, 'SystemCallFilter=~@sync'],
    ['Failed at step APPARMOR spawning /srv/app/run.sh', DROP_IN, 'AppArmorProfile=app'],
  ])('is linked to the edit: %s', (error, path, line) => {
    const differences = [others, edited(path, path === SCRIPT ? ['exec app'] : [], [line])];
    expect(diagnose({ errors: [fatal(error)], differences })?.changes).toMatchObject([{ path }, RESTART]);
  });

  it('is linked to a sandbox setting that covers the path', () => {
    expect(diagnose({ errors: [fatal('/home/app/key: Permission denied')], differences: [others] })).not.toBeNull();
  });
});

describe('a silent exit', () => {
  const errors = [fatal('exited with status 1')];

  it.each([
    [
      'a new variable or limit that is not known to cause errors',
      [edited(DROP_IN, [], ['Environment=A=b', 'LimitCORE=0'])],
    ],
    ['an edit if the data changed too', [edited(CONFIG, [], ['a = 1']), added('entry', '/data/app/marker')]],
  ])('is not blamed on %s', (_, differences) => {
    expect(listSilentExitSuspects(comparisonWith({ errors, differences }))).toEqual([]);
  });
});

describe('a harmless change', () => {
  it.each([
    [
      'panicked: bad state\nnote: run with `RUST_BACKTRACE=1` to display a backtrace',
      edited(SCRIPT, [], ['export RUST_BACKTRACE=1']),
    ],
    ['invalid configuration: found data that should be absent', edited(CONFIG, [], ['a = 1'])],
    ['invalid configuration: too few workers', edited(SCRIPT, [], ['export LANG=C'])],
    ['the log file is corrupt', edited(CONFIG, [], ['audit-log = "/srv/audit"'])],
    ['bad state\nUsage:\n  --pool-size int', edited(CONFIG, [], ['pool-size = 1'])],
    ['bad state [stack="main.start worker.Pool"]', edited(CONFIG, [], ['worker-pool = 1'])],
    ['dial tcp: connection timeout', differs('sysctl', 'net.ipv4.tcp_fin_timeout', ['60', '45'])],
    ['Corruption: bad block in the write batch', edited(CONFIG, [], ['write-batch-keys = 9'])],
    ['unknown variant `x`, expected `text` or `json`', edited(CONFIG, [], ['style = json'])],
    ['/data/app/db: Permission denied', differs('mode', '/data/app', ['0755', '0750'], { isAccessLost: false })],
  ])('is not blamed for "%s"', (error, difference) => {
    expect(diagnose({ errors: [fatal(error)], differences: [difference] })).toBeNull();
  });

  it('ranks below the real cause even if the time of that cause is unknown', () => {
    const differences = [
      edited(DROP_IN, [], ['ProtectHome=yes']),
      differs('owner', '/data/app', ['app:app', 'root:root'], { changedAt: undefined }),
    ];
    expect(diagnose({ errors: [fatal('/data/app: Permission denied')], differences })?.cause).toBe('owner-changed');
  });

  it('is not suspected of a silent exit if the service accepts the file', () => {
    const differences = [edited(CONFIG, [], ['a = 1'], { passesCheck: true })];
    expect(listSilentExitSuspects(comparisonWith({ errors: [fatal('exited with status 1')], differences }))).toEqual(
      [],
    );
  });
});

describe('a node that runs but is not responding', () => {
  const dependencies = { ...comparisonWith({}).dependencies, uid: '900', devices: ['eth0'] };
  const listen = (address: string) =>
    edited(CONFIG, ['on = 0.0.0.0:7000'], [`on = ${address}`], { changedAt: undefined });
  const drop = (match: string) => added('iptables', `-t filter -A OUTPUT ${match} -j DROP`);
  const set = (kind: 'sysctl' | 'setting' | 'unit', name: string, healthy: string) => (value: string) =>
    differs(kind, name, [healthy, value]);

  it.each([
    ['127.0.0.1:7000', '10.0.1.4:7000', listen],
    ['-m owner --uid-owner 900', '-m owner --uid-owner 33', drop],
    ['-o eth0', '! -o eth0', drop],
    ['-m conntrack --ctstate NEW', '-m conntrack --ctstate INVALID', drop],
    ['1024-65535', '7000,7100-7200', set('sysctl', 'net.ipv4.ip_local_reserved_ports', '')],
    ['16', '131072', set('sysctl', 'net.netfilter.nf_conntrack_max', '262144')],
    ['10B', '4MiB', set('setting', 'server.max-message', '10MiB')],
    ['1KiB', '100MiB', set('setting', 'write-bandwidth', '0KiB')],
    ['10ms', '4s', set('unit', 'CPUQuotaPerSecUSec', 'infinity')],
    ['20:20', '4096:4096', set('limit', 'nofile', '1000000:1000000')],
    ['8', '4096', set('unit', 'TasksMax', 'infinity')],
    ['-m iprange --dst-range 10.0.1.1-10.0.1.30', '-m iprange --dst-range 10.0.1.100-10.0.1.130', drop],
    ['-m iprange --src-range 10.0.1.5-10.0.1.5', '-m iprange --src-range 10.0.1.30-10.0.1.1', drop],
  ])('is explained by %s, but not by %s', (harmful, harmless, build) => {
    expect(diagnose({ ...RUNNING, dependencies, differences: [build(harmful)] })).not.toBeNull();
    expect(diagnose({ ...RUNNING, dependencies, differences: [build(harmless)] })).toBeNull();
  });

  it('is explained by a variable in a file that an edit includes', () => {
    const includes = { '/etc/site.env': ['https_proxy=http://192.0.2.1'] };
    const differences = [edited(SCRIPT, [], ['. /etc/site.env'], { includes, changedAt: undefined })];
    expect(diagnose({ ...RUNNING, differences })?.changes).toMatchObject([{ path: SCRIPT }, RESTART]);
  });

  it('is not explained by a much lower count of background tasks', () => {
    expect(diagnose({ ...RUNNING, differences: [set('setting', 'task-limit', '2048')('4')] })).toBeNull();
  });

  it('has a routing rule and the route in its table reverted as one change', () => {
    const differences = [
      added('routing-rule', '9: from all to 10.0.1.5 lookup 7'),
      added('route', 'blackhole default table 7'),
    ];
    expect(diagnose({ ...RUNNING, differences })?.changes).toHaveLength(2);
  });
});
