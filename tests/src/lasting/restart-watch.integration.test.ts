import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { announceWarnings } from '../../../app/worker/restart-notices.js';
import type { RestartWarning } from '../../../src/domain/lasting/restart-warning.js';
import { advanceBaseline, type Baseline } from '../../../src/drift/snapshot/store.js';
import { createLocalHost } from '../../../src/host/local.js';
import { RestartWatch } from '../../../src/lasting/restart-watch.js';
import { findValidator } from '../../../src/lasting/validator.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import type { NodeOperation } from '../../../src/subject/operations.js';
import { openTestIndex } from '../../support/host-index.js';

const dir = realpathSync(mkdtempSync(join(tmpdir(), 'medic-restart-')));
const file = join(dir, 'app.conf');
const VALIDATE = `echo '[warn] old option'; ! grep -Hn 'size = 0' ${file} | sed 's/^/invalid: /' | grep .`;
let server: ChildProcess;
let node: NodeDescription;

beforeAll(async () => {
  writeFileSync(file, 'size = 1\n');
  const script = 'const s = net.createServer().listen(0, "127.0.0.1", () => console.log(s.address().port))';
  server = spawn(process.execPath, ['-e', script], { cwd: dir });
  const [port] = await once(server.stdout as NodeJS.ReadableStream, 'data');
  const place = { host: 'here', sudo: false, addresses: [`127.0.0.1:${Number(port)}`], configFiles: [file] };
  node = { name: 'app-1', role: 'app', runner: { kind: 'unknown' }, isUp: true, ...place };
});

afterAll(() => {
  server.kill();
  rmSync(dir, { recursive: true });
});

function createRig(command: string | null, cwd = dir) {
  const rig = { baseline: null as Baseline | null, stored: null as unknown, notices: [] as { over?: true }[] };
  const load = { areSamplesLate: false };
  const findOperation = () => ({ ok: true, value: { command } as NodeOperation }) as const;
  const outbox = { enqueue: async (notice: { over?: true }) => void rig.notices.push(notice) };
  const host = createLocalHost({ name: 'here', path: process.env.PATH ?? '', cwd });
  const [home = '', etc = ''] = ['home-', 'etc-'].map((name) => mkdtempSync(join(dir, name)));
  const start = (index = openTestIndex(host, home, { roots: [etc] })) =>
    new RestartWatch({
      service: 'app',
      hosts: new Map([['here', host]]),
      findIndex: () => index,
      areSamplesLate: () => load.areSamplesLate,
      http: () => Promise.reject(new Error('the node has no API')),
      store: { read: async () => rig.baseline, write: async () => {} },
      memory: { read: async () => rig.stored, write: async (value) => void Object.assign(rig, { stored: value }) },
      findValidator: (one) => findValidator(command === null ? {} : { findOperation }, null, one),
      onWarnings: (warnings, before) =>
        announceWarnings({ subject: 'app', warnings, before }, { outbox, now: Date.now }),
      ...{ secrets: [], now: Date.now, limit: (task) => task(), getPollMs: () => 0 },
      ...{ signal: new AbortController().signal, warn: (why) => expect(why).toBeUndefined() },
    });
  return { rig, start, etc, load };
}

async function poll(watch: RestartWatch): Promise<readonly RestartWarning[]> {
  watch.onSample([node]);
  await watch.waitUntilIdle();
  return watch.list();
}

it('warns once of an invalid edit, keeps it out of the snapshots, and clears when the file is valid again', async () => {
  writeFileSync(file, 'size = 1\n');
  const { rig, start } = createRig(VALIDATE);
  const watch = start();
  const first = await watch.takeHealthySnapshot(node);
  rig.baseline = first && advanceBaseline(null, first);
  expect(await poll(watch)).toEqual([]);

  writeFileSync(file, 'size = 0\n');
  const files = [{ path: file, lines: ['- size = 1', '+ size = 0'] }];
  const warning = { node: 'app-1', line: `invalid: ${file}:1:size = 0`, files };
  expect(await poll(watch)).toEqual([warning]);
  expect(await watch.takeHealthySnapshot(node)).toBeNull();

  const restarted = start();
  expect(await poll(restarted)).toEqual([warning]);
  expect(rig.notices).toMatchObject([{ kind: 'warning', ticket: null }]);

  writeFileSync(file, 'size = 2\n');
  expect(await poll(restarted)).toEqual([]);
  expect(rig.notices.map(({ over }) => over)).toEqual([undefined, true]);
}, 120_000);

it('puts off its look at the files while samples are late', async () => {
  writeFileSync(file, 'size = 1\n');
  const { rig, start, load } = createRig(VALIDATE);
  const watch = start();
  const first = await watch.takeHealthySnapshot(node);
  rig.baseline = first && advanceBaseline(null, first);
  writeFileSync(file, 'size = 0\n');
  load.areSamplesLate = true;
  expect(await poll(watch)).toEqual([]);
  load.areSamplesLate = false;
  expect(await poll(watch)).toMatchObject([{ node: 'app-1' }]);
}, 120_000);

it('validates once after each change on the host, also to a file that nothing ties to the node', async () => {
  writeFileSync(file, 'size = 1\n');
  const runs = join(mkdtempSync(join(dir, 'runs-')), 'count');
  const { rig, start, etc } = createRig(`printf . >> ${runs}; ! grep -qs broken ${dir}/etc-*/site`);
  const watch = start();
  const first = await watch.takeHealthySnapshot(node);
  rig.baseline = first && advanceBaseline(null, first);
  await poll(watch);
  writeFileSync(runs, '');

  writeFileSync(join(etc, 'site'), 'broken = yes\n');
  expect(await poll(watch)).toMatchObject([
    { node: 'app-1', files: expect.arrayContaining([{ path: join(etc, 'site'), lines: ['+ broken = yes'] }]) },
  ]);
  await poll(watch);
  expect(readFileSync(runs, 'utf8')).toBe('.');

  writeFileSync(join(etc, 'other'), 'a = 1\n');
  expect(await poll(watch)).toHaveLength(1);
  rmSync(join(etc, 'site'));
  expect(await poll(watch)).toEqual([]);
  expect(rig.notices.map(({ over }) => over)).toEqual([undefined, true]);
}, 120_000);

it.each([null, 'no-such-validator', "echo 'systemd-run: unrecognized option --pipe'; exit 1"])(
  'says "not checked" if the validator is %s',
  async (command) => {
    writeFileSync(file, 'size = 1\n');
    const { rig, start } = createRig(command);
    const first = await start().takeHealthySnapshot(node);
    rig.baseline = first && advanceBaseline(null, first);
    writeFileSync(file, 'size = 0\n');
    expect(await start().review([node])).toMatchObject({ warnings: [], notChecked: [{ node: 'app-1' }] });
  },
  120_000,
);

it.each([
  ['is corrected, and the host then cannot be read', `echo 'size = 2' > ${file}; rmdir "$PWD"`],
  ['is removed', `rm ${file}`],
])('does not keep a broken file as healthy if, before the validator reads it, it %s', async (_, change) => {
  writeFileSync(file, 'size = 1\n');
  const first = await createRig(null).start().takeHealthySnapshot(node);
  const { rig, start } = createRig(change, mkdtempSync(join(dir, 'login-')));
  rig.baseline = first && advanceBaseline(null, first);
  writeFileSync(file, 'size = 0\n');
  expect(await start().takeHealthySnapshot(node)).toBeNull();
});
