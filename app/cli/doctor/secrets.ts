import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, formatFindingError, ok } from '../../../src/domain/finding.js';

/**
 * Scope of the `medic doctor` checks. With `files`, as in CI, no connections are made, and a missing secret is accepted
 * because it may be on another machine.
 */
export type CheckScope = 'everything' | 'files';

/**
 * Checks that a secret can be read. If `readSecret` succeeds, the description that it returns becomes a passing
 * finding. A missing secret is not an error in the `files` scope, because Medic may run on another machine that has the
 * secret.
 */
export async function checkSecret(
  name: string,
  reach: CheckScope,
  readSecret: () => Promise<string>,
): Promise<Finding> {
  try {
    return ok(name, await readSecret());
  } catch (error) {
    if (reach === 'files' && error instanceof MedicError && error.code === 'MEDIC_SECRET_MISSING')
      return missingHere(name, error.message);
    return fix(name, formatFindingError(error));
  }
}

export const missingHere = (check: string, what: string): Finding => ({
  check,
  state: 'absent',
  seen: `${what} is missing on this machine, and must be present on the machine that runs Medic`,
});
