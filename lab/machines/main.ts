import { randomUUID } from 'node:crypto';
import { parseArgs } from 'node:util';
import { MedicError } from '../../src/domain/errors.js';
import { readProcessStatus } from '../labd/process-status.js';
import { waitForShutdownSignal } from '../labd/shutdown-signal.js';
import { type MachineClusterSpec, planCluster, planMachines } from './cluster.js';
import { startMachines } from './machines.js';
import { writeMedicYaml } from './medic-yaml.js';
import { planNetwork } from './network.js';
import { readMachinesRecord, writeMachinesRecord } from './record.js';

/**
 * Supervises a cluster on lab machines. This process starts the machines, and stops them on request. Without
 * `--detach`, it also stops them when the pipe to its parent closes. Only `launchMachines` runs this script.
 *
 *     main.js --dir LAB --wish JSON [--detach]
 */
async function main(): Promise<void> {
  const {
    dir,
    wish: spec,
    detach,
  } = parseArgs({
    options: { dir: { type: 'string' }, wish: { type: 'string' }, detach: { type: 'boolean' } },
  }).values;
  const stopRequested = waitForShutdownSignal(detach ? 'none' : 'pipe');
  const end = await start(dir as string, JSON.parse(spec as string) as MachineClusterSpec);
  await stopRequested;
  await end();
}

async function start(dir: string, clusterOptions: MachineClusterSpec): Promise<() => Promise<void>> {
  const before = readMachinesRecord(dir);
  const network = planNetwork(dir, before?.prefix);
  const nodes = planCluster({ prefix: network.prefix, shape: clusterOptions.shape });
  const machines = planMachines(nodes, network.prefix, clusterOptions);
  const end = await startMachines({ dir, network, machines, onProgress: (what) => process.stderr.write(`${what}\n`) });
  writeMedicYaml(dir, nodes, network.prefix);
  const self = readProcessStatus(process.pid);
  const keeper = { pid: process.pid, start: self?.start ?? '' };
  const { labId = randomUUID() } = before ?? {};
  writeMachinesRecord(dir, {
    ...clusterOptions,
    kind: 'medic-machines',
    version: 1,
    labId,
    prefix: network.prefix,
    keeper,
  });
  return end;
}

try {
  await main();
  process.exit(0);
} catch (error) {
  const errorText =
    error instanceof MedicError ? `${error.code}  ${error.message}. ${error.next}` : (error as Error).stack;
  process.stderr.write(`${errorText}\n`);
  process.exit(1);
}
