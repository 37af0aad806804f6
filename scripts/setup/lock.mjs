import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { acquireLock } from '../../src/util/process-lock.js';

const POLL_MS = 200;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Runs `work` under this checkout's setup lock, because concurrent builds would mix their outputs. On a signal, the
 * lock is released and the process then terminates as usual.
 */
export async function withSetupLock({ root, logger }, work) {
  const file = join(root, '.cache', 'setup.lock');
  let lock;
  const release = () => {
    if (lock?.taken) lock.release();
  };
  const onSignal = (signal) => {
    release();
    process.kill(process.pid, signal);
  };
  // Install the handlers before taking the lock, in case a signal arrives immediately afterwards.
  for (const signal of SIGNALS) process.once(signal, onSignal);
  try {
    lock = acquireLock(file);
    if (!lock.taken) logger.note(`waiting for another setup of this checkout (pid ${lock.holder.pid})`);
    while (!lock.taken) {
      await sleep(POLL_MS);
      lock = acquireLock(file);
    }
    return await work();
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
    release();
  }
}
