import { expect, it } from '@jest/globals';
import { instant } from '../../../src/domain/ids.js';
import { listNodeChanges } from '../../../src/drift/seen/node-changes.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';
import { buildSnapshot } from './snapshots.js';

type Parts = Parameters<typeof buildSnapshot>[0];

const BEFORE_MS = Date.parse(buildSnapshot().at);
const [CHANGED_MS, NOW_MS] = [BEFORE_MS + 100_000, BEFORE_MS + 300_000];
const INODE = { type: 'file', number: '1', sizeBytes: 1, bornAtMs: 0, modifiedAtMs: 1, changedAtMs: CHANGED_MS };
const started = (restarts = 0): Snapshot['process'] => ({
  state: 'running',
  runId: 'new',
  startedAtMs: CHANGED_MS + 5_000,
  restarts,
});

const compare = (before: Parts, now: Parts, bootedAtMs = 0, output = '') =>
  listNodeChanges(
    {
      node: {
        name: 'a',
        role: 'app',
        host: 'web-1',
        sudo: false,
        isUp: true,
        addresses: [],
        runner: { kind: 'systemd', name: 'app', isUserUnit: false },
      },
      before: buildSnapshot(before),
      snapshot: buildSnapshot({ at: instant(NOW_MS), ...now }),
      clock: { nowMs: NOW_MS, bootedAtMs, zone: '+0000', offsetMs: 0 },
      records: new Records(output),
      secrets: [],
    },
    async (paths) => new Map(paths.map((path) => [path, 'nginx 1.26.3-2'])),
  );

it('logs a reboot for the host, without the start that follows it', async () => {
  expect(await compare({ bootId: 'one' }, { bootId: 'two', process: started() }, CHANGED_MS)).toMatchObject([
    { kind: 'reboot', key: 'two', host: 'web-1', isHostWide: true, at: instant(CHANGED_MS) },
  ]);
  expect(await compare({}, { bootId: 'two' })).toEqual([]);
});

it('tells an automatic restart from another', async () => {
  expect(await compare({}, { process: started() })).toMatchObject([{ summary: 'app was restarted' }]);
  expect(await compare({}, { process: started(1) })).toMatchObject([{ summary: expect.stringContaining('automatic') }]);
});

it('counts the automatic restarts between two readings', async () => {
  expect(await compare({}, { process: started(6) })).toMatchObject([{ summary: expect.stringContaining('6 times') }]);
});

it.each([
  [1, 'app was restarted'],
  [45, 'app was started 45 s after it had stopped'],
])('describes a start %d s after the stop', async (seconds, summary) => {
  const time = instant(CHANGED_MS + 5_000 - seconds * 1_000)
    .slice(0, 19)
    .replace('T', ' ');
  const unit = `out\0unit\0InactiveEnterTimestamp=Mon ${time} UTC\0`;
  expect(await compare({}, { process: started() }, 0, unit)).toMatchObject([{ summary }]);
});

it("dates a package's upgrade by the time its file was put in place", async () => {
  const program = (checksum: string) => ({
    facts: { 'program /usr/sbin/nginx': checksum },
    inodes: { '/usr/sbin/nginx': INODE },
  });
  expect(await compare(program('1'), program('2'))).toMatchObject([
    { kind: 'package', revision: '1.26.3-2', isHostWide: true, at: instant(CHANGED_MS) },
  ]);
});

it("logs a new image with the names of the container's changed settings, and none of its files", async () => {
  const container = (tag: string, createdMs: number): Parts => ({
    container: { created: instant(createdMs), files: [], mountPoints: [] },
    files: { '/app/app.conf': `version ${tag}` },
    facts: { 'unit Image': `sha256:${tag}`, 'unit ImageName': `shop:${tag}`, 'unit Env.KEY': `value-${tag}` },
  });
  expect(await compare(container('1', 0), { ...container('2', CHANGED_MS), process: started() })).toMatchObject([
    { kind: 'release', summary: 'container app: image shop:1 -> shop:2; Env.KEY changed' },
    { kind: 'restart' },
  ]);
});

it('gives only the interval of an edit without a time, and no line that could be a bare secret', async () => {
  const file = (text: string) => ({ files: { '/etc/app/cookie.conf': text } });
  expect(await compare(file('QUJDREVG=='), file('R0hJSktM=='))).toMatchObject([
    { summary: expect.not.stringMatching(/QUJD|R0hJ/), notBefore: instant(BEFORE_MS), at: instant(NOW_MS) },
  ]);
});

it('takes neither an unread file nor the first sight of one for a change', async () => {
  expect(await compare({ files: { '/etc/a.conf': 'a 1' } }, { files: { '/etc/b.conf': 'b 1' } })).toEqual([]);
});

it('folds the edits of many files', async () => {
  const files = (text: string) => ({
    files: Object.fromEntries([...'abcdefghijklmnop'].map((name) => [`/etc/${name}.conf`, text])),
  });
  expect(await compare(files('a 1'), files('a 2'))).toHaveLength(6);
});
