import type { Attempt } from '../../src/reasoner/reasoner.js';

/** Builds the retry state for the first attempt at a diagnosis step, with no earlier model calls or failures. */
export const firstAttempt = (changes: Partial<Attempt> = {}): Attempt => ({
  run: 'run-1',
  number: 1,
  calls: [],
  failures: [],
  ...changes,
});
