import type { RegionReport } from '../model.js';
import { findRangeHoles } from '../regions.js';
import { getApproximateKeys, getApproximateSize } from '../totals.js';
import type { PdView } from '../view.js';
import { buildRegionInfo, buildRegionListResponse, UNKNOWN_REGION } from './region-info.js';
import { formatStrconvError, json, octetStreamResponse, type PdResponse } from './response.js';

/** Default and maximum values of `limit` (`defaultRegionLimit` and `maxRegionLimit` in PD). */
const DEFAULT_LIMIT = 16;
const MAX_LIMIT = 10_240;

/** Sort keys for `GET /regions/{order}`, which lists the highest first. */
const TOP_REGION_SORT_KEYS: Readonly<Record<string, (report: RegionReport) => number>> = {
  writeflow: ({ writtenBytes }) => writtenBytes,
  readflow: ({ readBytes }) => readBytes,
  size: getApproximateSize,
  keys: getApproximateKeys,
  confver: ({ region }) => region.epoch.confVer,
  version: ({ region }) => region.epoch.version,
};

/** Raw and transactional key ranges of keyspace 0, in TiKV's encoding (`keyspace.MakeRegionBound` in PD). */
const KEYSPACE_0_RANGES = [
  { startKey: '7200000000000000FB', endKey: '7200000100000000FB', limit: 0 },
  { startKey: '7800000000000000FB', endKey: '7800000100000000FB', limit: 0 },
];

/** Handles `GET /regions/writeflow` and the other routes that list the top regions by a statistic. */
export function handleGetTopRegions(
  view: PdView,
  options: { readonly by: string; readonly query: URLSearchParams },
): PdResponse {
  const limit = parseLimit(options.query);
  if (typeof limit === 'string') return json(limit, 400);
  const getSortKey = TOP_REGION_SORT_KEYS[options.by] ?? getApproximateSize;
  return buildRegionListResponse(
    view.regions
      .all()
      .toSorted((a, b) => getSortKey(b) - getSortKey(a))
      .slice(0, limit),
  );
}

/** Handles `GET /region/key/{key}`. The key is raw bytes, escaped in the path. */
export function handleGetRegionByKey(view: PdView, key: string): PdResponse {
  const report = view.regions.findByKey(toHexKey(key));
  return octetStreamResponse(report === undefined ? UNKNOWN_REGION : buildRegionInfo(report));
}

/** Handles `GET /regions/key?key=&end_key=&limit=`. Returns regions in key order, starting at `key`. */
export function handleScanRegions(view: PdView, query: URLSearchParams): PdResponse {
  const limit = parseLimit(query);
  if (typeof limit === 'string') return json(limit, 400);
  const [startKey, endKey] = [toHexKey(query.get('key') ?? ''), toHexKey(query.get('end_key') ?? '')];
  return buildRegionListResponse(view.regions.scan({ startKey, endKey, limit }));
}

/** Handles `GET /regions/keyspace/id/{id}`. The simulator has only keyspace 0. */
export function handleGetKeyspaceRegions(view: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  return buildRegionListResponse(id === '0' ? KEYSPACE_0_RANGES.flatMap((range) => view.regions.scan(range)) : []);
}

/**
 * Handles `GET /regions/sibling/{id}`. Returns the region's left and right neighbours. For the last region, which has
 * no right neighbour, the left neighbour is listed twice. A real PD does this because it reuses one buffer for both
 * neighbours.
 */
export function handleGetRegionSiblings(view: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return json(formatStrconvError('ParseUint', id), 400);
  const all = view.regions.all();
  const here = all.findIndex(({ region }) => region.id === Number(id));
  if (here === -1) return json(`[PD:region:ErrRegionNotFound]region ${id} not found`, 404);
  const left = all[here - 1];
  const before = left === undefined ? UNKNOWN_REGION : buildRegionInfo(left);
  const right = all[here + 1];
  return octetStreamResponse({ count: 2, regions: [before, right === undefined ? before : buildRegionInfo(right)] });
}

/** Handles `GET /regions/range-holes`. Returns the key ranges that no region covers, as key pairs. */
export function handleGetRangeHoles(view: PdView): PdResponse {
  return json(findRangeHoles(view.regions));
}

function parseLimit(query: URLSearchParams): number | string {
  const limitParam = query.get('limit') ?? '';
  if (limitParam === '') return DEFAULT_LIMIT;
  return /^[-+]?\d+$/.test(limitParam)
    ? Math.min(Number(limitParam), MAX_LIMIT)
    : formatStrconvError('Atoi', limitParam);
}

function toHexKey(key: string): string {
  return Buffer.from(key, 'latin1').toString('hex').toUpperCase();
}
