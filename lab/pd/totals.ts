import type { RegionReport } from './model.js';
import type { RegionCache } from './regions.js';

/** Region totals for one store. Sizes are in MiB. */
export interface StoreTotals {
  readonly leaderCount: number;
  readonly leaderSize: number;
  readonly leaderKeys: number;
  readonly regionCount: number;
  readonly regionSize: number;
  readonly regionKeys: number;
  readonly learnerCount: number;
  readonly pendingPeerCount: number;
}

/**
 * Computes a store's totals from the region cache, not from store heartbeats. A store that stops reporting keeps its
 * last known totals.
 */
export function computeStoreTotals(regions: RegionCache, storeId: number): StoreTotals {
  const here = regions.listByStore(storeId);
  const led = here.filter(({ leader }) => leader?.storeId === storeId);
  return {
    leaderCount: led.length,
    leaderSize: sum(led, getApproximateSize),
    leaderKeys: sum(led, getApproximateKeys),
    regionCount: here.length,
    regionSize: sum(here, getApproximateSize),
    regionKeys: sum(here, getApproximateKeys),
    learnerCount: here.filter((report) => getPeerRoleOnStore(report, storeId) === 'Learner').length,
    pendingPeerCount: here.filter(({ pendingPeers }) => pendingPeers.some((peer) => peer.storeId === storeId)).length,
  };
}

export function sum(reports: readonly RegionReport[], getValue: (report: RegionReport) => number): number {
  return reports.reduce((total, report) => total + getValue(report), 0);
}

export const getApproximateSize = ({ approximateSize }: RegionReport): number => approximateSize;
export const getApproximateKeys = ({ approximateKeys }: RegionReport): number => approximateKeys;

function getPeerRoleOnStore({ region }: RegionReport, storeId: number): string | undefined {
  return region.peers.find((peer) => peer.storeId === storeId)?.role;
}
