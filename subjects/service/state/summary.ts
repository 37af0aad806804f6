import { isUnavailable } from '../../../src/domain/monitor/reading.js';
import type { MissingSource } from '../../../src/subject/sources.js';
import { groupBy } from '../../../src/util/group-by.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { listIfMissingOnNodes } from '../../shared/verdicts/missing-sources.js';
import type { ServiceNode, ServiceState } from '../state.js';
import { buildGroups, listUnlistedMembers } from './groups.js';
import { describeOutage, findNode, getNodeHealth, listUnknownFacts, type NodeHealth } from './nodes.js';
import { describeFailover } from './roles.js';

const MAX_NODE_LINES = 8;
const ORDER = ['no', 'unknown', 'yes'] as const;

/** Summarises the service in a headline and one line for each node. Nodes that are not up come first. */
export function summarizeServiceState(state: ServiceState): readonly string[] {
  const nodes = state.nodes.map((node) => ({ node, health: getNodeHealth(state, node) }));
  const [down = [], unknown = [], up = []] = ORDER.map((verdict) =>
    nodes.filter(({ health }) => health.isUp === verdict),
  );
  const [unlisted, failover] = [listUnlistedMembers(state), describeFailover(state)];
  const omitted = nodes.length - MAX_NODE_LINES;
  // A node that runs and accepts connections may be serving clients, whatever check it fails.
  const failing = down.filter(({ node }) => describeOutage(node) === null && isReachable(node)).length;
  const failingText = failing > 0 ? ` (${failing} failing a critical check)` : '';
  return [
    `${up.length + failing} of ${nodes.length} nodes up${failingText}${unknown.length > 0 ? `, ${unknown.length} unknown` : ''}, ${describeRequired(state)}`,
    ...[...down, ...unknown, ...up].slice(0, MAX_NODE_LINES).map(({ node, health }) => describeNode(node, health)),
    ...(omitted > 0 ? [`${omitted} more nodes are not shown`] : []),
    ...(unlisted.length > 0
      ? [`members that medic.yaml does not list: ${unlisted.slice(0, MAX_NODE_LINES).join(', ')}`]
      : []),
    ...(failover ? [failover] : []),
  ];
}

/** Members that are not nodes raise a majority. */
function describeRequired(state: ServiceState): string {
  const [group] = buildGroups(state)
    .groups.filter(({ voters }) => voters.some((voter) => !findNode(state, voter)))
    .sort((a, b) => b.need - a.need);
  return group && group.need >= state.minUp
    ? `${group.need} of ${group.voters.length} members required`
    : `${state.minUp} required`;
}

const isReachable = ({ process, connection }: ServiceNode): boolean => process.known || connection.known;

function describeNode(
  { name, label = name, role, port, process, connection, discovered }: ServiceNode,
  { problem }: NodeHealth,
): string {
  const processText = process.known
    ? describeProcessStatus(process.value)
    : `process status ${isUnavailable(process) ? 'not checked' : `unknown (${process.reason})`}`;
  const portText = connection.known
    ? [`port ${port} ${connection.value.kind === 'open' ? 'open' : 'not reachable'}`]
    : [];
  const problemText = problem === null || problem === `${label} ${processText}` ? '' : `; ${problem}`;
  const lagText = discovered?.isBehind ? ['too far behind to count'] : [];
  return `${label} (${role}): ${[processText, ...portText, ...lagText].join(', ')}${problemText}`;
}

/** Empty if Medic has access to no host at all, because `listMissingSources` reports that case. */
export const listMissingServiceSources = ({ nodes }: ServiceState): readonly MissingSource[] =>
  nodes.some(({ hasHostAccess }) => hasHostAccess)
    ? listIfMissingOnNodes('the process status', nodes, ({ process }) => process)
    : [];

export function listMissingFacts(state: ServiceState): readonly MissingSource[] {
  const running = state.nodes.filter((node) => describeOutage(node) === null);
  const gaps = running.flatMap((node) => listUnknownFacts(state, node).map((fact) => ({ fact, node: node.name })));
  return [...groupBy(gaps, ({ fact }) => fact)].map(([fact, all]) => ({
    name: `\`${fact}\` on ${all.length > MAX_NODE_LINES ? `${all.length} nodes` : all.map(({ node }) => node).join(', ')}`,
    reason: 'the expression has no usable value; `medic check values` shows what its sources return',
    unavailable: true,
  }));
}
