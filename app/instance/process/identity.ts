import { readFileSync } from 'node:fs';

/** Identifies a process, distinguishing it from a later one that reuses its PID. */
export interface ProcessIdentity {
  readonly pid: number;
  /**
   * Start time in clock ticks since boot, from /proc. Empty if there is no /proc, in which case only the PID is
   * compared.
   */
  readonly startTime: string;
}

/** Returns the identity of a running process (by default this one), or `undefined` if no process has that PID. */
export function getProcessIdentity(pid: number = process.pid): ProcessIdentity | undefined {
  return isPidInUse(pid) ? { pid, startTime: readStartTime(pid) } : undefined;
}

/** Returns the identity of this process. */
export const getOwnIdentity = (): ProcessIdentity => ({ pid: process.pid, startTime: readStartTime(process.pid) });

/** Checks whether this exact process is still running. A zombie counts as dead. */
export function isAlive({ pid, startTime }: ProcessIdentity): boolean {
  return isPidInUse(pid) && readStartTime(pid) === startTime && readProcessState(pid) !== 'Z';
}

/** Returns the id of the process group, or `NaN` if the process is gone or there is no /proc. */
export const getProcessGroup = (pid: number): number => Number(readProcStat(pid)[2]);

function isPidInUse(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function readStartTime(pid: number): string {
  return readProcStat(pid)[19] ?? '';
}

function readProcessState(pid: number): string {
  return readProcStat(pid)[0] ?? '';
}

/**
 * Returns the fields of /proc/PID/stat from the third onwards. The second is the name in parentheses, which may contain
 * spaces.
 */
function readProcStat(pid: number): string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return text.slice(text.lastIndexOf(')') + 2).split(' ');
  } catch {
    return [];
  }
}
