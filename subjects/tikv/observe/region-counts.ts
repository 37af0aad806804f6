import { mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { PeersByStore, Regions } from '../state.js';
import { type PdReader, readPd } from './pd-readings.js';
import { countSchema, isLearner, type PdPeer, regionStatsSchema, unhealthyPeersSchema } from './pd-schemas.js';

/** Counts the regions of a lab, which has few of them. */
export async function countRegions(reader: PdReader, signal?: AbortSignal): Promise<Regions> {
  const [stats, amiss] = await Promise.all([
    readPd(reader, '/stats/region', regionStatsSchema, signal),
    countUnhealthyRegions(reader, signal),
  ]);
  return {
    total: mapReading(stats, ({ count }) => count),
    withLeader: mapReading(stats, ({ store_leader_count }) =>
      Object.values(store_leader_count ?? {}).reduce((a, b) => a + b, 0),
    ),
    ...amiss,
  };
}

export type UnhealthyRegionCounts = Omit<Regions, 'total' | 'withLeader'>;

/** Use this only with few regions, because `/regions/check` returns every matching region in full. */
export async function countUnhealthyRegions(reader: PdReader, signal?: AbortSignal): Promise<UnhealthyRegionCounts> {
  const [pending, down, missing] = await Promise.all([
    readPd(reader, '/regions/check/pending-peer', unhealthyPeersSchema, signal),
    readPd(reader, '/regions/check/down-peer', unhealthyPeersSchema, signal),
    readPd(reader, '/regions/check/miss-peer', countSchema, signal),
  ]);
  // Ignore pending learners (non-voting replicas). A new learner is pending until it receives its snapshot, which is
  // normal when replicas move.
  const lagging = mapReading(pending, ({ regions }) =>
    regions.map(({ pending_peers }) => (pending_peers ?? []).filter((peer) => !isLearner(peer))),
  );
  const silent = mapReading(down, ({ regions }) =>
    regions.map(({ down_peers }) => (down_peers ?? []).map(({ peer }) => peer)),
  );
  return {
    pendingPeer: mapReading(lagging, countAffectedRegions),
    downPeer: mapReading(silent, countAffectedRegions),
    missingPeer: mapReading(missing, ({ count }) => count),
    pendingOn: countPeersByStore(lagging),
    downOn: countPeersByStore(silent),
  };
}

/** Unhealthy peers, grouped by region. */
type UnhealthyPeers = readonly (readonly PdPeer[])[];

const countAffectedRegions = (regions: UnhealthyPeers): number => regions.filter((peers) => peers.length > 0).length;

const countPeersByStore = (regions: Reading<UnhealthyPeers>): Reading<PeersByStore> =>
  mapReading(regions, (amiss) => {
    const counts: Record<string, number> = {};
    for (const { store_id } of amiss.flat()) counts[store_id] = (counts[store_id] ?? 0) + 1;
    return counts;
  });
