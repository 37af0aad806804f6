import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { prepareChanges } from '../../../src/changes/prepare.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';
import { asReleased } from './released-steps.js';

let top: string;
const at = (path: string) => join(top, path);
beforeEach(() => {
  top = realpathSync(mkdtempSync(join(tmpdir(), 'medic-restart-')));
});
afterEach(() => rmSync(top, { recursive: true, force: true }));

const readFiles = () => [readFileSync(at('db.toml'), 'utf8'), existsSync(at('extra.toml'))];

/** Changes two files, and restarts a node whose start is the shell command `start`. `versions` says who prepared each step. */
async function changeAndRestart(start: string, versions: readonly (string | null)[] = []) {
  writeFileSync(at('db.toml'), 'old');
  writeFileSync(at('extra.toml'), '');
  const labctl = `#!/bin/sh\nif [ $1 = start ]; then ${start}; else echo '{ "state": "running" }'; fi\n`;
  writeFileSync(at('labctl'), labctl, { mode: 0o755 });
  const host = createLocalHost({ name: 'kv-1', path: `${top}:/usr/bin:/bin` });
  const context = createHostContext({ ...host, control: { sudo: false, manager: 'labctl', dataDirs: [at('data')] } });
  const prepareAsReleased = async (...request: Parameters<typeof prepareChanges>) => {
    const steps = [...(await prepareChanges(...request))];
    return new Map(steps.map(([index, step]) => [index, versions[index] ? asReleased(step, versions[index]) : step]));
  };
  const runner = createChangeRunner(context, { home: at('home'), prepareChanges: prepareAsReleased });
  const plan = await runner.judge(
    { kind: 'edit-file', path: at('db.toml'), edits: [{ old: 'old', new: 'new' }] },
    { kind: 'move', path: at('extra.toml') },
    { kind: 'control-unit', operation: 'restart' },
  );
  for (const [index, outcome] of ['ok', 'ok', 'failed'].entries())
    expect(await runner.act(plan, index)).toMatchObject({ outcome });
  return { runner, plan };
}

it('restores the old files if the node starts only with them', async () => {
  const { runner, plan } = await changeAndRestart(`grep -q old ${at('db.toml')}`);
  expect(readFiles()).toEqual(['old', true]);
  expect((await runner.settle(plan, 2)).done).toBe('no');
});

it.each([
  ['this version', []],
  ['0.3.0 and 0.4.0 for the files', ['0.3.0', '0.4.0']],
  ['0.4.0 for the restart', [null, null, '0.4.0']],
])(
  'keeps the new files if the node starts with neither, until a person rolls them back (scripts of %s)',
  async (_, versions) => {
    const { runner, plan } = await changeAndRestart('false', versions);
    expect(readFiles()).toEqual(['new', false]);
    expect((await runner.settle(plan, 2)).done).toBe('unknown');
    await runner.undoStep(plan, 2);
    expect(readFiles()).toEqual(['old', true]);
  },
);
