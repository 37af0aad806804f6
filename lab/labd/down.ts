import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readLabFile } from './files.js';
import { isAlive, signalProcess } from './process-status.js';

const STOP_TIMEOUT_MS = 5_000;
const POLL_MS = 25;

/**
 * Stops the lab in a directory, whichever process started it, and keeps its data. Sends SIGTERM to the lab daemon
 * process recorded in `lab.json`, then SIGKILL after 5 s.
 */
export async function stopLab(dir: string): Promise<'ended' | 'not-running'> {
  const labd = readLabFile(resolve(dir))?.labd;
  if (labd === undefined || signalProcess(labd, 'SIGTERM') === 'gone') return 'not-running';
  for (let waitedMs = 0; isAlive(labd); waitedMs += POLL_MS) {
    if (waitedMs >= STOP_TIMEOUT_MS) signalProcess(labd, 'SIGKILL');
    await sleep(POLL_MS);
  }
  return 'ended';
}
