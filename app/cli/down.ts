import { setTimeout as pause } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { isAlive } from '../../src/util/process-identity.js';
import { getHomeLockHolder, tryReadInstance } from '../instance/process/instance.js';
import { EXIT } from './exit-codes.js';
import type { Screen } from './screen.js';

/** Shutdown timeout. A worker lets a running step finish, which takes at most 30 seconds. */
const SHUTDOWN_TIMEOUT_MS = 60_000;
const POLL_MS = 100;

/** Implements `medic down`. Stops the instance in a home directory as Ctrl-C would, and waits for it to exit. */
export async function down({ home }: { readonly home: string }, screen: Screen): Promise<number> {
  const holder = getHomeLockHolder(home);
  if (!holder) {
    screen.out(`nothing was running in ${home}`);
    return EXIT.ok;
  }
  const who = `Medic in ${home} (pid ${holder.pid}, since ${holder.since})`;
  const parts = Object.keys(tryReadInstance(home)?.processes ?? {});
  sendSigterm(holder.pid, who);
  for (const began = performance.now(); isAlive(holder); await pause(POLL_MS))
    if (performance.now() - began > SHUTDOWN_TIMEOUT_MS)
      throw new MedicError(
        'MEDIC_INSTANCE_RUNNING',
        `${who} did not stop within ${SHUTDOWN_TIMEOUT_MS / 1_000} s`,
        'Run `./medic down` again to stop Medic immediately.',
      );
  screen.out(`stopped ${who}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`);
  return EXIT.ok;
}

function sendSigterm(pid: number, who: string): void {
  try {
    process.kill(pid, 'SIGTERM');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // The process has already exited.
    if (code === 'ESRCH') return;
    throw new MedicError(
      'MEDIC_INSTANCE_RUNNING',
      `you do not have permission to stop ${who} (${code})`,
      'Ask the user who started Medic to stop it.',
    );
  }
}
