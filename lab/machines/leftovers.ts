import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeLabCgroups } from './control-groups.js';
import { unmountBelow } from './mounts.js';
import { getLabTag, removeBridge } from './network.js';

/**
 * Returns the `NAME=value` environment entry that marks a process as belonging to a lab. Each machine's systemd-nspawn
 * and init processes carry it.
 */
export const getLabMarker = (dir: string): string => `${LAB_MARKER_VARIABLE}=${dir}`;
const LAB_MARKER_VARIABLE = 'MEDIC_MACHINES_OF';

/** Returns the marker that identifies a lab's processes, as an environment object for spawning a process. */
export const getLabMarkerEnv = (dir: string): Readonly<Record<string, string>> => ({ [LAB_MARKER_VARIABLE]: dir });

/** Environment variable that holds a lab machine's name in that machine's init process. */
export const MACHINE_NAME_VARIABLE = 'MEDIC_MACHINE';

const EXIT_TIMEOUT_MS = 10_000;

/**
 * Removes any processes, mounts, bridge, firewall rules and cgroups left by a lab's machines, but keeps their files. It
 * needs no saved state, so it works after any kind of exit.
 *
 * @returns Whether any machine was still running.
 */
export async function removeLeftovers(dir: string): Promise<boolean> {
  const until = performance.now() + EXIT_TIMEOUT_MS;
  let found = false;
  // When a machine's init dies, the kernel kills all of its processes.
  for (let left = listMarkedPids(dir); left.length > 0 && performance.now() < until; left = listMarkedPids(dir)) {
    found = true;
    for (const pid of left) kill(pid);
    await sleep(50);
  }
  await unmountBelow(join(dir, 'machines'));
  await removeBridge(dir);
  await removeLabCgroups(getLabTag(dir));
  return found;
}

function listMarkedPids(dir: string): readonly number[] {
  const mark = getLabMarker(dir);
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => readProcessEnv(pid).includes(mark))
    .map(Number);
}

/** Returns a process's environment, or an empty list if it cannot be read or the process has exited. */
function readProcessEnv(pid: string): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  } catch {
    return [];
  }
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
