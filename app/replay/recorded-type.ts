import { MedicError } from '../../src/domain/errors.js';
import type { KnownType } from '../../src/subject-type/type.js';
import { findKnownType } from '../../subjects/registry.js';
import { IMPLICIT_TYPE } from '../../subjects/shared/implicit/type.js';
import { getDefaultConfigFile, loadMedicConfig } from '../config/medic.js';

/**
 * Returns a recorded ticket's service type. A type from a user's module is loaded through medic.yaml.
 * The ticket itself never decides which code runs, because it may have been imported from elsewhere.
 *
 * @throws `MEDIC_CONFIG_MODULE` if medic.yaml does not define the type.
 */
export async function loadRecordedType(name: string): Promise<KnownType> {
  if (name === IMPLICIT_TYPE.name) return IMPLICIT_TYPE;
  if (!findKnownType(name)) await loadMedicConfig(getDefaultConfigFile());
  const type = findKnownType(name);
  if (type) return type;
  throw new MedicError(
    'MEDIC_CONFIG_MODULE',
    `the ticket's service has the type \`${name}\`, which no module in ${getDefaultConfigFile()} defines`,
    'Set MEDIC_CONFIG to the medic.yaml that loads the module.',
  );
}
