import { isAlive as isProcessAlive, readProcessStat } from '../../src/util/process-identity.js';

/** Identifies a process unambiguously. PIDs are reused, but a PID plus its start time is unique until the next boot. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Start time in kernel ticks since boot (`/proc/<pid>/stat`, field 22). */
  readonly start: string;
}

/** Process status as reported by the kernel. */
export interface KernelProcessStatus extends ProcessIdentity {
  /**
   * Process state letter, such as R (running), S (sleeping), D (uninterruptible), T (stopped), t (traced) or Z
   * (zombie).
   */
  readonly state: string;
}

/**
 * Reads a process's status. Returns `undefined` if the process does not exist or there is no `/proc`, as on non-Linux
 * systems.
 */
export function readProcessStatus(pid: number): KernelProcessStatus | undefined {
  const stat = readProcessStat(pid);
  return stat && { pid, state: stat.state, start: stat.startTime };
}

/** Checks whether this exact process is still running. Zombies do not count. */
export function isAlive({ pid, start }: ProcessIdentity): boolean {
  return start !== '' && isProcessAlive({ pid, startTime: start });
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
