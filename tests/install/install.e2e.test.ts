import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { execa } from 'execa';
import { listFilesRecursively } from '../../scripts/setup/stamp.mjs';
import { buildTutorial } from '../support/tutorial.js';
import { listCommands, runEveryCommand } from './every-command.js';
import { createGitRepository, createInstallSandbox, type InstallSandbox } from './installed.js';

// The timeout is long because npm installs and builds the real package, and the machine may be busy.
jest.setTimeout(600_000);

const { version } = JSON.parse(readFileSync('package.json', 'utf8'));

interface PackResult {
  readonly filename: string;
  readonly unpackedSize: number;
  readonly files: readonly { readonly path: string }[];
}

describe('Medic, built from a Git URL and installed by npm', () => {
  let there: InstallSandbox;
  let packed: PackResult;

  beforeAll(async () => {
    there = await createInstallSandbox();
    const repository = join(there.folder, 'repository');
    mkdirSync(repository);
    // npm clones and builds a Git URL in the same way to pack it as to install it, so one build tests both. Packing
    // this checkout instead would rewrite dist/ under the other tests.
    const url = await createGitRepository(repository);
    [packed] = JSON.parse(
      await there.npm(['pack', url, '--json', '--prefer-offline', '--pack-destination', there.folder]),
    );
    const install = ['install', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
    await there.npm([...install, join(there.folder, packed.filename)]);
  });

  afterAll(() => there.remove());

  it('contains everything needed to run, no sources and no tests, in under 10 MB', () => {
    const paths = packed.files.map(({ path }) => path);
    expect(paths).toEqual(expect.arrayContaining(['medic', 'dist/workflow-bundle.js.br', 'docs/start.md', 'LICENSE']));
    expect(paths.filter((path) => /(?<!\.d)\.(ts|map)$|(^|\/)(tests|bench|node_modules)\//.test(path))).toEqual([]);
    expect(existsSync(join(there.folder, 'project/node_modules/typescript-7'))).toBe(false);
    expect(packed.unpackedSize).toBeLessThan(10e6);
    const bundle = readFileSync(join(there.folder, 'project/node_modules/medic/dist/workflow-bundle.js.br'));
    // npm builds in a temporary folder with this name.
    expect(brotliDecompressSync(bundle).includes('/git-clone')).toBe(false);
  });

  it('contains every page and image of the manual', () => {
    const pages = new Set(['README.md']);
    for (const page of pages)
      for (const [, link = ''] of readFileSync(page, 'utf8').matchAll(/\]\(([\w./-]+\.(?:md|png))[)#]/g))
        pages.add(join(page, '..', link));
    expect(pages).toContain('src/host/README.md');
    expect([...pages].filter((page) => !packed.files.some(({ path }) => path === page))).toEqual([]);
  });

  it('loads every module under plain Node', async () => {
    const folder = join(there.folder, 'project', 'node_modules', 'medic');
    const { stdout } = await execa(process.execPath, ['tests/install/load-modules.mjs', folder], { extendEnv: false });
    const modules = packed.files.filter(({ path }) => /\.m?js$/.test(path));
    expect(JSON.parse(stdout)).toEqual({ count: modules.length, failures: [] });
  });

  it('is a library with type declarations, against which the tutorial compiles and loads', async () => {
    const folder = join(there.folder, 'project', 'relay');
    mkdirSync(folder);
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    expect(await buildTutorial(folder)).toEqual({ stdout: '', exitCode: 0 });
    expect(await there.medic(['schema', 'medic', '--config', join(folder, 'medic.yaml')])).toContain('"runsOn"');
  });

  it('runs every command, for a user without write access to the package', async () => {
    const listFiles = () => listFilesRecursively(join(there.folder, 'project', 'node_modules', 'medic'));
    const before = listFiles();
    expect(await there.medic(['--version'])).toBe(version);
    const ran = await runEveryCommand(there);
    expect(listCommands().filter((command) => !ran.has(command))).toEqual([]);
    expect(listFiles()).toEqual(before);
  }, 1_200_000);

  it('has a build that `doctor` accepts', async () => {
    expect(await there.medic(['doctor', '--all'])).toMatch(/^build\tok\t/m);
  });
});
