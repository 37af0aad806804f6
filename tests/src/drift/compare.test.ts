import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { type Comparison, type Difference, getDifferenceKey } from '../../../src/domain/drift/comparison.js';
import { redact } from '../../../src/domain/text/redact.js';
import { compareFact, listDifferences } from '../../../src/drift/compare/compare.js';
import { buildHunks } from '../../../src/drift/compare/hunks.js';
import { translatePeers } from '../../../src/drift/compare/peers.js';
import { describeDifference } from '../../../src/drift/compare/render.js';
import { limitComparison, serializeComparison } from '../../../src/drift/compare/serialize.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import { buildBaseline, buildContext, buildSnapshot } from './snapshots.js';

const withConfig = (text: string) => buildSnapshot({ files: { '/etc/app.conf': text } });
const withFacts = (facts: Snapshot['facts'], parts: Partial<Snapshot> = {}) => buildSnapshot({ facts, ...parts });
const compare = (...args: Parameters<typeof buildContext>) => listDifferences(buildContext(...args));
const buildInode = (bornAtMs: number, changedAtMs = bornAtMs) =>
  ({ type: 'directory', number: '7', sizeBytes: 0, bornAtMs, modifiedAtMs: bornAtMs, changedAtMs }) as const;

describe('a node and its own snapshots', () => {
  it('never turns an unknown fact into a difference', () => {
    const healthy = withFacts({ 'iptables -t filter -A INPUT -j ACCEPT': 'present', 'mode /a': '0644' });
    const context = buildContext({ current: withFacts({ 'mode /b': '0600' }), baseline: buildBaseline(healthy) });

    expect(listDifferences(context)).toEqual([]);
    expect(compareFact({ kind: 'mode', name: '/a' }, context)).toEqual({ outcome: 'unread' });
    expect(compareFact({ kind: 'mode', name: '/b' }, context)).toEqual({ outcome: 'no-reference' });
  });

  it.each([
    ['v2', 'app:app', '0700', ' (its target is app:app 0700 instead of app:app 0755)'],
    ['/srv/v2/', 'root:root', '0755', ' (its target is root:root 0755 instead of app:app 0755)'],
    ['v2', 'app:app', '0755', ''],
    ['unread', 'app:app', '0700', ''],
  ])("compares a link's new target %s (%s %s) with its old one", (target, owner, mode, note) => {
    const old = { 'owner /srv/v1': 'app:app', 'mode /srv/v1': '0755' };
    const baseline = buildBaseline(withFacts({ ...old, 'entry /srv/live': 'symlink to v1' }));
    const current = withFacts({
      ...old,
      'entry /srv/live': `symlink to ${target}`,
      'owner /srv/v2': owner,
      'mode /srv/v2': mode,
    });

    expect(compare({ current, baseline }).map(describeDifference)).toEqual([
      `entry /srv/live: symlink to ${target}, was symlink to v1${note}`,
    ]);
  });

  it('reports nothing about a file that an earlier release did not read, until a snapshot has it', () => {
    const read = (text: string) =>
      buildSnapshot({
        files: { '/etc/app/app.conf': text },
        facts: { 'entry /etc/app': 'directory', 'entry /etc/app/app.conf': 'file' },
        listings: { '/etc/app': 'stable' },
      });
    const unlisted = withFacts({ 'entry /etc': 'directory' });
    const listed = withFacts({ 'entry /etc/app/app.conf': 'file' }, { listings: { '/etc/app': 'stable' } });
    const current = read('limit = 1');

    for (const earlier of [unlisted, listed]) {
      expect(compare({ current, baseline: buildBaseline(earlier) })).toEqual([]);
      expect(compare({ current, baseline: buildBaseline(earlier, read('limit = 4')) }).map(getDifferenceKey)).toEqual([
        'file /etc/app/app.conf',
      ]);
    }
  });

  it.each([
    ['/data/standby.signal', 0, 'primary', false],
    ['/data/standby.signal', 0, 'replica', true],
    ['/data/standby.signal', 0, null, true],
    ['/data/PG_VERSION', 3, 'primary', true],
    ['/etc/app/empty.conf', 0, 'primary', true],
  ])("decides whether a replica's %s (%d bytes) is missed in the role %s", (path, sizeBytes, role, isMissed) => {
    const inodes = { [path]: { ...buildInode(1), type: 'file', sizeBytes } };
    const atStart = withFacts({ [`entry ${path}`]: 'file' }, { role: 'replica', inodes });
    const current = withFacts({ [`entry ${path}`]: null }, { role });

    // Just after a promotion, and once a later snapshot has settled.
    for (const baseline of [buildBaseline(atStart), buildBaseline(atStart, current)])
      expect(compare({ current, baseline, isFailing: true }).map(({ name }) => name)).toEqual(isMissed ? [path] : []);
  });

  it('reports a renumbered account, and not the files that lost their owner', () => {
    const baseline = buildBaseline(withFacts({ 'account app': '1000:1000 app', 'owner /data': 'app:app' }));
    const current = withFacts({ 'account app': '2000:1000 app', 'owner /data': 'UNKNOWN:app' });

    expect(compare({ current, baseline }).map(getDifferenceKey)).toEqual(['account app']);
  });

  it.each([
    ['app:app 0755', 'app:app 0750', [false]],
    ['root:root 0755', 'root:root 0750', [true]],
    ['root:app 0755', 'root:app 0750', [false]],
    ['app:app 0755', 'root:root 0750', [true, false]],
  ])('determines whether a change from %s to %s removes access for the node', (before, after, expected) => {
    const build = ([owner = '', mode = '']: string[]) => withFacts({ 'owner /a': owner, 'mode /a': mode });
    const differences = compare({
      current: build(after.split(' ')),
      baseline: buildBaseline(build(before.split(' '))),
    });

    expect(differences.map(({ isAccessLost }) => isAccessLost)).toEqual(expected);
  });

  it('distinguishes data that was copied to a new volume from data that was recreated', () => {
    const build = (mount: string | null, number: string, modifiedAtMs: number) =>
      withFacts(
        { 'mount /data': mount },
        {
          inodes: {
            '/data': { ...buildInode(1), number },
            '/data/id': { ...buildInode(modifiedAtMs), type: 'file', sizeBytes: 9, number },
          },
        },
      );
    const listKinds = (modifiedAtMs: number) =>
      compare({
        current: build('/dev/sdb ext4 rw', '2', modifiedAtMs),
        baseline: buildBaseline(build(null, '1', 5)),
      }).map(({ kind }) => kind);

    expect([listKinds(5), listKinds(6)]).toEqual([['mount'], ['entry', 'mount']]);
  });

  it('compares a file that is read at startup with the version that the process started with', () => {
    const edited = withConfig('workers 0');

    const [difference] = compare({ current: edited, baseline: buildBaseline(withConfig('workers 4'), edited) });

    expect(difference?.hunks).toEqual([
      { line: 1, healthy: ['workers 4'], current: ['workers 0'], revert: { old: 'workers 0', new: 'workers 4' } },
    ]);
    expect(difference?.wasHealthyWith).toBeUndefined();
  });

  it('marks a runtime change after which the node stayed healthy, and reverts others to the last healthy value', () => {
    const baseline = buildBaseline(
      withFacts({ 'sysctl a': '1', 'sysctl b': '1' }),
      withFacts({ 'sysctl a': '2', 'sysctl b': '2' }),
    );

    expect(compare({ current: withFacts({ 'sysctl a': '2', 'sysctl b': '3' }), baseline })).toEqual([
      { kind: 'sysctl', name: 'a', healthy: '1', current: '2', basis: 'snapshot', wasHealthyWith: true },
      { kind: 'sysctl', name: 'b', healthy: '2', current: '3', basis: 'snapshot' },
    ]);
  });

  it('ignores what disappears with the process, and limits that the kernel derives from memory', () => {
    const healthy = withFacts({
      'listener tcp/80': 'unit app',
      'entry /run/app': 'directory',
      'entry /data/app.pid': 'file',
      'sysctl kernel.threads-max': '63012',
    });
    const current = withFacts({
      'listener tcp/80': null,
      'entry /run/app': null,
      'entry /data/app.pid': null,
      'sysctl kernel.threads-max': '63020',
    });

    expect(compare({ current, baseline: buildBaseline(healthy), isFailing: true, runtimeDirs: ['/run/app'] })).toEqual(
      [],
    );
  });

  it('does not mistake a reused inode number for a move', () => {
    const baseline = buildBaseline(
      withFacts({ 'entry /data': 'directory' }, { inodes: { '/data': buildInode(1_000) } }),
    );
    const findMove = (bornAtMs: number) =>
      compare({
        current: withFacts({ 'entry /data': null }),
        baseline,
        moves: new Map([['/data', { path: '/old', inode: buildInode(bornAtMs) }]]),
      })[0]?.movedTo;

    expect([findMove(1_000), findMove(9_000)]).toEqual(['/old', undefined]);
  });

  it.each([
    'requirepass SECRET',
    'sentinel auth-pass main SECRET',
    'user app on >SECRET ~* +@all',
    'DB_PASS=SECRET',
    'Environment="API_TOKEN=SECRET"',
    '  password: "SECRET"',
    'url = "postgres://app:SECRET@db/app"',
  ])('notices a change to `%s` without keeping or reverting it', (line) => {
    const [before, after] = ['correct-horse', 'battery-staple'].map((secret) =>
      withConfig(line.replace('SECRET', secret)),
    );

    const differences = compare({ current: after as Snapshot, baseline: buildBaseline(before as Snapshot) });

    expect(differences[0]?.hunks).toEqual([{ line: 1, healthy: [expect.any(String)], current: [expect.any(String)] }]);
    expect(JSON.stringify([before, after, differences])).not.toMatch(/horse|staple/);
  });

  it.each([
    'key-path = "/tls/a.pem"',
    'proxy_pass backend;',
    'ssl_certificate_key /tls/a.key;',
    'password_encryption = md5',
  ])('keeps `%s`, which is not a secret', (line) => expect(withConfig(line).lines['/etc/app.conf']).toEqual([line]));
});

describe('a node and its peers', () => {
  const buildNode = (number: number, extra = '', parts: Partial<Snapshot> = {}) =>
    buildSnapshot({
      identity: { name: `kv-${number}`, address: `10.0.0.${number}` },
      files: {
        [`/deploy/kv-${number}/run.sh`]: `--addr 10.0.0.${number}\n--members 10.0.0.1,10.0.0.2,10.0.0.3\n--id ${number * 7919}\n--log on\n${extra}`,
      },
      facts: { [`address 10.0.0.${number}/24 dev eth0`]: 'present' },
      completeKinds: ['address'],
      ...parts,
    });
  const compareWithPeers = (current: Snapshot, peers = [buildNode(2), buildNode(3)].map((one) => buildBaseline(one))) =>
    compare({ current, peers: translatePeers(peers, current.identity, current) });

  it("ignores each node's own name, address and ID", () => {
    expect(compareWithPeers(buildNode(1))).toEqual([]);
  });

  it('reports a line that no peer has', () => {
    expect(compareWithPeers(buildNode(1, '--bad\n'))).toMatchObject([
      { name: '/deploy/kv-1/run.sh', basis: 'peers', hunks: [{ line: 5, revert: { old: '--bad', new: '' } }] },
    ]);
  });

  it("restores the node's own address when it has a peer's", () => {
    const text = '--addr 10.0.0.2\n--members 10.0.0.1,10.0.0.2,10.0.0.3\n--id 1\n--log on\n';
    const copied = buildSnapshot({ identity: buildNode(1).identity, files: { '/deploy/kv-1/run.sh': text } });

    expect(compareWithPeers(copied)[0]?.hunks).toMatchObject([{ revert: { new: '--addr 10.0.0.1' } }]);
  });

  it('ignores a change that the peers have restarted with, but not one that they have yet to load', () => {
    const [before, after] = [withConfig('workers 4'), withConfig('workers 0')];
    const count = (peer: ReturnType<typeof buildBaseline>) =>
      compare({ current: after, baseline: buildBaseline(before), peers: [peer] }).length;

    expect([count(buildBaseline(after)), count(buildBaseline(before, after))]).toEqual([0, 1]);
  });

  it('does not trust a first snapshot of a file that was edited after the process started', () => {
    const edited = { ...withConfig('workers 0'), inodes: { '/etc/app.conf': buildInode(0, 2_000_000) } };

    const [difference] = compare({
      current: edited,
      baseline: buildBaseline(edited),
      peers: [buildBaseline(withConfig('workers 4'))],
    });

    expect(difference).toMatchObject({ basis: 'peers', hunks: [{ healthy: ['workers 4'] }] });
    expect(difference?.wasHealthyWith).toBeUndefined();
  });

  it('shows a long-standing difference from the peers only once the node fails', () => {
    const current = withFacts({ 'sysctl a': '1' });
    const parts = { current, baseline: buildBaseline(current), peers: [buildBaseline(withFacts({ 'sysctl a': '2' }))] };

    expect(compare({ ...parts, isHealthy: true })).toEqual([]);
    expect(compare(parts)).toMatchObject([{ basis: 'peers', wasHealthyWith: true }]);
  });
});

describe('revert edits', () => {
  const lines = fc.array(fc.constantFrom('a', 'b', 'c', 'ab', '', '}'), { maxLength: 12 });

  it('each match once, do not overlap, and together restore the healthy lines', () => {
    fc.assert(
      fc.property(lines, lines, (healthy, current) => {
        const edits = buildHunks(healthy, current).map(({ revert }) => revert);
        fc.pre(edits.every((edit) => edit !== undefined));
        const located = edits.map((edit) => {
          const [old = [], added = []] = [edit?.old, edit?.new].map((text) => (text ? text.split('\n') : []));
          const starts = [...current.keys()].filter((at) => old.every((line, offset) => current[at + offset] === line));
          if (old.length > 0) expect(starts).toHaveLength(1);
          return { start: old.length > 0 ? (starts[0] ?? 0) : current.length, count: old.length, added };
        });
        const result = [...current];
        for (const { start, count, added } of located.reverse()) result.splice(start, count, ...added);
        expect(result).toEqual(healthy);
      }),
      { numRuns: 500 },
    );
  });

  it('locate a deleted line by the line before it', () => {
    expect(buildHunks(['[a]', 'x', '[b]', 'x'], ['[a]', '[b]', 'x'])[0]?.revert).toEqual({ old: '[a]', new: '[a]\nx' });
  });
});

describe('the body of a comparison', () => {
  const buildComparison = (differences: readonly Difference[]): Comparison => ({
    node: 'a',
    host: 'a',
    at: '2026-01-01T00:00:00.000Z',
    snapshotAt: null,
    peers: [],
    process: 'running',
    startedAt: null,
    dependencies: { ...buildSnapshot().dependencies, peerAddresses: [] },
    errors: [],
    differences,
    notChecked: [],
  });

  it('keeps a rare kind of difference among hundreds of another kind, and reports how many were omitted', () => {
    const build = (kind: Difference['kind'], name: string): Difference => ({
      kind,
      name,
      healthy: '1',
      current: '2',
      basis: 'snapshot',
    });
    const flood = Array.from({ length: 500 }, (_, at) => build('mode', `/data/${at}`));

    const { differences, notChecked } = limitComparison(buildComparison([...flood, build('sysctl', 'vm.x')]));

    expect(differences).toHaveLength(60);
    expect(differences.map(getDifferenceKey)).toContain('sysctl vm.x');
    expect(notChecked).toMatchObject([{ what: '441 more differences' }]);
  });

  it.each([[['password=', 'next']], [['run --token ', '"x"']], [['secret: "', 'a\\']], [['curl -u a:', 'b']]])(
    'survives redaction with the lines %j',
    (current) => {
      const hunks = [{ line: 1, healthy: [], current }];
      const comparison = buildComparison([
        { kind: 'file', name: '/a', healthy: 'a', current: 'b', basis: 'peers', hunks },
      ]);

      expect(JSON.parse(redact(serializeComparison(comparison, []), { known: [] }).text)).toEqual(comparison);
    },
  );
});
