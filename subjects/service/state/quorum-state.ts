import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { createEqualityFact } from '../../../src/policy/approval-facts.js';
import type { Member, QuorumState } from '../../../src/policy/quorum-state.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { getDownFlag } from '../../shared/processes/status.js';
import type { ServiceNode, ServiceState } from '../state.js';
import { buildGroups } from './groups.js';
import { findNode, getNodeHealth } from './nodes.js';
import { describeManager } from './roles.js';
import { explainUnsafeStart } from './unsafe-start.js';

export function buildQuorumState(state: ServiceState): QuorumState {
  const { at, nodes } = state;
  const nodesPerHost = new Map<string, number>();
  for (const { hostname } of nodes) nodesPerHost.set(hostname, (nodesPerHost.get(hostname) ?? 0) + 1);
  const manager = describeManager(state);
  return {
    observedAt: at,
    ...buildGroups(state),
    ...(manager && { manager }),
    members: nodes.map((node) => toMember(state, node, nodesPerHost.get(node.hostname) === 1)),
    minimumSetting: '`minUp` in medic.yaml or the pack (if unset, all nodes but one)',
    gap: null,
  };
}

function toMember(state: ServiceState, node: ServiceNode, isAlone: boolean): Member {
  const { name, host, hostname, address } = node;
  const { isUp, problem } = getNodeHealth(state, node);
  const aliases = [...(address ? [address] : []), ...(isAlone ? [host, hostname] : [])];
  const unsafeStart = explainUnsafeStart(state, name);
  return {
    id: name,
    aka: aliases.filter((alias) => !findNode(state, alias)),
    host,
    alive: isUp,
    impaired: problem,
    ...getDownFlag(node.process),
    ...(unsafeStart !== null && { unsafeStart, mustStayDown: true }),
  };
}

/** Includes the node's process, so that an approval does not apply to a process that was started later. */
export function getIdentityFacts(state: ServiceState, target: Target): readonly ApprovalFact[] {
  const node = findNode(state, target);
  if (!node) return [createEqualityFact('target', target)];
  const { role, address, hostname, process } = node;
  return [
    createEqualityFact('target', `${target} (${role}, ${address ?? hostname})`),
    createEqualityFact('process', process.known ? describeRun(process.value) : 'unknown'),
    ...(process.known ? [createEqualityFact('stopped by request', String(process.value.stoppedByRequest))] : []),
  ];
}

const describeRun = ({ state, startedAt, isIdle }: ProcessStatus): string =>
  isIdle ? 'idle' : `${state}, started ${startedAt}`;
