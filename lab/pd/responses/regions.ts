import { computeStoreTotals, getApproximateKeys, getApproximateSize, sum } from '../totals.js';
import type { PdView } from '../view.js';
import { EMPTY_REGION_MIB } from './region-checks.js';
import { buildRegionInfo, buildRegionListResponse, UNKNOWN_REGION } from './region-info.js';
import { formatStrconvError, json, octetStreamResponse, type PdResponse } from './response.js';

/** Handles `GET /regions`. Returns all regions and ignores `limit`. */
export function handleGetRegions(view: PdView): PdResponse {
  return buildRegionListResponse(view.regions.all());
}

/** `GET /regions/count` */
export function handleGetRegionCount(view: PdView): PdResponse {
  return json({ count: view.regions.size, regions: null });
}

/** Handles `GET /region/id/{id}`. An unknown ID returns a region with ID 0 rather than an error. */
export function handleGetRegion(view: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const report = view.regions.get(Number(id));
  return octetStreamResponse(report === undefined ? UNKNOWN_REGION : buildRegionInfo(report));
}

/** Handles `GET /regions/store/{id}`. Returns an empty list for an unknown store. */
export function handleGetStoreRegions(view: PdView, id: string, query: URLSearchParams): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const here = view.regions.listByStore(Number(id));
  const leadersOnly = query.get('type') === 'leader';
  return buildRegionListResponse(leadersOnly ? here.filter(({ leader }) => leader?.storeId === Number(id)) : here);
}

/**
 * Handles `GET /stats/region[?count]`. With `count`, only the region count is filled in. Stores with a zero count are
 * omitted.
 */
export function handleGetRegionStats(view: PdView, query: URLSearchParams): PdResponse {
  const all = view.regions.all();
  if (query.has('count')) return json(buildRegionStats({ count: all.length }));
  const ids = Object.keys(view.state.stores);
  const perStore = (field: keyof ReturnType<typeof computeStoreTotals>, present: 'leaderCount' | 'regionCount') =>
    Object.fromEntries(
      ids.flatMap((id) => {
        const totals = computeStoreTotals(view.regions, Number(id));
        return totals[present] === 0 ? [] : [[id, totals[field]]];
      }),
    );
  return json(
    buildRegionStats({
      count: all.length,
      empty_count: all.filter((report) => getApproximateSize(report) <= EMPTY_REGION_MIB).length,
      storage_size: sum(all, getApproximateSize),
      storage_keys: sum(all, getApproximateKeys),
      store_leader_count: perStore('leaderCount', 'leaderCount'),
      store_peer_count: perStore('regionCount', 'regionCount'),
      store_leader_size: perStore('leaderSize', 'leaderCount'),
      store_leader_keys: perStore('leaderKeys', 'leaderCount'),
      store_peer_size: perStore('regionSize', 'regionCount'),
      store_peer_keys: perStore('regionKeys', 'regionCount'),
    }),
  );
}

function buildRegionStats(known: Readonly<Record<string, unknown>>): object {
  const unknown = {
    count: 0,
    empty_count: 0,
    storage_size: 0,
    user_storage_size: 0,
    storage_keys: 0,
    store_leader_count: null,
    store_peer_count: null,
    store_leader_size: null,
    store_leader_keys: null,
    store_peer_size: null,
    store_peer_keys: null,
  };
  return { ...unknown, ...known };
}
