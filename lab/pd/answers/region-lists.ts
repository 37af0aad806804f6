import type { RegionReport } from '../model.js';
import { holesIn } from '../regions.js';
import { keysOf, sizeOf } from '../totals.js';
import type { PdView } from '../view.js';
import { type Answer, json, octets, parseErrorText } from './answer.js';
import { regionInfo, regionList, UNKNOWN_REGION } from './region-info.js';

/** Default and maximum values of `limit` (`defaultRegionLimit` and `maxRegionLimit` in PD). */
const DEFAULT_LIMIT = 16;
const MOST = 10_240;

/** Sort keys for `GET /regions/{order}`, which lists the highest first. */
const ORDERS: Readonly<Record<string, (report: RegionReport) => number>> = {
  writeflow: ({ writtenBytes }) => writtenBytes,
  readflow: ({ readBytes }) => readBytes,
  size: sizeOf,
  keys: keysOf,
  confver: ({ region }) => region.epoch.confVer,
  version: ({ region }) => region.epoch.version,
};

/** Raw and transactional key ranges of keyspace 0, in TiKV's encoding (`keyspace.MakeRegionBound` in PD). */
const KEYSPACE_0 = [
  { startKey: '7200000000000000FB', endKey: '7200000100000000FB', limit: 0 },
  { startKey: '7800000000000000FB', endKey: '7800000100000000FB', limit: 0 },
];

/** `GET /regions/writeflow` and the other top lists. */
export function topRegions(view: PdView, ask: { readonly by: string; readonly query: URLSearchParams }): Answer {
  const limit = limitOf(ask.query);
  if (typeof limit === 'string') return json(limit, 400);
  const of = ORDERS[ask.by] ?? sizeOf;
  return regionList(
    view.regions
      .all()
      .toSorted((a, b) => of(b) - of(a))
      .slice(0, limit),
  );
}

/** Handles `GET /region/key/{key}`. The key is raw bytes, escaped in the path. */
export function regionAtKey(view: PdView, key: string): Answer {
  const report = view.regions.at(hexOf(key));
  return octets(report === undefined ? UNKNOWN_REGION : regionInfo(report));
}

/** Handles `GET /regions/key?key=&end_key=&limit=`. Returns regions in key order, starting at `key`. */
export function regionsFromKey(view: PdView, query: URLSearchParams): Answer {
  const limit = limitOf(query);
  if (typeof limit === 'string') return json(limit, 400);
  const [startKey, endKey] = [hexOf(query.get('key') ?? ''), hexOf(query.get('end_key') ?? '')];
  return regionList(view.regions.scan({ startKey, endKey, limit }));
}

/** Handles `GET /regions/keyspace/id/{id}`. The simulator has only keyspace 0. */
export function keyspaceRegions(view: PdView, id: string): Answer {
  if (!/^\d+$/.test(id)) return json(parseErrorText('ParseUint', id), 400);
  return regionList(id === '0' ? KEYSPACE_0.flatMap((range) => view.regions.scan(range)) : []);
}

/**
 * Handles `GET /regions/sibling/{id}`. Returns both neighbours. PD reuses one buffer for them, so the last region,
 * which has no right neighbour, lists its left neighbour twice.
 */
export function siblings(view: PdView, id: string): Answer {
  if (!/^\d+$/.test(id)) return json(parseErrorText('ParseUint', id), 400);
  const all = view.regions.all();
  const here = all.findIndex(({ region }) => region.id === Number(id));
  if (here === -1) return json(`[PD:region:ErrRegionNotFound]region ${id} not found`, 404);
  const left = all[here - 1];
  const before = left === undefined ? UNKNOWN_REGION : regionInfo(left);
  const right = all[here + 1];
  return octets({ count: 2, regions: [before, right === undefined ? before : regionInfo(right)] });
}

/** Handles `GET /regions/range-holes`. Returns the key ranges that no region covers, as key pairs. */
export function rangeHoles(view: PdView): Answer {
  return json(holesIn(view.regions));
}

function limitOf(query: URLSearchParams): number | string {
  const asked = query.get('limit') ?? '';
  if (asked === '') return DEFAULT_LIMIT;
  return /^[-+]?\d+$/.test(asked) ? Math.min(Number(asked), MOST) : parseErrorText('Atoi', asked);
}

function hexOf(key: string): string {
  return Buffer.from(key, 'latin1').toString('hex').toUpperCase();
}
