import type { Target } from '../../../src/domain/ids.js';
import type { Manager } from '../../../src/policy/quorum-state.js';
import type { ServiceLayout, ServiceNode, ServiceState } from '../state.js';

/** The role of a node that has never answered the query for it. */
export const UNKNOWN_ROLE = 'unknown';

/** Lists the discovered roles that only one node may have at a time. */
export const listSingleRoles = ({ replication }: Pick<ServiceLayout, 'replication'>): readonly string[] =>
  replication?.role ? (replication.singleRoles ?? ['primary']) : [];

/** Lists the nodes that are observed in a role now, as opposed to those that last had it. */
export const listHolders = ({ nodes }: ServiceState, role: string): readonly ServiceNode[] =>
  nodes.filter((node) => node.role === role && node.discovered?.hasCurrentRole);

/** Returns the reason that a node may have been replaced in its role, or `null` if it certainly has not. */
export function explainTakeover(state: ServiceState, node: ServiceNode): string | null {
  const { name, role, discovered } = node;
  const contested = listSingleRoles(state).filter((single) => role === single || role === UNKNOWN_ROLE);
  if (contested.length === 0) return null;
  const peers = state.nodes.filter((peer) => peer !== node);
  const holder = peers.find((peer) => contested.includes(peer.role) && peer.discovered?.hasCurrentRole);
  const was =
    role === UNKNOWN_ROLE ? `Medic has never seen the role of ${name}` : `${name} was last seen as the ${role}`;
  if (holder) return `it is unsafe to start or resume ${name}: ${was}, and ${holder.name} is the ${holder.role} now`;
  const unread = peers.find((peer) => !peer.discovered?.hasCurrentRole);
  return unread && !discovered?.hasCurrentRole
    ? `it is not known to be safe to start or resume ${name}: ${was}, and the current role of ${unread.name} cannot be read`
    : null;
}

/** Returns what Medic is waiting for, or `null` if no failover is in progress. */
export const describeFailover = ({ replication, failoverSince }: ServiceState): string | null =>
  failoverSince && replication?.failover
    ? `${replication.failover.manager} may be failing over, and Medic waits for it to finish`
    : null;

/** Names the node that has replaced another in a role that only one may have. */
export function describeSuccessor(state: ServiceState, name: Target): string | null {
  const role = state.nodes.find((node) => node.name === name)?.role ?? UNKNOWN_ROLE;
  const successor = listSingleRoles(state).includes(role) && listHolders(state, role).find((one) => one.name !== name);
  return successor ? `${successor.name} has taken over from ${name} as the ${role}` : null;
}

export function describeManager(state: ServiceState): Manager | undefined {
  if (!state.replication?.failover) return undefined;
  const { manager: name, units = [], commands = [] } = state.replication.failover;
  const leaders = listSingleRoles(state).flatMap((role) => listHolders(state, role).map((node) => node.name));
  return { name, units, commands, leaders, failover: describeFailover(state) };
}
