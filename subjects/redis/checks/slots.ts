import type { Target } from '../../../src/domain/ids.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { broken, buildCheck, type Finding, PASSED, UNKNOWN } from '../../shared/verdicts/check.js';
import { getFailoverStatus } from '../state/failover.js';
import { getAgeMs, getLimits, listPrimaries } from '../state/lookup.js';
import type { ClusterState, RedisState, Server } from '../state.js';

/** Checks slot coverage in a Redis Cluster. Keys in a slot without an owner cannot be read or written. */
export const slotsCoveredCheck: HealthCheck<RedisState> = {
  name: 'slots-covered',
  title: 'every cluster slot has an owner',
  use: 'files',
  optional: true,
  check(state) {
    const { cluster } = state;
    if (cluster === null) return buildCheck('slots-covered', null, PASSED);
    if (!cluster.known) return buildCheck('slots-covered', null, UNKNOWN);
    const owner = findFailedSlotOwner(state, cluster.value);
    return buildCheck('slots-covered', owner ?? 'cluster', checkSlots(state, cluster.value));
  },
};

/** Returns the failed server that owns slots, which becomes the violation's target. */
function findFailedSlotOwner({ servers }: RedisState, { nodes }: ClusterState): Target | null {
  const lost = nodes.find(({ isFailing, slots }) => isFailing && slots > 0);
  return servers.find(({ address }) => address === lost?.address)?.name ?? null;
}

function checkSlots(state: RedisState, cluster: ClusterState): Finding {
  const { uncoveredSlots, isOk } = cluster;
  if (uncoveredSlots === 0 && isOk) return PASSED;
  const lost = state.servers.find(({ name }) => name === findFailedSlotOwner(state, cluster));
  if (lost && (getFailoverStatus(state, lost.set).kind === 'awaited' || wasJustReplaced(state, lost))) return UNKNOWN;
  if (uncoveredSlots > 0) return broken('critical', `${uncoveredSlots} of 16384 slots have no owner`);
  return broken('critical', 'the cluster reports itself as down, although every slot has an owner');
}

/**
 * Checks whether a failed server was only just replaced by a new primary. The other nodes of a cluster learn of the
 * promotion by gossip, so their slot maps lag behind it.
 */
function wasJustReplaced(state: RedisState, { set, reach }: Server): boolean {
  if (!reach.known || reach.value.kind !== 'silent') return false;
  return listPrimaries(state, set).length > 0 && getAgeMs(state, reach.value.since) < getLimits(state).failoverMs;
}
