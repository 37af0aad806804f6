import { MedicError } from '../../../src/domain/errors.js';
import { type Finding, fix, formatFindingError, ok } from '../../../src/domain/finding.js';

/** Scope of the checks. With `files`, no connections are made and secrets may be on another machine, as in CI. */
export type CheckScope = 'everything' | 'files';

/** Runs `readSecret` and reports its result as passing. A missing secret is an error only on the machine where Medic runs. */
export async function checkSecret(
  name: string,
  reach: CheckScope,
  readSecret: () => Promise<string>,
): Promise<Finding> {
  try {
    return ok(name, await readSecret());
  } catch (error) {
    if (reach === 'files' && error instanceof MedicError && error.code === 'MEDIC_SECRET_MISSING')
      return {
        check: name,
        state: 'absent',
        seen: `${error.message} is missing on this machine, and must be present on the machine that runs Medic`,
      };
    return fix(name, formatFindingError(error));
  }
}
