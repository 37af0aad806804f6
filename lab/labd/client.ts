import { resolve } from 'node:path';
import { createHealthWait, type HealthWait } from './health.js';
import { connectNodes, type LabNodes, requireLab } from './nodes-client.js';
import type { ProcessIdentity } from './process-status.js';
import { buildTopology, type LabShape, type LabTopology, planNodes } from './topology.js';

export { getLabPaths } from './files.js';

/** Client for a TiKV lab. */
export interface Lab extends LabNodes {
  /** True if a service manager restarts nodes that die. */
  readonly restartsNodes: boolean;
  /** Disables automatic restarts for a node, so that only an operator or Medic can start it after it dies. */
  disableRestarts(node: string): Promise<void>;
  /** Root access to the nodes' hosts. Omitted if the nodes have no hosts of their own. */
  readonly hosts?: LabHosts;
  /** Returns the lab's topology. Works even if the lab daemon (labd) is not running. */
  topology(): LabTopology;
  /** Waits until PD reports that the whole cluster is healthy. */
  waitHealthy: HealthWait;
}

/**
 * Root access to the nodes' hosts. A `node` of `null` selects the computer that hosts the lab. Both methods throw
 * `MEDIC_LAB_FAILED` if the host is off.
 */
export interface LabHosts {
  /** Runs a shell script and returns its output. Throws with the last lines of output if it fails. */
  run(node: string | null, script: string): Promise<string>;
  /**
   * Runs a script after a delay, even if the caller exits. Killing the returned process or stopping the lab cancels it.
   */
  runLater(node: string | null, script: string, seconds: number): ProcessIdentity;
}

/**
 * Connects to the lab in a directory. The lab daemon (labd) does not need to be running yet.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if no lab was ever created there.
 */
export function connectLab(folder: string): Lab {
  const dir = resolve(folder);
  const topology = () => readTopology(dir);
  topology();
  return {
    ...connectNodes(dir),
    restartsNodes: false,
    topology,
    waitHealthy: createHealthWait({ topology, expectedRegionCount: () => requireTikvLab(dir).shape.regions }),
    disableRestarts: async () => undefined,
  };
}

const requireTikvLab = (dir: string) => requireLab<LabShape>(dir, 'tikv');

function readTopology(dir: string): LabTopology {
  const { basePort, shape, profile } = requireTikvLab(dir);
  return buildTopology({ dir, profile, nodes: planNodes({ dir, basePort, shape }) });
}
