import type { Target } from '../../../src/domain/ids.js';
import { gap, isUnavailable, type Reading, type Verdict } from '../../../src/domain/monitor/reading.js';
import { getCheckOutcomes } from '../../../src/subject/check-outcome.js';
import { CRASH_LOOP_RESTARTS } from '../../shared/processes/condition.js';
import { describeProcessStatus, type ProcessStatus } from '../../shared/processes/status.js';
import type { NodeLayout, ServiceLayout, ServiceNode, ServiceState } from '../state.js';

/** Callers look up every node in turn, and a service in pods can have thousands. */
const positions = new WeakMap<readonly NodeLayout[], ReadonlyMap<Target, number>>();

export function findNode<Node extends NodeLayout>({ nodes }: ServiceLayout<Node>, name: Target): Node | undefined {
  const index = positions.get(nodes) ?? new Map(nodes.map((node, at) => [node.name, at]));
  positions.set(nodes, index);
  return nodes[index.get(name) ?? -1];
}

export const getProcessStatus = (state: ServiceState, name: Target): Reading<ProcessStatus> =>
  findNode(state, name)?.process ??
  gap(`${name} is not a node of ${state.name}`, { at: state.at, source: 'medic.yaml' });

/** Checks whether the service manager keeps restarting a node. Such a node can look healthy in any one sample. */
export const isRestarting = ({ recentRestarts }: ServiceNode): boolean => recentRestarts >= CRASH_LOOP_RESTARTS;

export const describeRestarts = ({ name, label = name, recentRestarts }: ServiceNode): string =>
  `${label} was restarted ${recentRestarts} times in quick succession`;

export const describeProcessProblem = ({ name, label = name, process }: ServiceNode): string | null =>
  process.known && process.value.state !== 'running' ? `${label} ${describeProcessStatus(process.value)}` : null;

export const describePortProblem = ({ name, label = name, address, connection }: ServiceNode): string | null =>
  connection.known && connection.value.kind !== 'open'
    ? `${label} is not accepting connections on ${address} (${connection.value.reason})`
    : null;

export const describeOutage = (node: ServiceNode): string | null =>
  describeProcessProblem(node) ?? (isRestarting(node) ? describeRestarts(node) : describePortProblem(node));

export interface NodeHealth {
  readonly isUp: Verdict;
  readonly problem: string | null;
}

/** A node is up if its process, port and critical checks are healthy. Unconfigured sources are ignored. */
export function getNodeHealth(state: ServiceState, node: ServiceNode): NodeHealth {
  const critical = getCheckOutcomes(state, node.name).filter(({ severity }) => severity === 'critical');
  const failing = critical.find(({ verdict }) => verdict === 'failing');
  const problem =
    describeOutage(node) ?? (failing ? `${node.label ?? node.name} fails the critical check ${failing.id}` : null);
  if (problem !== null) return { isUp: 'no', problem };
  const sources = [node.process, node.connection].filter((reading) => !isUnavailable(reading));
  const isCertain =
    sources.length > 0 && sources.every(({ known }) => known) && critical.every(({ verdict }) => verdict === 'passing');
  return { isUp: isCertain && listUnknownFacts(state, node).length === 0 ? 'yes' : 'unknown', problem: null };
}

/** Lists the settings whose expression has no value on a node. The node then does not count as up. */
export const listUnknownFacts = ({ replication = {} }: ServiceState, { role, discovered }: ServiceNode): string[] => [
  ...(replication.role && !discovered?.hasCurrentRole ? ['role'] : []),
  ...(replication.lag && typeof discovered?.isBehind !== 'boolean' ? ['lag'] : []),
  ...(replication.groups ?? []).flatMap(({ roles, where }, index) =>
    where && roles?.includes(role) !== false && typeof discovered?.inGroups[index] !== 'boolean'
      ? `groups[${index}].where`
      : [],
  ),
];
