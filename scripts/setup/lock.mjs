import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const POLL_MS = 200;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs `work` under this checkout's setup lock, because concurrent builds would mix their outputs. A lock whose owner
 * has died is taken over. On a signal, the lock is released and the process then terminates as usual.
 */
export async function withSetupLock({ root, tell }, work) {
  const file = join(root, '.cache', 'setup.lock');
  let isOurs = false;
  const release = () => {
    if (isOurs) rmSync(file, { force: true });
  };
  const endBy = (signal) => {
    release();
    process.kill(process.pid, signal);
  };
  // Install the handlers before taking the lock, in case a signal arrives immediately afterwards.
  for (const signal of SIGNALS) process.once(signal, endBy);
  try {
    for (let told = false; !take(file); told = true) {
      if (!told) tell.note(`waiting for another setup of this checkout (pid ${ownerOf(file)})`);
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    isOurs = true;
    return await work();
  } finally {
    for (const signal of SIGNALS) process.off(signal, endBy);
    release();
  }
}

function take(file) {
  if (isStale(file)) rmSync(file, { force: true });
  try {
    writeFileSync(file, identityOf(process.pid), { flag: 'wx' });
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    return false;
  }
}

// An empty file is not stale, because its owner has created it but not yet written to it.
function isStale(file) {
  const text = contentOf(file);
  return text !== '' && identityOf(ownerOf(file)) !== text;
}

function ownerOf(file) {
  return Number(contentOf(file).split(' ')[0]);
}

function contentOf(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/**
 * Identifies a process by its PID and, on Linux, its start time, because PIDs are reused. Returns `undefined` if the
 * process does not exist.
 */
function identityOf(pid) {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (error.code !== 'EPERM') return undefined;
  }
  return `${pid} ${startTimeOf(pid)}`;
}

// The start time is field 22 of /proc/PID/stat. Field 2 is the name in parentheses and may contain spaces.
function startTimeOf(pid) {
  const stat = contentOf(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? '';
}
