import type { HostSettings } from '../../src/host/settings.js';
import { formatAddress } from '../../src/subject/address.js';
import { buildService } from '../shared/processes/build-service.js';
import type { NodeSettings, ServiceSettings } from './settings.js';
import { getMajority } from './state/groups.js';
import { UNKNOWN_ROLE } from './state/roles.js';
import type { NodeLayout, Replication, ServiceLayout } from './state.js';

/** Applies the service-wide defaults. A node that sets its own `unit` or `container` inherits neither. */
export function listNodeSettings(settings: ServiceSettings): readonly NodeSettings[] {
  const { hosts, unit, container, port, logFiles, configFiles, dataDirs } = settings;
  const nodes: readonly NodeSettings[] = settings.nodes ?? hosts.map(({ name }) => ({ name, host: name }));
  return nodes.map((node) => ({
    port,
    logFiles,
    configFiles,
    dataDirs,
    ...((node.unit ?? node.container)
      ? {}
      : { unit, container: hosts.find(({ name }) => name === node.host)?.container ?? container }),
    ...node,
  }));
}

export function buildLayout(settings: ServiceSettings): ServiceLayout {
  const nodes = listNodeSettings(settings).flatMap((node) => {
    const host = settings.hosts.find(({ name }) => name === node.host);
    return host ? [buildNodeLayout({ ...node, role: node.role ?? getDefaultRole(settings) }, host, settings.name)] : [];
  });
  return { ...buildRules(settings, nodes.length), nodes };
}

export const getDefaultRole = ({ role }: ServiceSettings): string => (role ? UNKNOWN_ROLE : 'node');

/** Builds the part of a layout that does not depend on where the nodes run. */
export function buildRules(settings: ServiceSettings, nodeCount: number): Omit<ServiceLayout, 'nodes'> {
  const { name, minUp = Math.max(0, nodeCount - 1), unsafeStart, operations } = settings;
  const replication = getReplication(settings);
  return {
    name,
    minUp: minUp === 'majority' ? getMajority(nodeCount) : minUp,
    ...(unsafeStart && { unsafeStart }),
    ...(settings.kubernetes && settings.exec !== false && { entersPods: true }),
    ...(operations && { operations }),
    ...(replication && { replication }),
  };
}

export function getReplication(settings: ServiceSettings): Replication | undefined {
  const { role, singleRoles, members, lag, groups, failover, minUp } = settings;
  if (!(role ?? members ?? lag ?? groups ?? failover)) return undefined;
  return { role, singleRoles, members, lag, groups, failover, ...(minUp === 'majority' && { needsMajority: true }) };
}

function buildNodeLayout(
  node: NodeSettings & { readonly role: string },
  host: HostSettings,
  service: string,
): NodeLayout {
  const { name, role, port, logFiles = [], configFiles = [], dataDirs = [] } = node;
  const processName = node.unit ?? node.container;
  const hasHostAccess = host.transport !== 'none';
  const isNamedAsMachine = name === host.name && name !== service && !host.container;
  return {
    name,
    ...(isNamedAsMachine && { label: `${service} on ${name}` }),
    role,
    host: host.name,
    hostname: host.address,
    hasHostAccess,
    ...(port === undefined ? {} : { port, address: formatAddress({ host: host.address, port: String(port) }) }),
    ...(hasHostAccess && processName ? { service: buildService(host, { node: name, name: processName }) } : {}),
    logFiles,
    configFiles,
    dataDirs,
    ...(node.dataDirs?.length === 0 && { hasNoData: true }),
  };
}
