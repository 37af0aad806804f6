import { type ChildProcess, spawn } from 'node:child_process';
import {
  chmodSync,
  constants,
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { temporalCli } from '../../app/instance/temporal-cli/provide.js';
import { removeWhenUnused } from '../support/remove-folder.js';
import { until } from '../support/until.js';

/**
 * A user ID with no name or home directory, as in containers. Only root can switch users, so without root the commands
 * run as the current user.
 */
const OTHER_USER = process.getuid?.() === 0 ? { uid: 64_242, gid: 64_242 } : {};

/** A world-readable directory that contains an npm project to install Medic into, and a `temporal` binary. */
export interface InstallSandbox {
  readonly folder: string;
  /** The working directory of the user who runs Medic. */
  readonly cwd: string;
  /** Runs npm in the sandbox's project, using this machine's cached packages where available. */
  npm(args: readonly string[]): Promise<string>;
  /** Runs a command of the installed Medic as another user, who can write only to their own directory. */
  medic(args: readonly string[]): Promise<string>;
  /** The same as `medic`, but a failure is returned instead of thrown. */
  run(
    args: readonly string[],
  ): Promise<{ readonly exitCode?: number; readonly stdout: string; readonly stderr: string }>;
  /** Like `medic`, but for a long-running command. Waits for output that matches `readyAt` (default: the line `up`). */
  start(
    args: readonly string[],
    options?: { readonly readyAt?: RegExp; readonly env?: NodeJS.ProcessEnv },
  ): Promise<{ stop(): Promise<number | null>; getOutput(): string }>;
  /** Writes a file into `cwd`. */
  write(name: string, text: string): void;
  /** Stops any running processes and removes the directory. */
  remove(): Promise<void>;
}

export async function createInstallSandbox(): Promise<InstallSandbox> {
  const folder = mkdtempSync(join(tmpdir(), 'medic-install-'));
  const project = join(folder, 'project');
  const userFolder = join(folder, 'theirs');
  const bin = join(folder, 'bin');
  for (const made of [project, userFolder, bin]) mkdirSync(made);
  chmodSync(folder, 0o755);
  chmodSync(userFolder, 0o777);
  writeFileSync(join(project, 'package.json'), '{}');
  // npm then takes the versions that setup has cached instead of resolving them, and installs only those that Medic needs.
  copyFileSync('package-lock.json', join(project, 'package-lock.json'));
  copyFileSync((await temporalCli()).path, join(bin, 'temporal'), constants.COPYFILE_FICLONE);
  chmodSync(join(bin, 'temporal'), 0o755);
  const started: ChildProcess[] = [];
  const medic = join(project, 'node_modules', '.bin', 'medic');
  const options = {
    cwd: userFolder,
    ...OTHER_USER,
    env: { PATH: `${bin}:${dirname(process.execPath)}:/usr/bin:/bin` },
  };
  return {
    folder,
    cwd: userFolder,
    npm: async (args) => (await execa('npm', args, { cwd: project, env: getEnvWithoutNpm(), extendEnv: false })).stdout,
    medic: async (args) => (await execa(medic, args, { ...options, extendEnv: false })).stdout,
    run: (args) =>
      execa(medic, args, { ...options, extendEnv: false, reject: false, stdin: 'ignore', timeout: 300_000 }),
    write: (name, text) => writeFileSync(join(userFolder, name), text),
    start: async (args, { readyAt = / up {8}/, env } = {}) => {
      const child = spawn(medic, args, {
        ...options,
        env: { ...options.env, ...env },
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      const readOutput = captureOutput(child);
      started.push(child);
      await until(`${args[0]} to be up`, () => (readyAt.test(readOutput()) ? true : throwIfExited(child, readOutput)), {
        deadlineMs: 90_000,
        seen: readOutput,
      });
      return { stop: () => stop(child), getOutput: readOutput };
    },
    remove: async () => {
      await Promise.all(started.map(stop));
      await removeWhenUnused(folder);
    },
  };
}

/** Creates a git repository from the current working tree, including uncommitted files. Returns its URL for npm. */
export async function createGitRepository(folder: string): Promise<string> {
  // Git refuses to work in a directory that another user owns. Overriding that check is safe here, because the command
  // only lists file names.
  const list = ['-c', 'safe.directory=*', 'ls-files', '--cached', '--others', '--exclude-standard', '--deduplicate'];
  const { stdout } = await execa('git', list);
  const files = stdout.split('\n').filter((file) => !/^(tests|lab\/tests|bench\/results)\//.test(file));
  for (const file of files) cpSync(file, join(folder, file), { errorOnExist: false });
  // npm installs every development dependency before it builds, and the build needs only the compilers and the types.
  const manifest = JSON.parse(readFileSync('package.json', 'utf8'));
  const tools = Object.entries(manifest.devDependencies).filter(([name]) =>
    /^(typescript(-7)?$|rolldown$|@types\/)/.test(name),
  );
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(tools) }),
  );
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost', '-c', 'commit.gpgsign=false'];
  for (const args of [
    ['init', '--quiet'],
    ['add', '--all'],
    [...author, 'commit', '--quiet', '-m', 'as it is now'],
    // npm clones three times, and each clone would compress loose objects anew.
    ['repack', '--quiet', '-ad', '--window=0'],
  ])
    await execa('git', args, { cwd: folder });
  return `git+file://${folder}`;
}

/**
 * Returns the environment without the project variables that the parent npm process set, and without the Node options
 * that Jest needs.
 */
const getEnvWithoutNpm = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(package|lifecycle|command)|INIT_CWD|NODE_OPTIONS|.*_prefix$)/i.test(name),
    ),
  );

function captureOutput({ stdout, stderr }: ChildProcess): () => string {
  let outputText = '';
  for (const stream of [stdout, stderr])
    stream?.on('data', (chunk) => {
      outputText += chunk;
    });
  return () => outputText;
}

function throwIfExited({ exitCode }: ChildProcess, readOutput: () => string): undefined {
  if (exitCode !== null) throw new Error(`ended with ${exitCode}: ${readOutput()}`);
}

async function stop(child: ChildProcess): Promise<number | null> {
  if (child.exitCode !== null || child.signalCode !== null) return child.exitCode;
  child.kill('SIGTERM');
  return new Promise((resolve) => child.once('exit', resolve));
}
