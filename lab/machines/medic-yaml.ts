import { join } from 'node:path';
import { stringify } from 'yaml';
import { packageRoot } from '../../src/util/package-root.js';
import { writeFileAtomically } from '../labd/files.js';
import type { NodePlan } from '../labd/topology.js';
import { getSshConfigPath } from './access.js';
import { getClientsUrl, getDeployment } from './cluster.js';

/**
 * Returns the path of the medic.yaml for a lab whose nodes each run on their own machine. The file looks like one that
 * a user would write for real hosts.
 */
export const getMedicYamlPath = (dir: string): string => join(dir, 'medic.yaml');

export function writeMedicYaml(dir: string, nodes: readonly NodePlan[], prefix: string): void {
  const subject = {
    name: 'tikv',
    type: 'tikv',
    environment: 'practice',
    autonomy: 'playbooks',
    policy: join(packageRoot(), 'policies', 'lab.yaml'),
    pd: { endpoints: nodes.flatMap(({ clientUrl }) => clientUrl ?? []) },
    clients: getClientsUrl(prefix),
    sharesMachine: true,
    // Disable the `store-restarts` health check. Lab faults kill the same store repeatedly, so the check would keep
    // failing and the cluster would not return to healthy between faults.
    checks: [{ id: 'store-restarts', enabled: false }],
    hosts: nodes.map((node) => ({
      name: node.name,
      address: node.address.slice(0, node.address.lastIndexOf(':')),
      transport: 'ssh',
      ssh: { config: getSshConfigPath(dir) },
      services: [getDeployment(node).unit],
      sudo: true,
    })),
  };
  writeFileAtomically({
    file: getMedicYamlPath(dir),
    text: stringify({ version: 1, anonymous: { approve: ['reversible'], subjects: ['all'] }, subjects: [subject] }),
    mode: 0o600,
  });
}
