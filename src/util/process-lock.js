// This file is plain JavaScript because the setup script loads it before anything is installed or built.
import { linkSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { getProcessIdentity, isAlive } from './process-identity.js';

/**
 * The process that holds a lock, and the ISO time at which it took the lock. The lock file contains this as JSON.
 *
 * @typedef {import('./process-identity.js').ProcessIdentity & { since: string }} LockHolder
 */

/**
 * Takes a lock for this process, or returns its current holder. A lock file left by a dead process is taken over. The
 * file is created atomically with a hard link, so readers never see partial content.
 *
 * @param {string} file Path of the lock file. Its folder must exist.
 * @returns {{ taken: true, release: () => void } | { taken: false, holder: LockHolder }}
 */
export function acquireLock(file) {
  const draft = `${file}.${process.pid}`;
  const self = { ...getProcessIdentity(), since: new Date().toISOString() };
  writeFileSync(draft, `${JSON.stringify(self)}\n`, { mode: 0o600 });
  try {
    for (;;) {
      if (tryLink(draft, file)) return { taken: true, release: () => rmSync(file, { force: true }) };
      const found = readOrEmpty(file);
      const holder = parseLiveHolder(found);
      if (holder) return { taken: false, holder };
      removeIfUnchanged(file, found);
    }
  } finally {
    rmSync(draft, { force: true });
  }
}

/**
 * Returns the holder of a lock, if that process is still running.
 *
 * @param {string} file
 */
export const readLockHolder = (file) => parseLiveHolder(readOrEmpty(file));

/**
 * @param {string} source
 * @param {string} file
 */
function tryLink(source, file) {
  try {
    linkSync(source, file);
    return true;
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Removes a stale lock file. If another process took over the lock after it was read, the file is restored.
 *
 * @param {string} file
 * @param {string} found The content that was read.
 */
function removeIfUnchanged(file, found) {
  const aside = `${file}.stale.${process.pid}`;
  try {
    renameSync(file, aside);
  } catch {
    return;
  }
  if (readOrEmpty(aside) !== found) tryLink(aside, file);
  rmSync(aside, { force: true });
}

/**
 * @param {string} text
 * @returns {LockHolder | undefined}
 */
function parseLiveHolder(text) {
  try {
    // A lab daemon of an earlier version stores its start time as `start`.
    const { pid, start, startTime = start, since } = JSON.parse(text);
    return isAlive({ pid, startTime }) ? { pid, startTime, since } : undefined;
  } catch {
    return undefined;
  }
}

/** @param {string} file */
function readOrEmpty(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
