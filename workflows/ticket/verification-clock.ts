import { patched } from '@temporalio/workflow';
import { msBetween } from '../../src/domain/ids.js';
import type { TicketRun } from './run.js';

/** Measures the time that counts towards the verification deadline. */
export interface VerificationClock {
  elapsedMs(): number;
  /**
   * Runs `work` and adds its duration to the elapsed time, capped at `mostMs`. The work takes longer than `mostMs` only
   * during an outage of Medic itself, and that time must not count.
   */
  measure<T>(mostMs: number, work: () => Promise<T>): Promise<T>;
}

/**
 * Creates a clock that counts only the time during which samples could be taken. Otherwise a worker or server outage,
 * or a sleeping machine, could use up the verification deadline and leave a repair unverified.
 */
export const createVerificationClock = (run: TicketRun): VerificationClock =>
  patched('proof-waits-out-an-outage') ? createSamplingClock(run) : createWallClock(run);

function createSamplingClock(run: TicketRun): VerificationClock {
  let countedMs = 0;
  return {
    elapsedMs: () => countedMs,
    async measure(maxMs, work) {
      const began = run.now();
      const result = await work();
      countedMs += Math.min(maxMs, msBetween(began, run.now()));
      return result;
    },
  };
}

/** Wall clock for tickets whose verification was started by an older version. */
function createWallClock(run: TicketRun): VerificationClock {
  const started = run.ticket.lastActAt ?? run.now();
  return { elapsedMs: () => msBetween(started, run.now()), measure: (_maxMs, work) => work() };
}
