import { MedicError } from '../src/domain/errors.js';
import type { Lab } from './lab.js';
import type { ChaosLab } from './protocol.js';

/**
 * The only way to a lab for chaos: the folder carries Medic's marker, and the daemon behind its port accepts its token
 * and says that it runs the lab of exactly this folder.
 *
 * @param connect - of the kind of lab that it has to be
 * @throws MedicError `MEDIC_CHAOS_NOT_OURS` for anything else, `MEDIC_LAB_NOT_RUNNING` when its daemon does not answer
 */
export async function openOwnLab<L extends Lab>(dir: string, connect: (dir: string) => L): Promise<ChaosLab<L>> {
  const lab = markedLab(dir, connect);
  const identity = await lab.identity();
  if (identity.dir === lab.dir) return { labId: identity.labId, lab };
  throw new MedicError('MEDIC_CHAOS_NOT_OURS', `the labd of ${lab.dir} runs another lab, in ${identity.dir}`);
}

function markedLab<L extends Lab>(dir: string, connect: (dir: string) => L): L {
  try {
    return connect(dir);
  } catch {
    throw new MedicError('MEDIC_CHAOS_NOT_OURS', `${dir} is not a lab that Medic made`);
  }
}
