import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

const STOP_TIMEOUT_MS = 5000;

export interface ChildSpec {
  /** Name shown on screen and in its log. */
  readonly name: string;
  readonly command: string;
  readonly args: readonly string[];
  /** The child's environment. Defaults to the parent's. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** File to which stdout and stderr are appended. Its folder must exist. */
  readonly logFile: string;
  /** Delay between SIGTERM and SIGKILL when stopping. Defaults to 5 s. */
  readonly stopWithinMs?: number;
}

/** A child's exit status. A command that could not be started has code 127. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Running time in ms. */
  readonly afterMs: number;
}

export interface Child {
  /** PID of its process group leader, or `undefined` if it could not be started. */
  readonly pid: number | undefined;
  readonly ended: Promise<ExitStatus>;
  readonly isRunning: () => boolean;
  /** Lets a preloaded child process continue after it has paused in `waitForRelease`. */
  readonly release: () => void;
  /** Sends SIGTERM to the group leader, then SIGKILL to the whole group if it outlasts `stopWithinMs`. */
  readonly stop: () => Promise<ExitStatus>;
}

/**
 * Starts a child as the leader of a new process group. The child's stdin is a pipe that only `release` writes to. When
 * this process ends for any reason, the pipe closes and the child exits (see `dieWithParent`). Any group members that
 * outlive the leader are killed.
 */
export function startChild(spec: ChildSpec): Child {
  const startedMs = performance.now();
  const log = openSync(spec.logFile, 'a', 0o600);
  const child = spawn(spec.command, spec.args, {
    cwd: spec.cwd,
    env: spec.env,
    detached: true,
    stdio: ['pipe', log, log],
  });
  closeSync(log);
  child.stdin?.on('error', () => undefined);
  const ended = waitForExit(child, startedMs);
  return {
    pid: child.pid,
    ended,
    isRunning: () => child.pid !== undefined && child.exitCode === null && child.signalCode === null,
    release: () => void child.stdin?.write('\n'),
    stop: () => stop({ child, ended, withinMs: spec.stopWithinMs ?? STOP_TIMEOUT_MS }),
  };
}

function waitForExit(child: ChildProcess, startedMs: number): Promise<ExitStatus> {
  return new Promise((resolve) => {
    const end = (code: number | null, signal: NodeJS.Signals | null) => {
      killGroup(child.pid);
      resolve({ code, signal, afterMs: Math.round(performance.now() - startedMs) });
    };
    child.once('error', () => {
      if (child.pid === undefined) end(127, null);
    });
    child.once('exit', end);
  });
}

async function stop({ child, ended, withinMs }: { child: ChildProcess; ended: Promise<ExitStatus>; withinMs: number }) {
  child.kill('SIGTERM');
  const deadline = setTimeout(() => killGroup(child.pid), withinMs);
  const exitStatus = await ended;
  clearTimeout(deadline);
  return exitStatus;
}

function killGroup(pid: number | undefined): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // The process group has already exited.
  }
}
