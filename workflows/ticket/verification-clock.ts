import { patched } from '@temporalio/workflow';
import { msBetween } from '../../src/domain/ids.js';
import type { TicketRun } from './run.js';

/** What counts against the deadline of a proof. */
export interface VerificationClock {
  /** ms */
  elapsedMs(): number;
  /** Counts the time that `work` takes, but no more than it can take while all of Medic is up. */
  counting<T>(mostMs: number, work: () => Promise<T>): Promise<T>;
}

/**
 * Only time in which samples could be taken counts. While no worker or no server ran, or the machine slept, nobody looked,
 * and that must not leave a repair unproven.
 */
export const createVerificationClock = (run: TicketRun): VerificationClock =>
  patched('proof-waits-out-an-outage') ? createSamplingClock(run) : createWallClock(run);

function createSamplingClock(run: TicketRun): VerificationClock {
  let countedMs = 0;
  return {
    elapsedMs: () => countedMs,
    async counting(mostMs, work) {
      const began = run.now();
      const result = await work();
      countedMs += Math.min(mostMs, msBetween(began, run.now()));
      return result;
    },
  };
}

/** Of tickets that an older version began to prove. */
function createWallClock(run: TicketRun): VerificationClock {
  const started = run.ticket.lastActAt ?? run.now();
  return { elapsedMs: () => msBetween(started, run.now()), counting: (_mostMs, work) => work() };
}
