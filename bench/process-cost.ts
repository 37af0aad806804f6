import { readdirSync, readFileSync } from 'node:fs';

/**
 * Milliseconds per clock tick in `/proc`. Linux reports CPU time to user space in hundredths of a second on every
 * architecture.
 */
const MS_PER_TICK = 10;

/** Resource usage of a process so far. */
export interface ProcessCost {
  /** User and system CPU time of all threads. */
  readonly cpuMs: number;
  /** Resident set size, with shared pages counted in full. */
  readonly rssBytes: number;
}

/** Reads a process's resource usage from `/proc`. Throws if the process is not running. */
export function readProcessCost(pid: number): ProcessCost {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number);
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const rssKiB = Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]);
  return { cpuMs: ((fields[11] ?? 0) + (fields[12] ?? 0)) * MS_PER_TICK, rssBytes: rssKiB * 1024 };
}

/** Returns the PIDs in a process group, including its leader. */
export function listProcessGroupPids(leader: number): number[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.filter((pid) => readProcessGroupId(pid) === leader).map(Number);
}

function readProcessGroupId(pid: string): number | null {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[2]);
  } catch {
    return null;
  }
}

/** Returns the combined resource usage of several processes. */
export function readTotalProcessCost(pids: readonly number[]): ProcessCost {
  const costs = pids.map(readProcessCost);
  return {
    cpuMs: costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
    rssBytes: costs.reduce((sum, { rssBytes }) => sum + rssBytes, 0),
  };
}
