import { describe, expect, it } from '@jest/globals';
import { FAILURES, SetupFailure } from '../../../scripts/setup/failure.mjs';
import { ERRORS } from '../../../src/domain/errors.js';

describe('setup failures', () => {
  it('have codes that no other Medic error uses', () => {
    const shared = Object.keys(FAILURES).filter((code) => code in ERRORS);
    expect(shared).toEqual([]);
  });

  it('print as one line with the code, the problem and the next step', () => {
    const failure = new SetupFailure('MEDIC_SETUP_USAGE', '`-x` is not an option of setup.', undefined);
    expect(failure.message).toBe(
      'MEDIC_SETUP_USAGE  `-x` is not an option of setup. Usage: node scripts/setup.mjs [--offline] [--production] [--reinstall].',
    );
  });
});
