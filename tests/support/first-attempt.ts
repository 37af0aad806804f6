import type { Attempt } from '../../src/reasoner/reasoner.js';

/** Builds the first attempt of a turn, with no earlier calls or failures. */
export const firstAttempt = (changes: Partial<Attempt> = {}): Attempt => ({
  run: 'run-1',
  number: 1,
  calls: [],
  failures: [],
  ...changes,
});
