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
  // A peer missing from PD's list may have been removed, or may be too new for PD to know. It was removed only if PD's
  // list is newer than version `since`, which included the peer. The peer's own `conf_ver` cannot be used here, because
  // it is 0 until the peer has its data.
  const isNewer = Number(known.region_epoch?.conf_ver ?? 0) > since;
  return isNewer && !known.peers.some(({ id }) => Number(id) === peerId);
}
