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
  // Compare PD's `conf_ver` with `since`, which is the `conf_ver` of a configuration that included the peer. The peer's
  // own epoch is unsuitable, because it is unset until the peer receives its data. If it were used, a new peer that PD
  // does not list yet would wrongly appear to have been removed.
  const isNewer = Number(known.region_epoch?.conf_ver ?? 0) > since;
  return isNewer && !known.peers.some(({ id }) => Number(id) === peerId);
}
