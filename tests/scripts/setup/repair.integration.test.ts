import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import {
  createFixtureRoot,
  createInstallableRoot,
  installPackages,
  listInstalled,
  PACKAGE_NAMES,
  runNode,
} from '../fixture-root.js';

const TIMEOUT_MS = 120_000;
const DEMO = ['core', 'typescript-7'];
const PRODUCT = ['core', '@slack/web-api', 'typescript-7'];

async function setUpFor(scope: string): Promise<string> {
  const root = await createInstallableRoot();
  await installPackages(root, scope);
  return root;
}

/** Runs `./medic`, with a shell script in place of npm if one is given. */
function medic(root: string, command: string, npm?: string) {
  const bin = npm && join(createFixtureRoot({ 'bin/npm': `#!/bin/sh\n${npm}\n` }), 'bin');
  return runNode(['medic', command], { cwd: root, env: bin ? { PATH: `${bin}:${process.env.PATH}` } : {} });
}

const HALF_INSTALL = 'mkdir -p node_modules/@slack/web-api; echo {} > node_modules/@slack/web-api/package.json';

describe('an install that does not finish', () => {
  it.each([
    ['has no network', 'echo npm error ECONNREFUSED; exit 1', 'MEDIC_SETUP_PACKAGES'],
    ['fills the disk', 'echo npm warn tar TAR_ENTRY_ERROR ENOSPC; sleep 600', 'MEDIC_SETUP_DISK_FULL'],
    ['leaves a package out without an error', 'true', 'MEDIC_SETUP_PACKAGES'],
    ['is killed', 'kill -KILL $PPID', 'installing'],
  ])(
    'leaves the demo working, and is done again by the next command, if it %s',
    async (_title, ending, message) => {
      const root = await setUpFor('demo');
      const failed = await medic(root, 'up', `${HALF_INSTALL}; ${ending}`);
      expect(failed).toMatchObject({ stdout: '', stderr: expect.stringContaining(message) });
      expect(failed.code).not.toBe(0);
      expect(await medic(root, 'status', 'exit 1')).toEqual({ code: 0, stdout: 'ran status\n', stderr: '' });
      expect(listInstalled(root)).toEqual(DEMO);

      expect(await medic(root, 'doctor')).toMatchObject({ code: 0, stdout: 'ran doctor\n' });
      expect(listInstalled(root)).toEqual(PRODUCT);
      expect(readdirSync(join(root, 'node_modules'))).not.toContain('.staging');
    },
    TIMEOUT_MS,
  );
});

describe('what another install left behind', () => {
  it.each([
    ['an empty folder', []],
    ['half of a package', ['package.json']],
  ])(
    'is replaced if it is %s',
    async (_title, files) => {
      const root = await setUpFor('demo');
      const folder = join(root, 'node_modules/@slack/web-api');
      mkdirSync(folder, { recursive: true });
      for (const name of files) writeFileSync(join(folder, name), '{"name":"@slack/web-api","version":"1.0.0"}');
      expect(await medic(root, 'doctor', 'exit 1')).toMatchObject({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(/not installed: @slack\/web-api.*MEDIC_SETUP_PACKAGES/s),
      });
      expect((await medic(root, 'doctor')).code).toBe(0);
      expect(listInstalled(root)).toEqual(PRODUCT);
    },
    TIMEOUT_MS,
  );

  it(
    'is replaced as a whole if `npm ci` was stopped while it deleted the packages',
    async () => {
      const root = await setUpFor('development');
      for (const path of ['core', 'jest/index.js']) rmSync(join(root, 'node_modules', path), { recursive: true });
      expect(await medic(root, 'complete', 'exit 1')).toMatchObject({ code: 0, stderr: '' });
      expect((await medic(root, 'status')).code).toBe(0);
      expect(listInstalled(root)).toEqual(PACKAGE_NAMES);
    },
    TIMEOUT_MS,
  );

  it(
    'is replaced on request if it only looks complete',
    async () => {
      const root = await setUpFor('demo');
      rmSync(join(root, 'node_modules/core/index.js'));
      await installPackages(root, 'demo', { reinstall: true });
      expect(listInstalled(root)).toEqual(DEMO);
    },
    TIMEOUT_MS,
  );

  it(
    'is left alone if only the development tools were removed',
    async () => {
      const root = await setUpFor('development');
      for (const name of ['typescript-7', 'jest']) rmSync(join(root, 'node_modules', name), { recursive: true });
      expect(await medic(root, 'up', 'exit 1')).toEqual({ code: 0, stdout: 'ran up\n', stderr: '' });
      expect(existsSync(join(root, 'node_modules/typescript-7'))).toBe(false);
    },
    TIMEOUT_MS,
  );
});
