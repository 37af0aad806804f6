import { MedicError } from '../src/domain/errors.js';
import type { Lab } from './lab.js';
import type { ChaosLab } from './protocol.js';

/**
 * Opens a lab (a local test cluster) after verifying that Medic created it. This is the only way for fault injection
 * code to access a lab.
 *
 * The directory must contain Medic's marker. The daemon on the lab's port must accept the lab's token and report that
 * it serves this exact directory.
 *
 * @param connect - Connector for the expected lab type.
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if the daemon is not responding, or `MEDIC_CHAOS_NOT_OURS` if verification
 *   fails.
 */
export async function openOwnLab<L extends Lab>(dir: string, connect: (dir: string) => L): Promise<ChaosLab<L>> {
  const lab = connectMarkedLab(dir, connect);
  const identity = await lab.identity();
  if (identity.dir === lab.dir) return { labId: identity.labId, lab };
  throw new MedicError(
    'MEDIC_CHAOS_NOT_OURS',
    `the lab daemon (labd) for ${lab.dir} is running a different lab, in ${identity.dir}`,
  );
}

function connectMarkedLab<L extends Lab>(dir: string, connect: (dir: string) => L): L {
  try {
    return connect(dir);
  } catch {
    throw new MedicError('MEDIC_CHAOS_NOT_OURS', `${dir} is not a lab that Medic created`);
  }
}
