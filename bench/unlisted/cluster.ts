import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type RunningDemo, startMachineDemo } from '../../app/cli/demo-machines.js';
import { adaptTypeForMachines, waitForHealthyBaseline, waitForSnapshots } from '../../app/eval/gates.js';
import type { WorkerSettings } from '../../app/worker/settings.js';
import { getLabType } from '../../chaos/labs.js';
import { createLabHosts } from '../../lab/machines/machine-exec.js';
import { type UnlistedFault, withPrelude } from './faults.js';

export interface ClusterOptions {
  readonly home: string;
  readonly reasoner: WorkerSettings['reasoner'];
  readonly pdServer?: string;
  readonly tikvServer?: string;
}

export const TIKV = getLabType('tikv');
/** Number of nodes with the targeted role (PD or TiKV) in each cluster. Each node gets at most one fault. */
export const NODES = 3;
/** A light load, so that several clusters fit on a small machine. */
const REQUESTS_PER_SECOND = 2;
const HEALTH_WAIT = { withinMs: 180_000, everyMs: 1_500 } as const;

/** Starts a cluster on test hosts (local Linux containers), with a Medic instance that has no earlier tickets. */
export function startCluster(role: UnlistedFault['role'], options: ClusterOptions): Promise<RunningDemo> {
  const shape = { pds: role === 'pd' ? NODES : 1, stores: NODES };
  const lab = { profile: 'real', stores: NODES, shape, requestsPerSecond: REQUESTS_PER_SECOND } as const;
  return startMachineDemo(TIKV, { ...options, ...lab }, () => undefined);
}

export async function waitUntilReady(running: RunningDemo): Promise<void> {
  await waitForHealthyBaseline({ client: running.client, type: adaptTypeForMachines(TIKV), ...HEALTH_WAIT });
  await waitForSnapshots(TIKV, running);
}

/** Stops the cluster. Kills the stores first, because a graceful shutdown waits 20 s for leaders to move. */
export async function stopCluster(running: RunningDemo): Promise<void> {
  const stopStore = async (index: number) =>
    (await openHost(running, `tikv-${index}`)).run('systemctl stop --no-block $UNIT; crash');
  await Promise.allSettled(Array.from({ length: NODES }, (_, index) => stopStore(index)));
  await running.stop();
  // Delete the machines' files. Each has its own copy of the binaries, so a few clusters would fill a small disk.
  rmSync(join(running.labDir, 'machines'), { recursive: true, force: true });
}

/** Returns functions that run a fault's scripts as root on a node's host. */
export async function openHost({ labDir }: RunningDemo, node: string) {
  const hosts = createLabHosts(labDir);
  const [address = ''] = /10\.213\.\d+\.\d+/.exec(await hosts.run(node, 'ip -4 -o address')) ?? [];
  const run = (script: string) => hosts.run(node, withPrelude(script, node, address));
  const test = async (script: string) =>
    (await run(`if (\n${script}\n) >/dev/null; then echo yes; fi`)).trim() === 'yes';
  return { run, test };
}
