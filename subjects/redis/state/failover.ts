import type { Target } from '../../../src/domain/ids.js';
import type { RedisState, Server } from '../state.js';
import { getLinkDownMs } from './durations.js';
import {
  getAgeMs,
  getLastInfo,
  getLimits,
  isResponding,
  isUnresponsive,
  listPrimaries,
  listSentinelViews,
  listServersInSet,
} from './lookup.js';
import { canElectLeader, describeVotes } from './sentinel-votes.js';

export type FailoverStatus =
  /** The set has a primary. */
  | { readonly kind: 'none' }
  /** An automatic failover is expected and still has time to complete. */
  | { readonly kind: 'awaited'; readonly why: string }
  /** The automatic failover did not complete in time. */
  | { readonly kind: 'overdue'; readonly why: string }
  /** The replica set has no primary and cannot fail over automatically. */
  | { readonly kind: 'by-hand'; readonly why: string };

/** Medic waits for a Sentinel or Redis Cluster failover, because acting meanwhile would interfere with it. */
export function getFailoverStatus(state: RedisState, set: Target): FailoverStatus {
  if (listPrimaries(state, set).length > 0) return { kind: 'none' };
  const servers = listServersInSet(state, set);
  if (servers.length === 1) return { kind: 'by-hand', why: 'the primary has no replica that could take over' };
  const silentMs = getOutageMs(state, servers);
  const [watched] = listSentinelViews(state, set);
  const { failoverMs } = getLimits(state);
  if (watched) {
    const isInProgress = watched.flags.includes('failover_in_progress');
    const dueMs = watched.downAfterMs + (isInProgress ? watched.failoverTimeoutMs : failoverMs);
    const usual = `Sentinel monitors the primary as ${watched.name} and fails over after ${watched.downAfterMs / 1_000} s without a response`;
    const obstacle = findFailoverObstacle(state, set);
    const why = obstacle ? `${usual}, but ${obstacle}` : usual;
    return { kind: silentMs < dueMs ? 'awaited' : 'overdue', why };
  }
  if (state.cluster !== null) {
    const timeoutsMs = servers.map(({ settings }) =>
      Number((settings.known && settings.value['cluster-node-timeout']) || 0),
    );
    const dueMs = Math.max(failoverMs, 2 * Math.max(...timeoutsMs));
    const obstacle = findFailoverObstacle(state, set);
    const why = `Redis Cluster fails over automatically${obstacle ? `, but ${obstacle}` : ''}`;
    return { kind: silentMs < dueMs ? 'awaited' : 'overdue', why };
  }
  return { kind: 'by-hand', why: 'no known Sentinel monitors the primary' };
}

/**
 * Returns how long a replica set has had no primary. If every server responds and is a replica, this is the longest
 * time for which one of their replication links has been down.
 */
function getOutageMs(state: RedisState, servers: readonly Server[]): number {
  const silent = servers.filter(isUnresponsive);
  // Report no outage if a server rejects Medic's commands, because that server may be a working primary.
  if (silent.length === 0 && servers.some(({ info }) => !info.known)) return 0;
  if (silent.length === 0) return Math.max(0, ...servers.map((server) => getLinkDownMs(state, server)));
  const primaries = silent.filter((server) => getLastInfo(server)?.role !== 'replica' && server.upstream === undefined);
  // Measure from the primary that stopped responding most recently. A node that died earlier is unrelated to this
  // outage.
  return Math.min(...(primaries.length > 0 ? primaries : silent).map((server) => getUnresponsiveMs(state, server)));
}

/** Settings that cannot be read are assumed to have their default values. */
export function isPromotable({ settings }: Server): boolean {
  const values = settings.known ? settings.value : {};
  return values['replica-priority'] !== '0' && values['cluster-replica-no-failover'] !== 'yes';
}

function findFailoverObstacle(state: RedisState, set: Target): string | null {
  const replicas = listServersInSet(state, set).filter(isResponding);
  if (replicas.length > 0 && !replicas.some(isPromotable))
    return `every replica has ${state.cluster ? 'cluster-replica-no-failover yes' : 'replica-priority 0'}`;
  const views = listSentinelViews(state, set);
  const [first] = views;
  if (first && !views.some(canElectLeader)) return `only ${describeVotes(first)}`;
  if (first && views.every(({ sentinel }) => sentinel.isTilted)) return 'every Sentinel is in TILT mode';
  const owners = state.cluster?.known ? state.cluster.value.nodes.filter(({ slots }) => slots > 0) : [];
  const voters = owners.filter(({ isFailing }) => !isFailing).length;
  return owners.length > 0 && voters <= owners.length / 2
    ? `only ${voters} of ${owners.length} primaries can vote, which is not a majority`
    : null;
}

const getUnresponsiveMs = (state: RedisState, { reach }: Server): number =>
  reach.known && reach.value.kind === 'silent' ? getAgeMs(state, reach.value.since) : 0;

/**
 * Returns the best replica to promote, out of those that are responding and are neither loading nor syncing. The order
 * of preference is:
 * - Replicas that are not empty.
 * - If failover is automatic, replicas whose settings allow promotion.
 * - The replica with the highest replication offset, which is the most likely to have all of its primary's data.
 */
export function findBestReplica(state: RedisState, set: Target): Server | null {
  const able = listServersInSet(state, set).filter(
    ({ info }) =>
      info.known && info.value.role === 'replica' && !info.value.isLoading && !info.value.primary?.isSyncing,
  );
  const isAutomatic = state.cluster !== null || listSentinelViews(state, set).length > 0;
  const getRank = (server: Server) =>
    (getLastInfo(server)?.keys === 0 ? 0 : 2) + Number(isAutomatic && isPromotable(server));
  const getReplicationOffset = (server: Server) => getLastInfo(server)?.primary?.offset ?? 0;
  return (
    [...able].sort((a, b) => getRank(b) - getRank(a) || getReplicationOffset(b) - getReplicationOffset(a))[0] ?? null
  );
}
