import type { Target } from '../../src/domain/ids.js';
import type { SubjectNode } from '../../src/subject/members.js';
import { createContainerManager } from '../shared/processes/containers.js';
import {
  buildPlaceholderCommands,
  combineManagers,
  type ProcessCommands,
  type ProcessManager,
} from '../shared/processes/manager.js';
import { createSystemdManager } from '../shared/processes/systemd.js';
import { findNode, getNodeHealth } from './state/nodes.js';
import type { NodeLayout, ServiceLayout, ServiceState } from './state.js';

/**
 * Creates the process manager for these nodes' systemd units and containers. The lists of programs are empty, because
 * Medic does not know which executables a generic service runs.
 */
export function createProcessManager({ nodes }: Pick<ServiceLayout, 'nodes'>): ProcessManager {
  const services = nodes.flatMap(({ service }) => service ?? []);
  const units = services.filter(({ engine }) => !engine);
  const containers = services.filter(({ engine }) => engine);
  return combineManagers([
    createSystemdManager({
      services: () => units,
      getPrograms: () => [],
      logFileOf: () => null,
      detectsFailedStarts: true,
    }),
    createContainerManager({ services: () => containers, programs: [] }),
  ]);
}

/** Returns the shell commands for a node's process, or placeholders if Medic cannot query it. */
export const getProcessCommands = (layout: ServiceLayout, node: Target): ProcessCommands =>
  createProcessManager(layout).commands(node) ?? buildPlaceholderCommands(node);

const getParameters = ({ host, hostname, port, address, service }: NodeLayout): Readonly<Record<string, string>> => ({
  host,
  hostname: hostname.includes(':') ? `[${hostname}]` : hostname,
  ...(address ? { address, port: String(port) } : {}),
  ...(service ? { unit: service.name } : {}),
});

export const listNodes = ({ nodes }: ServiceLayout): readonly SubjectNode[] =>
  nodes.map((node) => ({ name: node.name, role: node.role, parameters: getParameters(node) }));

/**
 * Returns the parameters that a playbook can use for `target`. If the target is the whole service, the parameters
 * describe the first accessible node that is up.
 */
export function getPlaybookParameters(state: ServiceState, target: Target): Readonly<Record<string, string>> {
  const node =
    target === 'cluster'
      ? state.nodes.find((one) => one.hasHostAccess && getNodeHealth(state, one).isUp === 'yes')
      : findNode(state, target);
  return node ? { ...getParameters(node), role: node.role } : {};
}
