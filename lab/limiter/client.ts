import { resolve } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { connectNodes, type LabNodes, requireLab } from '../labd/nodes-client.js';
import { createLimiterHealthWait, type LimiterHealthWait } from './health.js';
import type { LimiterShape } from './kind.js';
import { type LimiterNode, type LimiterRole, planLimiter } from './topology.js';

/** Client for a rate limiter lab. */
export interface LimiterLab extends LabNodes<LimiterRole> {
  /** Returns the lab's topology. Works even if the lab daemon (labd) is not running. */
  topology(): LimiterTopology;
  waitHealthy: LimiterHealthWait;
}

export interface LimiterTopology {
  readonly nodes: readonly LimiterNode[];
  readonly profile: ProfileName;
  /** Name of the single host that runs all nodes. */
  readonly host: 'lab';
}

/**
 * Connects to the lab (test environment) in a directory. The lab's daemon does not need to be running yet.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if no rate limiter lab was ever created there.
 */
export function connectLimiter(folder: string): LimiterLab {
  const dir = resolve(folder);
  const topology = (): LimiterTopology => {
    const { basePort, profile } = requireLab<LimiterShape>(dir, 'rate-limiter');
    return { nodes: planLimiter({ dir, basePort }), profile, host: 'lab' };
  };
  topology();
  return { ...connectNodes<LimiterRole>(dir), topology, waitHealthy: createLimiterHealthWait(() => topology().nodes) };
}
