import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import type { Regions } from '../state.js';

/**
 * Number of regions with a pending peer above which the count is abnormal in a cluster of any size. It is the threshold
 * of PingCAP's alert `PD_pending_peer_region_count`.
 */
export const MANY_REGIONS = 100;
/**
 * In a cluster with fewer than 10,000 regions, this fraction of all regions is used as the threshold instead of
 * `MANY_REGIONS`.
 */
export const MANY_RATIO = 0.01;

/**
 * Checks whether more regions have a pending peer than normal write load explains. In a busy cluster, a few followers are
 * behind at any moment.
 */
export function hasManyPendingPeers({ pendingPeer, total }: Pick<Regions, 'pendingPeer' | 'total'>): boolean {
  return (getValueOrNull(pendingPeer) ?? 0) > Math.min(MANY_REGIONS, MANY_RATIO * (getValueOrNull(total) ?? 0));
}
