import { setTimeout as pause } from 'node:timers/promises';
import { MedicError } from '../../src/domain/errors.js';
import { isAlive } from '../instance/process/identity.js';
import { holderOf, readInstance } from '../instance/process/instance.js';
import { EXIT } from './exit-codes.js';
import type { Screen } from './screen.js';

/** A worker lets a running step end, which takes half a minute at most. */
const ENDED_WITHIN_MS = 60_000;
const POLL_MS = 100;

/** `medic down`: ends what runs on a home as Ctrl-C would, and waits for it. */
export async function down({ home }: { readonly home: string }, screen: Screen): Promise<number> {
  const holder = holderOf(home);
  if (!holder) {
    screen.out(`nothing was running on ${home}`);
    return EXIT.ok;
  }
  const who = `the Medic on ${home} (pid ${holder.pid}, since ${holder.since})`;
  const parts = partsOf(home);
  askToEnd(holder.pid, who);
  for (const began = performance.now(); isAlive(holder); await pause(POLL_MS))
    if (performance.now() - began > ENDED_WITHIN_MS)
      throw new MedicError(
        'MEDIC_INSTANCE_RUNNING',
        `${who} has not ended within ${ENDED_WITHIN_MS / 1_000} s`,
        'Run `./medic down` again: a second time ends it at once.',
      );
  screen.out(`ended ${who}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`);
  return EXIT.ok;
}

/** Names of its processes; none while it has not come up yet. */
function partsOf(home: string): string[] {
  try {
    return Object.keys(readInstance({ home }).processes);
  } catch (error) {
    if (error instanceof MedicError) return [];
    throw error;
  }
}

function askToEnd(pid: number, who: string): void {
  try {
    process.kill(pid, 'SIGTERM');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Gone meanwhile: that is what was wanted.
    if (code === 'ESRCH') return;
    throw new MedicError('MEDIC_INSTANCE_RUNNING', `${who} is not yours to end (${code})`, 'Ask whoever started it.');
  }
}
