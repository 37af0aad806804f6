import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { run } from '../../../scripts/setup/run.mjs';
import { waitForGroupsToExit } from '../../app/instance/process/process-groups.js';
import { until } from '../../support/until.js';
import { createFixtureRoot } from '../fixture-root.js';

/** A program that records its process group and starts a child process. */
const PROCESS_GROUP_SCRIPT = 'sleep 60 & echo $$ > group.new; mv group.new group; wait';

describe('a program that setup runs', () => {
  it('exits with all its children when setup gets SIGKILL', async () => {
    const root = createFixtureRoot();
    const script = `import { run } from './scripts/setup/run.mjs'; await run('sh', ['-c', '${PROCESS_GROUP_SCRIPT}']);`;
    const setup = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: root, stdio: 'inherit' });
    const group = await waitForProcessGroup(root);
    setup.kill('SIGKILL');
    await once(setup, 'exit');
    await waitForGroupsToExit([group]);
  });

  it('is killed with all its children on timeout', async () => {
    const root = createFixtureRoot();
    const ended = run('sh', ['-c', PROCESS_GROUP_SCRIPT], { cwd: root, timeoutMs: 1_000 });
    const group = await waitForProcessGroup(root);
    expect(await ended).toEqual({ code: null, output: '' });
    await waitForGroupsToExit([group]);
  });

  it('leaves nothing running when it exits by itself', async () => {
    const root = createFixtureRoot();
    const ended = await run('sh', ['-c', 'sleep 60 & echo $$ > group; echo done; exit 3'], { cwd: root });
    expect(ended).toEqual({ code: 3, output: 'done\n' });
    await waitForGroupsToExit([await waitForProcessGroup(root)]);
  });

  it('returns exit code 127 if it does not exist', async () => {
    expect(await run('no-such-program', [], { env: { PATH: '/usr/bin:/bin' } })).toMatchObject({ code: 127 });
  });
});

function waitForProcessGroup(root: string): Promise<number> {
  const file = join(root, 'group');
  const read = () => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : undefined);
  return until('the program to run', read);
}
