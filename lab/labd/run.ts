import { MedicError } from '../../src/domain/errors.js';
import type { Labd } from './labd.js';
import { waitForShutdownSignal } from './shutdown-signal.js';

/** How to start the lab daemon, and whether it exits with its parent process (`pipe`) or keeps running (`none`). */
export interface LabdRun {
  readonly parentLink: 'pipe' | 'none';
  readonly start: () => Promise<Labd>;
}

/** Starts a lab and runs it until shutdown is requested. Errors go to stderr. */
export async function runLabd(read: () => LabdRun): Promise<never> {
  try {
    const { parentLink, start } = read();
    const stopRequested = waitForShutdownSignal(parentLink);
    const labd = await start();
    await stopRequested;
    await labd.stop();
    return process.exit(0);
  } catch (error) {
    process.stderr.write(
      error instanceof MedicError ? `${error.code}  ${error.message}. ${error.next}\n` : `${(error as Error).stack}\n`,
    );
    return process.exit(error instanceof MedicError && error.code === 'MEDIC_USAGE' ? 2 : 1);
  }
}
