import type { PlacedRegion, Placement } from '../picture.js';
import type { HeldRegions } from './held-regions.js';
import { isLearner, type PdRegions } from './pd-schemas.js';
import { nameOfStore, type StoreNames } from './pd-stores.js';

/**
 * Builds the region placement using store names. A peer that is joining or leaving under joint consensus counts as a
 * voter.
 */
export function buildPlacement({ list, others }: HeldRegions, names: StoreNames): Placement {
  const regions = list.regions.map((region) => placed(region, names));
  if (!others) return { regions };
  return {
    regions,
    others: others.kind === 'elsewhere' ? { ...others, store: nameOfStore(names, others.store) } : others,
  };
}

function placed(region: PdRegions['regions'][number], names: StoreNames): PlacedRegion {
  const nameOf = ({ store_id }: { store_id: string }) => nameOfStore(names, store_id);
  return {
    id: region.id,
    voters: region.peers.filter((peer) => !isLearner(peer)).map(nameOf),
    learners: region.peers.filter(isLearner).map(nameOf),
    leader: getLeaderName(region.leader?.store_id, names),
    pending: (region.pending_peers ?? []).map(nameOf),
    down: (region.down_peers ?? []).map(({ peer }) => nameOf(peer)),
  };
}

/** PD returns `{}` or store 0 for a leader that has not reported since PD loaded the region. */
function getLeaderName(id: string | undefined, names: StoreNames): string | null {
  return id === undefined || id === '0' ? null : nameOfStore(names, id);
}
