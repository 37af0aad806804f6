import { readdirSync, readFileSync } from 'node:fs';

/**
 * Sends SIGSTOP to the processes and all their descendants, parents first, until none is running. Linux only, because
 * it reads /proc.
 *
 * @returns A function that resumes them, children first.
 */
export function freeze(roots: readonly number[]): () => void {
  const stopped: number[] = [];
  for (;;) {
    const fresh = withDescendants(roots).filter((pid) => !stopped.includes(pid));
    if (fresh.length === 0) return () => thaw(stopped);
    for (const pid of fresh) {
      sendSignal(pid, 'SIGSTOP');
      stopped.push(pid);
    }
  }
}

/** Returns the PIDs of a process's children. */
export const listChildPids = (parent: number): number[] =>
  [...readParentPids()].flatMap(([pid, ppid]) => (ppid === parent ? [pid] : []));

function thaw(pids: readonly number[]): void {
  for (const pid of [...pids].reverse()) sendSignal(pid, 'SIGCONT');
}

function withDescendants(roots: readonly number[]): number[] {
  const all = [...readParentPids()];
  const found = [...roots];
  for (const pid of found) found.push(...all.flatMap(([child, parent]) => (parent === pid ? [child] : [])));
  return found;
}

/** Maps each PID to its parent's PID. */
function readParentPids(): Map<number, number> {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return new Map(pids.flatMap((pid) => readParentEntry(pid)));
}

function readParentEntry(pid: string): [number, number][] {
  try {
    // The state and the parent follow `pid (name) `. The name may contain spaces and parentheses.
    const [, parent] = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    return [[Number(pid), Number(parent)]];
  } catch {
    return [];
  }
}

/** Sends a signal, ignoring a process that has already exited. */
function sendSignal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
