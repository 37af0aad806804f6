import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { createEqualityFact } from '../../../src/policy/approval-facts.js';
import { getTargetNode } from '../../../src/subject/action.js';
import { getAddressParameters } from '../../../src/subject/address.js';
import type { NodeDescription, SubjectNode } from '../../../src/subject/members.js';
import { describeRunner } from '../../shared/processes/describe-runner.js';
import { buildRedisCall } from '../commands.js';
import type { RedisState, Sentinel, Server } from '../state.js';
import { findServer, findSettingChange, getLastInfo, getProcessStatus } from './lookup.js';

/** A server that is not responding keeps its last known role, or `unknown` if it has never responded. */
export function listRedisNodes({ servers, sentinels, units = [] }: RedisState): readonly SubjectNode[] {
  const toNode = ({ name, address }: Pick<Server, 'name' | 'address'>, role: string): SubjectNode => {
    const unit = units.find(({ node }) => node === name);
    const parameters = { ...getAddressParameters(address), ...(unit && { host: unit.host, unit: unit.name }) };
    return { name, role, parameters };
  };
  return [
    ...servers.map((server) => toNode(server, getLastInfo(server)?.role ?? 'unknown')),
    ...sentinels.map((sentinel) => toNode(sentinel, 'sentinel')),
  ];
}

/** Settings that every failover changes. */
const REPLICATION_TARGET = /^(replicaof|slaveof)$/;

/** Describes the servers and Sentinels that have a known systemd unit or container on a host that Medic can access. */
export function describeRedisNodes({ servers, sentinels, units = [] }: RedisState): readonly NodeDescription[] {
  const describe = (
    { name, address, reach }: Server | Sentinel,
    details: Pick<NodeDescription, 'role' | 'runId' | 'settings'>,
  ): NodeDescription[] => {
    const unit = units.find(({ node }) => node === name);
    const isUp = getValueOrNull(reach)?.kind === 'answers';
    return unit ? [{ name, isUp, addresses: [address], ...describeRunner(unit), ...details }] : [];
  };
  return [
    ...servers.flatMap((server) =>
      describe(server, {
        role: getLastInfo(server)?.role ?? null,
        runId: getLastInfo(server)?.runId,
        settings: { call: buildRedisCall(server.name, 'CONFIG', 'GET', '*'), ignored: REPLICATION_TARGET },
      }),
    ),
    ...sentinels.flatMap((sentinel) => describe(sentinel, { role: 'sentinel' })),
  ];
}

/**
 * Returns the facts about a server that must stay the same for a repair's approval to remain valid, including its role
 * and its process. The process is identified by the status that the host reports, or by the server's run ID if that
 * status is unknown.
 */
export function getIdentityFacts(state: RedisState, target: Target): readonly ApprovalFact[] {
  const name = getTargetNode(target);
  const server = findServer(state, name);
  const info = server && getLastInfo(server);
  const processStatus = getProcessStatus(state, name);
  const change = findSettingChange(state, target);
  const process = processStatus.known
    ? `${processStatus.value.state}, started ${processStatus.value.startedAt}`
    : (info?.runId ?? 'unknown');
  return [
    createEqualityFact('target', `${name} (${info?.role ?? 'no server of data'})`),
    createEqualityFact('process', process),
    ...(processStatus.known
      ? [createEqualityFact('stopped by request', String(processStatus.value.stoppedByRequest))]
      : []),
    ...(change ? [createEqualityFact(change.name, change.now)] : []),
  ];
}
