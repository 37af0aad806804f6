import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { DataOwner } from '../../../src/domain/changes/prepared.js';
import { planRestoration } from '../../../src/drift/compare/restoration.js';
import { openKeyedHash } from '../../../src/drift/snapshot/keyed-hash.js';
import { redactLines } from '../../../src/drift/snapshot/secrets.js';
import { advanceBaseline } from '../../../src/drift/snapshot/store.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';

const top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-restore-')));
afterAll(() => rmSync(top, { recursive: true, force: true }));
const newPath = () => join(mkdtempSync(join(top, 'app-')), 'current');
const read = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : null);

const hash = await openKeyedHash();

function look(path: string) {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  const text = stat?.isFile() ? read(path) : undefined;
  const audience = path.endsWith('.conf') ? 'restricted' : 'everyone';
  const snapshot = {
    at: '2026-01-01T00:00:00.000Z',
    process: { runId: null },
    dependencies: { startFiles: [path] },
    facts: {
      [`entry ${path}`]: stat ? (stat.isFile() ? 'file' : `symlink to ${readlinkSync(path)}`) : null,
      [`owner ${path}`]: `${stat?.uid}:${stat?.gid}`,
      [`mode ${path}`]: stat?.mode.toString(8).slice(-4),
    },
    lines: text === undefined ? {} : { [path]: redactLines(text, [], { path, audience }, hash) },
    inodes: stat ? { [path]: { sizeBytes: stat.size } } : {},
  };
  return { snapshot, realPath: path, text, hash };
}

/** Takes a healthy snapshot of a service that starts with `path`. */
function watch(path: string, { hasNoData = true, neighbours = [] as DataOwner[], remembered = undefined } = {}) {
  let baseline = advanceBaseline(null, look(path).snapshot);
  const context = createHostContext(createLocalHost({ name: 'web-1', path: '/usr/bin:/bin' }));
  const body = JSON.stringify({ differences: [], dependencies: { dataDirs: [], startFiles: [path] } });
  const service = {
    ...context,
    subject: { ...context.subject, describeNodes: () => [{ name: 'db-1', dataDirs: [], hasNoData }] },
    observer: { ...context.observer, http: async () => ({ status: 200, body }) },
    async planRestoration() {
      const found = planRestoration(path, baseline, look(path));
      return found.ok ? { ...found, value: { ...found.value, remembered } } : found;
    },
    listNeighbourData: async () => neighbours,
  };
  const staysHealthy = () => {
    baseline = advanceBaseline(baseline, look(path).snapshot);
  };
  return { ...createChangeRunner(service, { home: join(top, 'home') }), staysHealthy };
}

const SCRIPT = "#!/usr/bin/python3\nc = connect(password='hunter2-x9')\n\nc.close() # é $(id) \\n *\n";

describe('restore-file', () => {
  it.each([
    ['a script with a secret', SCRIPT, SCRIPT.replace('c.close()', 'keep(c)')],
    ['LF line endings', SCRIPT, SCRIPT.replaceAll('\n', '\r\n')],
    ['CRLF line endings', SCRIPT.replaceAll('\n', '\r\n'), SCRIPT],
    ['a last line without a break', 'a\né', 'a\nb\n'],
    ['an emptied file', 'a\n\n\n', ''],
    ['an empty file', '', 'a\n'],
    ['a deleted file', '\na\n', null],
  ])('restores %s byte for byte, and rolls back', async (_, healthy, broken) => {
    const path = newPath();
    writeFileSync(path, healthy, { mode: 0o750 });
    const runner = watch(path);
    chmodSync(path, 0o600);
    if (broken === null) rmSync(path);
    else writeFileSync(path, broken);
    const plan = await runner.apply({ kind: 'restore-file', path });
    expect([read(path), lstatSync(path).mode & 0o777]).toEqual([healthy, 0o750]);
    expect(JSON.stringify(plan)).not.toContain('hunter2');
    await runner.undo(plan);
    expect(read(path)).toBe(broken);
  });

  it('offers the earlier version of a node that stayed healthy, and leaves a later edit alone', async () => {
    const path = newPath();
    writeFileSync(path, 'a\ngood\n');
    const runner = watch(path);
    writeFileSync(path, 'a\nbad\n');
    runner.staysHealthy();
    const plan = await runner.judge({ kind: 'restore-file', path });
    expect(plan.proposal.steps[0].change.diff.slice(-3)).toEqual(['line 2:', '- bad', '+ good']);
    writeFileSync(path, 'newer\n');
    expect([(await runner.act(plan)).outcome, read(path)]).toEqual(['failed', 'newer\n']);
  });

  it.each([
    ['healthy', '#!/bin/sh\nrun\n', '#!/bin/sh\n', undefined],
    ['previous', 'size = 1\n', 'size = 0\n', undefined],
    ['previous', '#!/bin/sh\nrun\n', '#!/bin/sh\n', true],
    ['previous', '#!/bin/sh\nrun\n', null, true],
  ])('takes only code that no healthy node has had for new: %s %j over %j', async (remembered, old, now, addsCode) => {
    const path = newPath();
    writeFileSync(path, old);
    const runner = watch(path, { remembered });
    if (now === null) rmSync(path);
    else writeFileSync(path, now);
    const plan = await runner.judge({ kind: 'restore-file', path });
    expect([plan.proposal.steps[0].change.site.addsCode, read(path)]).toEqual([addsCode, now]);
  });

  const COMMENTS = Array.from({ length: 1_500 }, (_, at) => `# remark ${at} by Alice\n`).join('');
  const RESTRICTED = `${COMMENTS}# Bob says "do not touch"\nsigner marmalade\nport 6379\nworkers 4 # for Alice\n`;

  it.each([
    ['a plain value', RESTRICTED.replace('port 6379', 'port 1'), RESTRICTED],
    ['a value that is now hidden', RESTRICTED.replace('port 6379', 'port otter'), RESTRICTED],
    [
      'a value before a hidden comment',
      RESTRICTED.replace('workers 4', 'workers 0'),
      RESTRICTED.replace('4 # for Alice', '4'),
    ],
  ])('restores %s in a restricted file, and writes no mask', async (_, broken, restored) => {
    const path = `${newPath()}.conf`;
    writeFileSync(path, RESTRICTED, { mode: 0o600 });
    const runner = watch(path);
    writeFileSync(path, broken);
    const plan = await runner.apply({ kind: 'restore-file', path });
    expect(read(path)).toBe(restored);
    expect(JSON.stringify(plan)).not.toMatch(/marmalade|otter|Alice/);
  });

  it('refuses to restore or to type a hidden value', async () => {
    const path = `${newPath()}.conf`;
    writeFileSync(path, 'signer marmalade\nport 1\n', { mode: 0o600 });
    const runner = watch(path);
    writeFileSync(path, 'port 1\n');
    for (const change of [
      { kind: 'restore-file', path },
      { kind: 'edit-file', path, edits: [{ old: '', new: 'signer [redacted]' }] },
    ])
      expect((await runner.judge(change)).ruling.code).toBe('MEDIC_POLICY_PRECONDITION');
    expect(read(path)).toBe('port 1\n');
  });

  it('refuses if a secret has changed', async () => {
    const path = newPath();
    writeFileSync(path, SCRIPT);
    const runner = watch(path);
    writeFileSync(path, SCRIPT.replace('x9', 'y8'));
    expect((await runner.judge({ kind: 'restore-file', path })).ruling.code).toBe('MEDIC_POLICY_PRECONDITION');
  });
});

describe('`dataDirs: []`', () => {
  const neighbours = [
    { service: 'cache', dataDirs: [], isUnknown: true },
    { service: 'orders', dataDirs: [join(top, 'orders')], isUnknown: false },
  ];

  it("lets a release's link go back, which is refused without it", async () => {
    const path = newPath();
    mkdirSync(`${path}-41`);
    symlinkSync('current-41', path);
    const [stateless, unknown] = [true, false].map((hasNoData) => watch(path, { hasNoData, neighbours }));
    rmSync(path);
    symlinkSync('current-42', path);
    expect((await unknown.judge({ kind: 'restore-file', path })).ruling.reason).toMatch(/of db .*`dataDirs: \[\]`/);
    await stateless.apply({ kind: 'restore-file', path });
    expect(readlinkSync(path)).toBe('current-41');
  });

  it.each([
    ['orders', { kind: 'change', change: { kind: 'move', path: join(top, 'orders/table') } }],
    ['orders', { kind: 'call', call: { kind: 'shell', host: 'web-1', command: `rm ${top}/orders/table` } }],
    ['cache', { kind: 'change', change: { kind: 'move', path: join(top, 'dump') } }],
  ])('does not expose the data of %s on the same host', async (service, draft) => {
    const { ruling } = await watch(newPath(), { neighbours }).judgeDrafts([
      { ...draft, describe: 'x', target: 'db-1' },
    ]);
    expect(ruling).toMatchObject({ code: 'MEDIC_POLICY_FORBIDDEN', reason: expect.stringContaining(`of ${service} `) });
  });
});
