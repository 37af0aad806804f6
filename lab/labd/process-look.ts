import { readFileSync } from 'node:fs';

/** Identifies a process unambiguously. PIDs are reused, but a PID plus its start time is unique until the next boot. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Start time in kernel ticks since boot (`/proc/<pid>/stat`, field 22). */
  readonly start: string;
}

/** Process status as reported by the kernel. */
export interface ProcessLook extends ProcessIdentity {
  /** One letter: R, S, D, T (stopped), t (traced), Z (zombie) and so on. */
  readonly state: string;
}

/**
 * Reads a process's status. Returns `undefined` if the process does not exist or there is no `/proc`, as on non-Linux
 * systems.
 */
export function lookAtProcess(pid: number): ProcessLook | undefined {
  const stat = readStat(pid);
  if (stat === undefined) return undefined;
  // The command name in the second field may contain spaces and parentheses.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, start] = [fields[0], fields[19]];
  return state === undefined || start === undefined ? undefined : { pid, state, start };
}

/** Checks whether this exact process is still running. Zombies do not count. */
export function isAlive({ pid, start }: ProcessIdentity): boolean {
  const look = lookAtProcess(pid);
  return look !== undefined && look.start === start && !['Z', 'X'].includes(look.state);
}

/** Sends a signal to this exact process. Returns `gone` if it has exited or its PID has been reused. */
export function signalProcess(target: ProcessIdentity, signal: NodeJS.Signals): 'sent' | 'gone' {
  if (!isAlive(target)) return 'gone';
  try {
    process.kill(target.pid, signal);
    return 'sent';
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return 'gone';
    throw error;
  }
}

function readStat(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return undefined;
  }
}
