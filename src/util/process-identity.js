// This file is plain JavaScript because the setup script loads it before anything is installed or built.
import { readFileSync } from 'node:fs';

/**
 * Identifies a process, distinguishing it from a later one that reuses its PID.
 *
 * @typedef {object} ProcessIdentity
 * @property {number} pid
 * @property {string} startTime Clock ticks since boot. Empty if there is no /proc, and only the PID is then compared.
 */

/**
 * Returns the identity of a running process (by default this one), or `undefined` if no process has that PID.
 *
 * @returns {ProcessIdentity | undefined}
 */
export function getProcessIdentity(pid = process.pid) {
  return isPidInUse(pid) ? { pid, startTime: readProcessStat(pid)?.startTime ?? '' } : undefined;
}

/**
 * Checks whether this exact process is still running. A zombie counts as dead.
 *
 * @param {ProcessIdentity} identity
 */
export function isAlive({ pid, startTime }) {
  const stat = readProcessStat(pid);
  if (!stat) return startTime === '' && isPidInUse(pid);
  return stat.startTime === startTime && !['Z', 'X'].includes(stat.state);
}

/**
 * Reads /proc/PID/stat. Returns `undefined` if the process does not exist or there is no /proc.
 *
 * @param {number} pid
 */
export function readProcessStat(pid) {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The second field is the command name in parentheses, which may itself contain spaces and parentheses.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] ?? '', group: Number(fields[2]), startTime: fields[19] ?? '' };
  } catch {
    return undefined;
  }
}

/** @param {number} pid */
function isPidInUse(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'EPERM';
  }
}
