import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { provideAccess } from './access.js';
import { removeLeftovers } from './leftovers.js';
import { furnish, type MachinePlan, switchOn } from './machine.js';
import { addBridge, type LabNetwork } from './network.js';
import { provideRootFs } from './root-fs.js';
import { requireMachines } from './system.js';

export interface MachinesOptions {
  /** Absolute. Holds their changes, which stay, and the keys to them. */
  readonly dir: string;
  readonly network: LabNetwork;
  readonly machines: readonly MachinePlan[];
  /** Hears of what takes long. */
  readonly tell: (what: string) => void;
}

/**
 * Starts machines; what earlier ones of this folder left is removed first.
 *
 * @returns what ends them and leaves nothing of them but their files
 * @throws MedicError `MEDIC_LAB_NO_MACHINES`, `MEDIC_LAB_FAILED`; then nothing is left either
 */
export async function startMachines({ dir, network, machines, tell }: MachinesOptions): Promise<() => Promise<void>> {
  requireMachines();
  await removeLeftovers(dir);
  mkdirSync(join(dir, 'logs'), { recursive: true });
  const rootFs = await provideRootFs(tell);
  const started: ReturnType<typeof switchOn>[] = [];
  const end = async () => {
    await Promise.all(started.map((machine) => machine.end()));
    await removeLeftovers(dir);
  };
  try {
    const access = await provideAccess(dir, machines);
    await addBridge(network);
    for (const { files = [], ...machine } of machines) {
      const plan = { ...machine, files: [...access, ...files] };
      await furnish(plan, { dir, rootFs, network });
      // All at once are up no sooner, and keep whatever else runs here from the processors.
      await started.at(-availableParallelism())?.ready;
      started.push(switchOn(plan, { dir, rootFs, network }));
    }
    await Promise.all(started.map(({ ready }) => ready));
    return end;
  } catch (error) {
    await end();
    throw error;
  }
}
