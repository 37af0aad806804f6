import type { PlacedRegion, Placement } from '../state.js';
import { isLearner, type PdRegions } from './pd-schemas.js';
import { getStoreName, type StoreNames } from './pd-stores.js';
import type { RegionListing } from './region-listing.js';

/**
 * Builds the record of which stores hold each region's replicas, with stores identified by name. A replica that is
 * joining or leaving during a Raft membership change (joint consensus) counts as a voter.
 */
export function buildPlacement({ list, others }: RegionListing, names: StoreNames): Placement {
  const regions = list.regions.map((region) => toPlacedRegion(region, names));
  if (!others) return { regions };
  return {
    regions,
    others: others.kind === 'elsewhere' ? { ...others, store: getStoreName(names, others.store) } : others,
  };
}

function toPlacedRegion(region: PdRegions['regions'][number], names: StoreNames): PlacedRegion {
  const getPeerStoreName = ({ store_id }: { store_id: string }) => getStoreName(names, store_id);
  return {
    id: region.id,
    voters: region.peers.filter((peer) => !isLearner(peer)).map(getPeerStoreName),
    learners: region.peers.filter(isLearner).map(getPeerStoreName),
    leader: getLeaderName(region.leader?.store_id, names),
    pending: (region.pending_peers ?? []).map(getPeerStoreName),
    down: (region.down_peers ?? []).map(({ peer }) => getPeerStoreName(peer)),
  };
}

/**
 * Returns the name of the store that leads a region, or `null` if it is unknown. PD returns `{}` or store 0 for a
 * leader that has not reported since PD loaded the region.
 */
function getLeaderName(id: string | undefined, names: StoreNames): string | null {
  return id === undefined || id === '0' ? null : getStoreName(names, id);
}
