import type { Target } from '../../src/domain/ids.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import type { SubjectNode } from '../../src/subject/members.js';
import type { Member } from '../shared/host-diagnostics/traffic.js';
import { createHostManager } from '../shared/processes/host-manager.js';
import type { ProcessManager, Service } from '../shared/processes/manager.js';
import { findNode, getNodeHealth } from './state/nodes.js';
import type { NodeLayout, ServiceLayout, ServiceNode, ServiceState } from './state.js';

export const listUnits = ({ nodes }: Pick<ServiceLayout, 'nodes'>): readonly Service[] =>
  nodes.flatMap(({ service }) => service ?? []);

/** No program is named, because Medic does not know which ones a generic service runs. */
export const createProcessManager = (layout: Pick<ServiceLayout<NodeLayout | ServiceNode>, 'nodes'>): ProcessManager =>
  createHostManager(() => listUnits(layout), [], {
    detectsFailedStarts: true,
    getLastStatus(name) {
      const node = layout.nodes.find((one) => one.name === name);
      return node && 'process' in node ? getValueOrNull(node.process) : null;
    },
  });

/** Each node's port is tested from the hosts of all the others. */
export function listMembers({ nodes }: ServiceLayout): readonly Member[] {
  const peers = nodes.map(({ name }) => name);
  return nodes.map(({ name, host, hostname, hasHostAccess, port = 0, dataDirs }) => ({
    node: name,
    host: hasHostAccess ? host : null,
    address: hostname,
    port,
    otherPorts: [],
    peers,
    dataDirs,
  }));
}

const getParameters = ({ host, hostname, port, address, service }: NodeLayout): Readonly<Record<string, string>> => ({
  host,
  hostname: hostname.includes(':') ? `[${hostname}]` : hostname,
  ...(address ? { address, port: String(port) } : {}),
  ...(service ? { unit: service.name } : {}),
});

export const listNodes = ({ nodes }: ServiceLayout): readonly SubjectNode[] =>
  nodes.map((node) => ({
    name: node.name,
    ...(node.label && { label: node.label }),
    role: node.role,
    parameters: getParameters(node),
  }));

/** If the target is the whole service, the parameters describe an accessible node that is up. */
export function getPlaybookParameters(state: ServiceState, target: Target): Readonly<Record<string, string>> {
  const node = target === 'cluster' ? chooseContactNode(state) : findNode(state, target);
  return node ? { ...getParameters(node), role: node.role } : {};
}

export const canRunCommands = ({ entersPods }: ServiceLayout, node: NodeLayout): boolean =>
  entersPods ?? node.hasHostAccess;

/** Prefers a voting member, because another, such as an etcd learner, may reject requests about the cluster. */
function chooseContactNode(state: ServiceState): NodeLayout | undefined {
  const up = state.nodes.filter((node) => canRunCommands(state, node) && getNodeHealth(state, node).isUp === 'yes');
  const voters = state.replication?.groups?.find(({ minUp }) => minUp === 'majority');
  return up.find(({ role }) => voters?.roles?.includes(role)) ?? up[0];
}
