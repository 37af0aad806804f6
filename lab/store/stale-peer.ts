import type { PdLink } from './pd-link.js';
import type { RegionPeer } from './region-peer.js';

/**
 * Asks PD whether a leaderless peer has been removed. A peer usually misses its own removal because its store was down
 * while the region changed.
 *
 * @returns `true` if PD has a newer configuration of the region without this peer. `false` otherwise, including if PD
 *   is unreachable or does not know the region.
 */
export async function isPeerRemoved(region: RegionPeer, link: Pick<PdLink, 'call'>): Promise<boolean> {
  const { regionId, peerId, since } = region;
  const reply = await link.call('GetRegionByID', { region_id: regionId }).catch(() => null);
  const known = reply?.region ?? null;
  if (known === null) return false;
  // PD's peer list proves a removal only if it is newer than a list that included the peer. `since` is the version
  // (`conf_ver`) of such a list. Do not use the peer's own `conf_ver`, which is unset until the peer has its data: a
  // new peer that PD does not list yet would then appear to have been removed.
  const isNewer = Number(known.region_epoch?.conf_ver ?? 0) > since;
  return isNewer && !known.peers.some(({ id }) => Number(id) === peerId);
}
