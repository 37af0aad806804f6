import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Symptom } from '../../../src/subject/failure-mode.js';
import { locateMember, type Member } from '../../shared/host-diagnostics/traffic.js';
import { findUnit, type HostView } from '../../shared/host-diagnostics/view.js';
import { getFailoverStatus } from '../state/failover.js';
import { findNode, findServer, isUnresponsive } from '../state/lookup.js';
import type { RedisState, Sentinel, Server } from '../state.js';
import { NODES } from './processes.js';

export const HOST_VIEW: HostView<RedisState> = {
  ...NODES,
  network: {
    explains: ['replication-broken', 'node-unreachable'],
    lookalikes: ['replica-cut-off', 'sync-stuck', 'cut-off', 'primary-lost'],
  },
  disk: { explains: ['cannot-save', 'writes-refused'], lookalikes: ['disk-refuses'] },
};

/** Suspects the network of a silent node, unless a failover is due: that restores writes whatever the cause is. */
export const suspectNetwork: Symptom<RedisState>['leadsTo'] = ({ state, target }) => {
  const [node, server] = [findNode(state, target), findServer(state, target)];
  const awaitsFailover = server && ['awaited', 'overdue'].includes(getFailoverStatus(state, server.set).kind);
  return node && isUnresponsive(node) && !awaitsFailover ? [{ symptom: 'node-unreachable', target }] : [];
};

/** A replica needs a connection to its upstream server, and a Sentinel to the servers that it monitors. */
export function listMembers(state: RedisState): readonly Member[] {
  const locate = ({ name, address }: Server | Sentinel) => locateMember(name, findUnit(state, name)?.host, address);
  return [
    ...state.servers.map((server) => {
      const dir = getValueOrNull(server.settings)?.dir;
      return { ...locate(server), peers: server.upstream ? [server.upstream] : [], dataDirs: dir ? [dir] : [] };
    }),
    ...state.sentinels.map((sentinel) => {
      const sets = getValueOrNull(sentinel.watched)?.map(({ set }) => set) ?? [];
      return { ...locate(sentinel), peers: state.servers.flatMap(({ name, set }) => (sets.includes(set) ? name : [])) };
    }),
  ];
}
