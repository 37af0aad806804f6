import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, formatFindingError, ok } from '../../../src/domain/finding.js';

/** With `files`, as in CI, nothing is contacted, and a missing secret passes because it may be elsewhere. */
export type CheckScope = 'everything' | 'files';

/** A missing secret is no error in the `files` scope, because Medic may run on a machine that has it. */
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
