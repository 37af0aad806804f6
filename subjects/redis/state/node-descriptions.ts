import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { describeRunner } from '../../shared/processes/describe-runner.js';
import { buildRedisCall } from '../commands.js';
import type { RedisState, Sentinel, Server } from '../state.js';
import { getLastInfo } from './lookup.js';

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
