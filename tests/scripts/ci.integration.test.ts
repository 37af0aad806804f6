import { chmodSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { createFixtureRoot } from './fixture-root.js';

// Remove the script's PATH line. It adds the sbin folders, which would expose programs installed on this machine.
const SCRIPT = readFileSync('.ci/run', 'utf8').replace(/^export PATH=.*$/m, '');
const PROGRAMS = /^programs=\((.*)\)$/m.exec(SCRIPT)?.[1]?.split(' ') ?? [];
const UTILITIES = ['cat', 'dirname', 'id', 'mktemp', 'rm', 'tail', 'tee'];

/** Runs `.ci/run` with a mock npm that succeeds by default. `npmCases` holds shell `case` branches to override that. */
async function runCi(npmCases: string, programs = PROGRAMS) {
  const root = createFixtureRoot({
    '.ci/run': SCRIPT,
    '.ci/low-priority': '#!/bin/sh\n[ "$1" = npm ] && exec "$@"\n',
    'bin/npm': `#!/bin/sh\ncase "$*" in\n${npmCases}\n*test*) echo '2 passed, 0 failed, 1 skipped';;\nesac\n`,
    ...Object.fromEntries(programs.map((name) => [`bin/${name}`, '#!/bin/sh\n'])),
  });
  chmodSync(join(root, '.ci/low-priority'), 0o755);
  for (const name of UTILITIES) symlinkSync(`/usr/bin/${name}`, join(root, 'bin', name));
  const env = { PATH: join(root, 'bin') };
  const { exitCode, stdout, stderr } = await execa('/bin/bash', ['.ci/run'], { cwd: root, reject: false, env });
  return { exitCode, lastLine: stdout.split('\n').at(-1), stdout, stderr };
}

describe('.ci/run', () => {
  it('ends with the total of npm test, two parts of the e2e lane, the lab lane and the solitary tests', async () => {
    expect(await runCi('')).toMatchObject({ exitCode: 0, lastLine: '10 passed, 0 failed, 5 skipped' });
  });

  it('reports a failed preparation without failing the run', async () => {
    expect(await runCi('')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('The preparation failed.') });
  });

  it('runs the remaining lanes after a lane fails', async () => {
    const result = await runCi("*e2e*Ignore*) echo '1 passed, 3 failed, 0 skipped'; exit 1;;");
    expect(result).toMatchObject({ exitCode: 1, lastLine: '9 passed, 3 failed, 4 skipped' });
  });

  it('repeats every failure just before the total', async () => {
    const { stdout } = await runCi(
      "*check) exit 7;;\n*e2e*Ignore*) echo 'FAILED a.test.ts: adds: 100% wrong'; echo '1 passed, 1 failed, 0 skipped'; exit 1;;",
    );
    expect(stdout.split('\n').slice(-3)).toEqual([
      'FAILED a.test.ts: adds: 100% wrong',
      'FAILED npm run check: exit code 7',
      '9 passed, 2 failed, 4 skipped',
    ]);
  });

  it.each([
    ['setup', '0 passed, 1 failed, 0 skipped'],
    ['check', '10 passed, 1 failed, 5 skipped'],
    ['test:lab', '8 passed, 1 failed, 4 skipped'],
  ])('counts one failure if %s fails without printing counts', async (script, lastLine) => {
    expect(await runCi(`*${script}*) exit 7;;`)).toMatchObject({ exitCode: 1, lastLine });
  });

  it('fails if a required program is missing', async () => {
    const result = await runCi(
      '',
      PROGRAMS.filter((name) => name !== 'podman'),
    );
    expect(result).toMatchObject({ exitCode: 1, lastLine: '0 passed, 1 failed, 0 skipped' });
    expect(result.stderr).toContain('Missing programs: podman.');
  });
});
