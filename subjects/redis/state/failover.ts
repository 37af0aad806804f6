import type { Target } from '../../../src/domain/ids.js';
import type { RedisState, Server } from '../state.js';
import { getAgeMs, getLastInfo, getLimits, listPrimaries, listSentinelViews, listServersInSet } from './lookup.js';

/** The failover status of a replica set. */
export type FailoverStatus =
  /** The set has a primary. */
  | { readonly kind: 'none' }
  /** An automatic failover is expected and still has time to complete. */
  | { readonly kind: 'awaited'; readonly why: string }
  /** The automatic failover did not complete in time. */
  | { readonly kind: 'overdue'; readonly why: string }
  /** There is no automatic failover for this set. */
  | { readonly kind: 'by-hand'; readonly why: string };

/**
 * Returns a set's failover status. Medic waits for a Sentinel or Redis Cluster failover, because acting in the meantime
 * would interfere with it.
 */
export function getFailoverStatus(state: RedisState, set: Target): FailoverStatus {
  if (listPrimaries(state, set).length > 0) return { kind: 'none' };
  const servers = listServersInSet(state, set);
  if (servers.length === 1) return { kind: 'by-hand', why: 'the primary has no replica that could take over' };
  const silentMs = Math.max(0, ...servers.map((server) => getUnresponsiveMs(state, server)));
  const [watched] = listSentinelViews(state, set);
  const { failoverMs } = getLimits(state);
  if (watched) {
    const isInProgress = watched.flags.includes('failover_in_progress');
    const dueMs = watched.downAfterMs + (isInProgress ? watched.failoverTimeoutMs : failoverMs);
    const why = `Sentinel monitors the primary as ${watched.name} and fails over after ${watched.downAfterMs / 1_000} s without a response`;
    return { kind: silentMs < dueMs ? 'awaited' : 'overdue', why };
  }
  if (state.cluster !== null)
    return { kind: silentMs < failoverMs ? 'awaited' : 'overdue', why: 'Redis Cluster fails over automatically' };
  return { kind: 'by-hand', why: 'no known Sentinel monitors the primary' };
}

const getUnresponsiveMs = (state: RedisState, { reach }: Server): number =>
  reach.known && reach.value.kind === 'silent' ? getAgeMs(state, reach.value.since) : 0;

/**
 * Returns the usable replica with the highest replication offset, which is the most likely to have all of its primary's
 * data.
 */
export function findBestReplica(state: RedisState, set: Target): Server | null {
  const able = listServersInSet(state, set).filter(
    ({ info }) =>
      info.known && info.value.role === 'replica' && !info.value.isLoading && !info.value.primary?.isSyncing,
  );
  const getReplicationOffset = (server: Server) => getLastInfo(server)?.primary?.offset ?? 0;
  return [...able].sort((a, b) => getReplicationOffset(b) - getReplicationOffset(a))[0] ?? null;
}
