import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { FAILURES } from '../../../scripts/setup/failure.mjs';
import { createFixtureRoot, linkPackages, runNode } from '../fixture-root.js';

const buildMockCliScript = (version: string) =>
  `#!/bin/sh\necho "temporal version ${version} (Server 1.0.0, UI 1.0.0)"\n`;

const SOURCE = { 'src/hello.ts': 'export const hello: string = "hello";\n' };

const WORKFLOW = {
  'workflows/all.ts': 'export async function ask() {\n  return "this very workflow";\n}\n',
  'scripts/bundle.mjs': readFileSync('scripts/bundle.mjs', 'utf8'),
};

/** A PATH with a shell and Node, but no `temporal`. */
const BARE_PATH = '/usr/bin:/bin';

describe('setup in a fresh checkout', () => {
  it('builds, bundles the workflows, finds the Temporal CLI on PATH, and the second time does nothing', async () => {
    const root = createFixtureRoot({ ...SOURCE, ...WORKFLOW, 'bin/temporal': buildMockCliScript('1.9.2') });
    linkPackages(root);
    writeMatchingLockFile(root);
    const { code, stdout } = await setup(root, { PATH: `${root}/bin:${BARE_PATH}` });
    expect(stdout).toMatch(/^setup {3}packages ok · build ok · temporal 1\.9\.2 ok +\d+\.\d s$/m);
    expect(code).toBe(0);
    expect(readFileSync(join(root, 'dist/src/hello.js'), 'utf8')).toContain('hello');
    expect(readFileSync(join(root, 'dist/workflow-bundle.js'), 'utf8')).toContain('this very workflow');
    const builtAt = () =>
      ['dist/src/hello.js', 'dist/workflow-bundle.js'].map((file) => statSync(join(root, file)).mtimeMs);
    const before = builtAt();
    const again = await setup(root, { PATH: `${root}/bin:${BARE_PATH}` });
    expect(again.stdout.trim().split('\n')).toHaveLength(1);
    expect(builtAt()).toEqual(before);
  });

  it('runs a built module in the same process, as if Node had been started with it', async () => {
    const module = '// @ts-nocheck\nconsole.log(process.pid, ...process.argv.slice(2));\n';
    const root = createFixtureRoot({ 'src/main.ts': module, 'bin/temporal': buildMockCliScript('1.9.2') });
    linkPackages(root);
    writeMatchingLockFile(root);
    const script = 'echo $$; exec node scripts/after-setup.mjs dist/src/main.js demo --fault x';
    const { stdout } = await execa('sh', ['-c', script], {
      cwd: root,
      env: { PATH: `${root}/bin:${process.env.PATH}` },
    });
    const lines = stdout.split('\n');
    expect(lines.at(-1)).toBe(`${lines[0]} demo --fault x`);
  });

  it('builds for the demo without a type check, which a later full setup makes up for', async () => {
    const root = createFixtureRoot({
      'src/main.ts': 'export const wrong: string = 1;\n',
      'bin/temporal': buildMockCliScript('1.9.2'),
    });
    linkPackages(root);
    writeMatchingLockFile(root);
    const env = { PATH: `${root}/bin:${BARE_PATH}` };
    const started = await runNode(['scripts/after-setup.mjs', 'dist/src/main.js', 'demo'], { cwd: root, env });
    expect(started.code).toBe(0);
    const { code, stderr } = await setup(root, env);
    const lines = stderr.trim().split('\n');
    expect(lines[0]).toContain('src/main.ts(1,14): error TS2322');
    expect(lines.at(-1)).toBe(`MEDIC_SETUP_BUILD  tsc failed with exit code 2. ${FAILURES.MEDIC_SETUP_BUILD}`);
    expect(code).toBe(1);
  });

  it('rebuilds when a source changed, and removes the output of a deleted source', async () => {
    const root = createFixtureRoot({
      ...SOURCE,
      'src/gone.ts': 'export const gone = 1;\n',
      'bin/temporal': buildMockCliScript('1.9.2'),
    });
    linkPackages(root);
    writeMatchingLockFile(root);
    const PATH = `${root}/bin:${BARE_PATH}`;
    await setup(root, { PATH });
    writeFileSync(join(root, 'src/hello.ts'), 'export const hello: string = "changed";\n');
    await runNode(['-e', 'fs.rmSync("src/gone.ts")'], { cwd: root });
    const { stdout } = await setup(root, { PATH });
    expect(stdout).toContain('setup   building');
    expect(readFileSync(join(root, 'dist/src/hello.js'), 'utf8')).toContain('changed');
    expect(() => readFileSync(join(root, 'dist/src/gone.js'))).toThrow('ENOENT');
  });
});

describe('a build that does not finish', () => {
  const MAIN = 'app/cli/main.ts';
  const print = (word: string) => `// @ts-nocheck\nconsole.log('${word}');\n`;

  async function build() {
    const root = createFixtureRoot({
      [MAIN]: print('first'),
      'scripts/bundle.mjs': "(await import('node:fs')).writeFileSync('dist/workflow-bundle.js', '');",
      'bin/temporal': buildMockCliScript('1.9.2'),
    });
    linkPackages(root);
    writeMatchingLockFile(root);
    const env = { PATH: `${root}/bin:${BARE_PATH}` };
    expect((await setup(root, env)).code).toBe(0);
    return { root, env, medic: () => runNode(['medic', 'status'], { cwd: root }) };
  }

  it('leaves the last build in place if it fails', async () => {
    const { root, env, medic } = await build();
    writeFileSync(join(root, MAIN), print('second'));
    writeFileSync(join(root, 'scripts/bundle.mjs'), "(await import('node:fs')).writeFileSync('/dev/full', 'x');");
    expect(await setup(root, env)).toMatchObject({ code: 1, stderr: expect.stringMatching(/^MEDIC_SETUP_DISK_FULL /) });
    expect(await medic()).toEqual({ code: 0, stdout: 'first\n', stderr: '' });
  });

  it('is done again by the next command if it was killed', async () => {
    const { root, env, medic } = await build();
    const bundler = readFileSync(join(root, 'scripts/bundle.mjs'));
    writeFileSync(join(root, 'scripts/bundle.mjs'), "process.kill(process.ppid, 'SIGKILL');");
    expect((await setup(root, env)).code).toBeNull();
    writeFileSync(join(root, 'scripts/bundle.mjs'), bundler);
    writeFileSync(join(root, 'dist/app/cli/main.js'), "console.log('fi");
    expect(await medic()).toEqual({ code: 0, stdout: 'first\n', stderr: expect.stringContaining('no finished build') });
    expect((await medic()).stderr).toBe('');
  });

  it('is done again by setup if one of its files is gone', async () => {
    const { root, env, medic } = await build();
    rmSync(join(root, 'dist/app/cli/main.js'));
    expect((await medic()).stderr).toContain('MEDIC_BUILD_MISSING');
    await setup(root, env);
    expect((await medic()).stdout).toBe('first\n');
  });
});

describe('a failing setup', () => {
  it('explains in one line that Node is too old', async () => {
    const root = createFixtureRoot({
      'old.mjs': 'Object.defineProperty(process.versions, "node", { value: "18.20.4" });',
    });
    const ended = await runNode(['--import', './old.mjs', 'scripts/setup.mjs'], { cwd: root });
    expect(ended).toEqual({
      code: 1,
      stdout: '',
      stderr:
        'MEDIC_SETUP_NODE  Medic does not run on Node 18.20.4. It requires Node 20.x (20.19 or later), 22.x (22.13 or later), or 24 and newer. Install the current LTS release of Node and run the command again.\n',
    });
  });

  it('explains in one line that it cannot write', async () => {
    const root = createFixtureRoot({ '.cache': 'a file where a folder must be' });
    const { code, stderr } = await setup(root, {});
    expect(stderr).toBe(
      `MEDIC_SETUP_NOT_WRITABLE  cannot write to ${root}/.cache (EEXIST). Give your user write permission on that directory, or use a checkout that you own.\n`,
    );
    expect(code).toBe(1);
  });

  it('reports an unknown option as a usage error', async () => {
    const { code, stderr } = await runNode(['scripts/setup.mjs', '--ofline'], { cwd: createFixtureRoot() });
    expect(stderr).toMatch(/^MEDIC_SETUP_USAGE {2}`--ofline` is not a valid setup option\. Usage: .*\n$/);
    expect(code).toBe(2);
  });

  it('reports missing packages that --offline cannot find in the cache', async () => {
    const dependencies = { 'no-such-package-here': '1.0.0' };
    const root = createFixtureRoot({
      'package.json': JSON.stringify({ name: 'fixture', version: '1.0.0', dependencies }),
      'package-lock.json': buildLockFile({
        '': { dependencies },
        'node_modules/no-such-package-here': { version: '1.0.0' },
      }),
    });
    const { code, stderr } = await setup(root, { npm_config_cache: join(root, 'npm-cache') });
    expect(stderr).toMatch(/\nMEDIC_SETUP_PACKAGES {2}npm ci failed with exit code 1\. .*\n$/);
    expect(code).toBe(1);
  });
});

function setup(root: string, env: NodeJS.ProcessEnv) {
  return runNode(['scripts/setup.mjs', '--offline'], { cwd: root, env });
}

/**
 * Copies this checkout's package list into the fixture's lock file. The fixture links to this checkout's installed
 * packages, and setup would try to reinstall them if the lock file did not match.
 */
function writeMatchingLockFile(root: string): void {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  writeFileSync(join(root, 'package-lock.json'), buildLockFile(packages));
}

function buildLockFile(packages: Record<string, object>): string {
  return JSON.stringify({ name: 'fixture', version: '1.0.0', lockfileVersion: 3, packages: { '': {}, ...packages } });
}
