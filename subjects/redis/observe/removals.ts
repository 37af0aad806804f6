import type { NodeObservation } from './node.js';

/** A node is considered decommissioned once it has been unresponsive for this long and no node reports it. */
export const FORGOTTEN_AFTER_MS = 24 * 3_600_000;

/**
 * Creates a function that returns the addresses of the nodes that were removed on purpose. A node that no other node
 * reports counts as removed in three cases:
 * - The Sentinels or cluster nodes that listed it no longer do, as after `SENTINEL RESET` or `CLUSTER FORGET`.
 * - It was detached from its replica set, as by `REPLICAOF NO ONE`, and then stopped without having taken writes.
 * - It has been unresponsive for a day.
 *
 * @param given - Addresses from medic.yaml, which are never removed.
 */
export function createRemovalTracker(given: readonly string[], clock: () => number) {
  /** For each address, the Sentinels or cluster nodes that most recently had it in their member lists. */
  const listers = new Map<string, readonly string[]>();
  /**
   * For each server that left its replica set (as with `REPLICAOF NO ONE`), its replication offset when Medic first
   * noticed. If the offset is unchanged later, the server has taken no writes since.
   */
  const detached = new Map<string, number | undefined>();

  function isRemoved(
    { address, kind, reach, cluster, before }: NodeObservation,
    listing: ReadonlySet<string>,
  ): boolean {
    const isUnlisted =
      listers.get(address)?.some((lister) => listing.has(lister)) ?? (kind === 'sentinel' && listing.size > 0);
    // In a Redis Cluster, a node that still responds counts as removed once the other nodes stop listing it. This does
    // not apply to Sentinel, which omits live nodes from its lists for a few seconds after `SENTINEL RESET`.
    if (reach.kind !== 'silent') return isUnlisted && cluster !== null;
    const isRetired = detached.has(address) && detached.get(address) === before?.counts.streamBytes;
    return isUnlisted || isRetired || clock() - Date.parse(reach.since) >= FORGOTTEN_AFTER_MS;
  }

  return (observations: readonly NodeObservation[]): readonly string[] => {
    const { named, listed } = indexReports(observations);
    const listing = new Set(observations.filter(hasMemberList).map(({ address }) => address));
    const unnamed = observations.filter(({ address }) => !named.has(address) && !given.includes(address));
    for (const [address, from] of listed) listers.set(address, from);
    for (const node of observations) {
      if (!node.info.known) continue;
      if (!unnamed.includes(node) || !isDetached(node, observations)) detached.delete(node.address);
      else if (!detached.has(node.address)) detached.set(node.address, node.info.value.counts.streamBytes);
    }
    const removed = unnamed.filter((node) => isRemoved(node, listing)).map(({ address }) => address);
    for (const address of removed) {
      listers.delete(address);
      detached.delete(address);
    }
    return removed;
  };
}

/**
 * Indexes what nodes report about each other. `named` has every address that another node reports. `listed` maps an
 * address to the Sentinels or cluster nodes whose member lists contain it.
 */
function indexReports(observations: readonly NodeObservation[]) {
  const named = new Set<string>();
  const listed = new Map<string, string[]>();
  for (const { address: from, names } of observations)
    for (const { address, isListed } of names) {
      if (address === from) continue;
      named.add(address);
      if (!isListed) continue;
      const others = listed.get(address) ?? [];
      others.push(from);
      listed.set(address, others);
    }
  return { named, listed };
}

/**
 * Checks whether a node reported a complete list of members. The list is incomplete if the node is a cluster node that
 * was reset, because it then lists only itself. It is also incomplete if an entry has no address, which happens when a
 * member comes back with a new ID.
 */
function hasMemberList({ watched, cluster, clusterView }: NodeObservation): boolean {
  if (cluster?.known && cluster.value.nodes.some(({ address }) => address.endsWith(':0'))) return false;
  return (watched.known && watched.value.length > 0) || (clusterView?.knownNodes ?? 0) > 1;
}

const isPrimary = ({ info }: NodeObservation): boolean => info.known && info.value.role === 'primary';

/** A server counts as detached if it is a primary and shares a replication ID with another primary. */
const isDetached = (node: NodeObservation, observations: readonly NodeObservation[]): boolean =>
  isPrimary(node) &&
  observations.some(
    (other) =>
      other.runId !== node.runId && isPrimary(other) && other.streams.some((stream) => node.streams.includes(stream)),
  );
