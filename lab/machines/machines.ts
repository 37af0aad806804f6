import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setUpSshAccess } from './access.js';
import { removeLeftovers } from './leftovers.js';
import { type MachinePlan, powerOnMachine, prepareFileSystem } from './machine.js';
import { addBridge, type LabNetwork } from './network.js';
import { ensureRootFs, ensureRootFsWith } from './root-fs.js';
import { requireMachines } from './system.js';

export interface MachinesOptions {
  /** Absolute path of the directory that stores the machines' persistent changes and SSH keys. */
  readonly dir: string;
  readonly network: LabNetwork;
  readonly machines: readonly MachinePlan[];
  /** Extra Debian packages to install on top of the machines' base image. */
  readonly packages?: readonly string[];
  /** Receives progress messages for slow steps. */
  readonly onProgress: (what: string) => void;
}

/**
 * Starts a lab's machines, after cleaning up anything that an earlier lab in the same directory left behind.
 *
 * @returns A function that stops the machines and cleans up everything except their files.
 * @throws MedicError `MEDIC_LAB_NO_MACHINES` or `MEDIC_LAB_FAILED`. The machines are stopped and cleaned up before the
 *   error is thrown.
 */
export async function startMachines({
  dir,
  network,
  machines,
  packages,
  onProgress,
}: MachinesOptions): Promise<() => Promise<void>> {
  requireMachines();
  await removeLeftovers(dir);
  mkdirSync(join(dir, 'logs'), { recursive: true });
  const rootFs = await (packages ? ensureRootFsWith(packages, onProgress) : ensureRootFs(onProgress));
  const started: ReturnType<typeof powerOnMachine>[] = [];
  const end = async () => {
    await Promise.all(started.map((machine) => machine.stop()));
    await removeLeftovers(dir);
  };
  try {
    const access = await setUpSshAccess(dir, machines);
    await addBridge(network);
    for (const { files = [], ...machine } of machines) {
      const plan = { ...machine, files: [...access, ...files] };
      await prepareFileSystem(plan, { dir, rootFs: plan.rootFs ?? rootFs, network });
      // Boot at most one machine per CPU at a time. Booting all at once is no faster, and it starves other processes of
      // CPU.
      await started.at(-availableParallelism())?.ready;
      started.push(powerOnMachine(plan, { dir, rootFs, network }));
    }
    await Promise.all(started.map(({ ready }) => ready));
    return end;
  } catch (error) {
    await end();
    throw error;
  }
}
