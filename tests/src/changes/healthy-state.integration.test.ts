import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { Change } from '../../../src/domain/changes/change.js';
import { buildHunks } from '../../../src/drift/compare/hunks.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';

const top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-healthy-')));
const at = (path: string) => join(top, path);
afterAll(() => rmSync(top, { recursive: true, force: true }));

function write(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text, { mode });
}
write('app/start', '#!/bin/sh\nulimit -n 8\nexec db --bad\n');
write('app/db.toml', 'port = 1\n', 0o755);
write('systemd/db.service', '[Service]\n');
write('tools/labctl', `#!/bin/sh\necho '{ "state": "running" }'\n`, 0o755);

const differences = [
  {
    kind: 'file',
    name: at('app/start'),
    hunks: buildHunks(['ulimit -n 99', 'exec db'], ['ulimit -n 8', 'exec db --bad']),
  },
  { kind: 'file', name: at('app/stop.sh'), hunks: buildHunks(['kill 1'], null) },
  { kind: 'file', name: at('app/db.toml'), hunks: buildHunks(['port = 2'], ['port = 1']) },
];
const local = createLocalHost({ name: 'kv-1', path: `${at('tools')}:/usr/bin:/bin` });
const context = createHostContext({ ...local, control: { sudo: false, manager: 'labctl', dataDirs: [at('data')] } });
const http = async () => ({ status: 200, body: JSON.stringify({ differences }), node: null });
const runner = createChangeRunner({ ...context, observer: { ...context.observer, http } }, { home: at('home') });

const edit = (path: string, old: string, text: string): Change => ({
  kind: 'edit-file',
  path: at(path),
  edits: [{ old, new: text }],
});
const create = (path: string, content: string, mode = '644'): Change => ({
  kind: 'create-file',
  path: at(path),
  content,
  mode,
  owner: `${process.getuid()}:${process.getgid()}`,
});

describe('the number of approvers', () => {
  it.each([
    [2, 'a new line in a script', edit('app/start', 'ulimit -n 8', 'ulimit -n 8\nrm -r /data')],
    [2, 'a command in a unit', edit('systemd/db.service', '', 'ExecStartPre=/bin/true')],
    [2, 'a new program', create('app/tool', 'true\n', '755')],
    [2, 'other text for a missing script', create('app/stop.sh', 'kill 2\n')],
    [2, 'moving a file into a unit directory', { kind: 'move', path: at('app/db.toml'), to: at('systemd/a.service') }],
    [1, 'a limit in a unit', edit('systemd/db.service', '', 'LimitNOFILE=1024')],
    [1, 'a configuration file with an executable mode', edit('app/db.toml', 'port = 1', 'port = 3')],
    [1, 'deleting a line of a script', edit('app/start', 'ulimit -n 8', '')],
    [1, 'restoring one healthy line', edit('app/start', 'ulimit -n 8\nexec db --bad', 'ulimit -n 8\nexec db')],
    [1, 'restoring a missing script', create('app/stop.sh', 'kill 1\n')],
  ])('is %i for %s', async (people, _, change) => {
    expect((await runner.judge(change)).need?.people).toBe(people);
  });

  it('is enforced when the step runs', async () => {
    const outcome = await runner.act(await runner.judge(create('app/job.sh', 'true\n')));
    expect(outcome).toMatchObject({ outcome: 'refused', reason: expect.stringContaining('of 2 required approvals') });
  });
});

describe('restarting a healthy node', () => {
  const restart: Change = { kind: 'control-unit', operation: 'restart' };
  const probe = { call: { kind: 'shell', host: 'kv-1', command: 'true' }, faultWhen: { result: 'succeeds' } };
  const judge = (changes: readonly Change[], applied?: unknown) =>
    runner.judgeDrafts(
      changes.map((change) => ({ kind: 'change', describe: '', change, target: 'db-1' })),
      { probe, applied },
    );

  it('needs upstream causes ruled out despite a probe, unless it applies a restored file', async () => {
    expect((await judge([restart])).upstream).toEqual(['overload']);
    expect((await judge([edit('app/db.toml', 'port = 1', 'port = 3'), restart])).upstream).toEqual(['overload']);
    expect((await judge([edit('app/db.toml', 'port = 1', 'port = 2'), restart])).upstream).toEqual([]);
  });

  it('keeps its rollback when the rest of the plan is evaluated again', async () => {
    const [first, second] = (await judge([edit('app/db.toml', 'port = 1', 'port = 2'), restart])).proposal.steps;
    const [rest] = (await judge([restart], [first.change])).proposal.steps;
    expect(rest.inverse.kind).toBe('restore');
    expect(rest.change.site.activates).toEqual(second.change.site.activates);
  });
});
