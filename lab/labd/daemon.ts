import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { compiledFile } from '../../src/util/package-root.js';
import { getLabPaths, readLabFile } from './files.js';
import type { LabNodes } from './nodes-client.js';

/** Options for starting the lab daemon (labd) as a separate process. */
export interface DaemonOptions<L> {
  /** Absolute path of the lab directory. */
  readonly dir: string;
  /** Source path of the daemon's script, relative to the project root. The compiled file is run, even in tests. */
  readonly script: `${string}.ts`;
  readonly args: readonly string[];
  /** With `pipe`, the daemon exits when this process does. With `none`, the daemon runs until it is stopped. */
  readonly parentLink: 'pipe' | 'none';
  readonly connect: (dir: string) => L;
}

/** A lab daemon (labd) that has been launched and may still be starting. */
export interface LaunchedDaemon<L> {
  readonly process: ChildProcess;
  /**
   * Resolves when labd responds and its nodes have started, though they may not be healthy yet. Rejects with labd's own
   * MedicError, or with `MEDIC_LAB_FAILED`.
   */
  readonly ready: Promise<L>;
  /** Stops labd and all its nodes within about 2 s, even if it is not ready yet. */
  stop(): Promise<void>;
}

const READY_TIMEOUT_MS = 15_000;
const POLL_MS = 25;
const STOP_TIMEOUT_MS = 5_000;

export function launchDaemon<L extends Pick<LabNodes, 'identity'>>(daemon: DaemonOptions<L>): LaunchedDaemon<L> {
  const child = spawnLabd(daemon);
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const ready = waitUntilReady(daemon, child);
  // Avoid an unhandled rejection if the caller only stops the lab and never awaits `ready`.
  ready.catch(() => undefined);
  return {
    process: child,
    ready,
    async stop() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGTERM');
      const killer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
      await exited;
      clearTimeout(killer);
    },
  };
}

function spawnLabd({ dir, script, args, parentLink }: DaemonOptions<unknown>): ChildProcess {
  const { PATH, HOME, TMPDIR } = process.env;
  const stderr = openStderr(dir);
  const child = spawn(
    process.execPath,
    [resolveCompiledScript(script), ...args, ...(parentLink === 'none' ? ['--detach'] : [])],
    {
      stdio: [parentLink === 'pipe' ? 'pipe' : 'ignore', 'ignore', stderr],
      // Start the daemon in its own session, so that it does not receive the terminal's signals and can outlive the
      // command.
      detached: true,
      env: { PATH, HOME, TMPDIR, TZ: 'UTC' },
    },
  );
  closeSync(stderr);
  child.stdin?.on('error', () => undefined);
  if (parentLink === 'none') child.unref();
  return child;
}

function resolveCompiledScript(source: `${string}.ts`): string {
  const script = compiledFile(source);
  if (existsSync(script)) return script;
  throw new MedicError('MEDIC_LAB_FAILED', `${script} does not exist`, 'Run `npm run build` first.');
}

/**
 * Opens the file that receives the lab daemon's stderr. A pipe would lose any output written after this process exits.
 */
function openStderr(dir: string): number {
  const file = getLabPaths(dir).stderr;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    return openSync(file, 'w', 0o600);
  } catch (error) {
    throw new MedicError('MEDIC_HOME_UNWRITABLE', `cannot write to ${dir}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

async function waitUntilReady<L extends Pick<LabNodes, 'identity'>>(
  daemon: DaemonOptions<L>,
  child: ChildProcess,
): Promise<L> {
  const { dir } = daemon;
  for (let waitedMs = 0; waitedMs < READY_TIMEOUT_MS; waitedMs += POLL_MS) {
    if (child.exitCode !== null || child.signalCode !== null) throw buildStartError(dir, child);
    const lab = await tryConnect(daemon, child.pid);
    if (lab !== undefined) return lab;
    await sleep(POLL_MS);
  }
  throw new MedicError(
    'MEDIC_LAB_FAILED',
    `the lab daemon (labd, pid ${child.pid}) for ${dir} is not responding after ${READY_TIMEOUT_MS} ms`,
  );
}

async function tryConnect<L extends Pick<LabNodes, 'identity'>>(
  { dir, connect }: DaemonOptions<L>,
  pid: number | undefined,
): Promise<L | undefined> {
  if (readLabFile(dir)?.labd.pid !== pid) return undefined;
  const lab = connect(dir);
  return (await lab.identity()).pid === pid ? lab : undefined;
}

function buildStartError(dir: string, { exitCode, signalCode }: ChildProcess): MedicError {
  const stderrText = readFileSync(getLabPaths(dir).stderr, 'utf8').trim();
  const [, code, message] = /^(MEDIC_\w+) {2}(.*)/.exec(stderrText) ?? [];
  if (code !== undefined) return new MedicError(code as MedicError['code'], message ?? stderrText, '');
  return new MedicError(
    'MEDIC_LAB_FAILED',
    `the lab daemon (labd) exited during startup (${signalCode ?? exitCode}): ${stderrText.slice(-2_000)}`,
  );
}
