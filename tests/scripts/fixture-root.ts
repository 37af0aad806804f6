import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach } from '@jest/globals';
import { execa } from 'execa';
import { requirePackages } from '../../scripts/setup/packages.mjs';

const COPIED = [
  'medic',
  'scripts',
  'src/util/process-lock.js',
  'src/util/process-identity.js',
  'tsconfig.build.json',
  'tsconfig.types.json',
];
const createdFolders: string[] = [];

afterEach(() => {
  for (const folder of createdFolders.splice(0)) rmSync(folder, { recursive: true, force: true });
});

/**
 * Creates a small checkout with the real scripts and nothing to bundle, in a directory that is removed after the test.
 * `files` maps paths to contents.
 */
export function createFixtureRoot(files: Record<string, string> = {}): string {
  const root = mkdtempSync(join(tmpdir(), 'medic-root-'));
  createdFolders.push(root);
  for (const name of COPIED) cpSync(name, join(root, name), { recursive: true });
  // Leave out Node's types, because loading them takes 75% of the compiler's time.
  const tsconfig = JSON.parse(readFileSync('tsconfig.json', 'utf8'));
  Object.assign(tsconfig.compilerOptions, { types: [], checkJs: false });
  writeFileSync(join(root, 'tsconfig.json'), JSON.stringify(tsconfig));
  for (const [path, text] of Object.entries({ ...PACKAGE_FILES, ...files })) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: path.startsWith('bin/') ? 0o755 : 0o644 });
  }
  return root;
}

/** Symlinks this checkout's packages into a fixture. */
export function linkPackages(root: string): void {
  symlinkSync(join(process.cwd(), 'node_modules'), join(root, 'node_modules'));
}

export interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a script with Node and waits for it to exit. `env` replaces the environment, except for PATH and HOME. */
export function runNode(
  args: readonly string[],
  options: { cwd: string; env?: NodeJS.ProcessEnv; uid?: number },
): Promise<ProcessResult> {
  const { PATH, HOME } = process.env;
  const child = spawn(process.execPath, args, {
    ...options,
    env: { PATH, HOME, ...options.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (chunk) => {
    stdout += chunk;
  });
  child.stderr.on('data', (chunk) => {
    stderr += chunk;
  });
  return new Promise((resolve) => child.on('close', (code) => resolve({ code, stdout, stderr })));
}

/**
 * Source of a fixture module that re-exports `setUpTemporalCli` from this checkout's build. The setup script needs that
 * function, but a fixture contains only the scripts and none of the application code.
 */
const PROVIDE_SOURCE = `const built: string = '${process.cwd()}/dist/app/instance/temporal-cli/provide.js';
export const { setUpTemporalCli } = await import(built);
`;

const PACKAGE_FILES = {
  'src/index.ts': 'export {};\n',
  'app/instance/temporal-cli/provide.ts': PROVIDE_SOURCE,
  'scripts/bundle.mjs': '',
  'package.json': JSON.stringify({ name: 'fixture', version: '1.0.0', type: 'module' }),
  'package-lock.json': JSON.stringify({
    name: 'fixture',
    version: '1.0.0',
    lockfileVersion: 3,
    requires: true,
    packages: { '': { name: 'fixture', version: '1.0.0' } },
  }),
};

/** A finished build, whose CLI prints its arguments. */
export const BUILT_FILES = {
  'dist/app/cli/main.js': 'console.log("ran", ...process.argv.slice(2));\n',
  'dist/.built': 'hash code',
};

/** One package for the demo, one for an integration, the compiler, and one for development. */
export const PACKAGE_NAMES = ['core', '@slack/web-api', 'typescript-7', 'jest'];

/** Creates a built checkout with nothing installed. Its packages are local files, so npm needs no registry. */
export async function createInstallableRoot(): Promise<string> {
  const root = createFixtureRoot(BUILT_FILES);
  const pack = async (name: string) => {
    const folder = createFixtureRoot({
      'package/package.json': JSON.stringify({ name, version: '1.0.0' }),
      'package/index.js': '',
    });
    await execa('tar', ['-czf', 'package.tgz', 'package'], { cwd: folder });
    return [name, `file:${folder}/package.tgz`];
  };
  const all = await Promise.all(PACKAGE_NAMES.map(pack));
  const [dependencies, devDependencies] = [all.slice(0, 2), all.slice(2)].map((some) => Object.fromEntries(some));
  writeFileSync(join(root, 'package.json'), JSON.stringify({ type: 'module', dependencies, devDependencies }));
  await execa('npm', ['install', '--package-lock-only', '--offline'], { cwd: root });
  return root;
}

export const listInstalled = (root: string): string[] =>
  PACKAGE_NAMES.filter((name) => existsSync(join(root, 'node_modules', name, 'index.js')));

export const installPackages = (root: string, scope: string, options: { reinstall?: boolean } = {}): Promise<void> =>
  requirePackages({
    root,
    scope,
    env: process.env,
    offline: true,
    logger: { note() {}, step() {}, detail: console.error },
    ...options,
  });
