import type { Peer, RegionReport } from '../model.js';
import { getMaxReplicas, getMergeLimits } from '../settings.js';
import type { PdState } from '../state.js';
import { getApproximateKeys, getApproximateSize } from '../totals.js';
import type { PdView } from '../view.js';
import { buildRegionListResponse } from './region-info.js';
import { formatStrconvError, json, type PdResponse } from './response.js';

/** Maximum size in MiB of a region that counts as empty (`EmptyRegionApproximateSize` in PD). */
export const EMPTY_REGION_MIB = 1;
/** Thresholds at which a region should have been split (`region-max-size` and `region-max-keys` in TiKV). */
const OVERSIZED_MIB = 144;
const OVERSIZED_KEYS = 1_440_000;

/** The classes of regions that `GET /regions/check/{class}` can list. */
export type CheckClass =
  | 'miss-peer'
  | 'extra-peer'
  | 'down-peer'
  | 'pending-peer'
  | 'offline-peer'
  | 'learner-peer'
  | 'empty-region'
  | 'oversized-region'
  | 'undersized-region';

type RegionPredicate = (report: RegionReport, state: PdState) => boolean;

/**
 * Maps each class of `GET /regions/check/{class}` to a function that checks whether a region is in that class. A
 * region's lists of down and pending peers come from its leader's last heartbeat, and do not change until the next
 * heartbeat.
 */
export const CHECK_CLASS_PREDICATES: Readonly<Record<CheckClass, RegionPredicate>> = {
  'miss-peer': ({ region }, state) => region.peers.length < getMaxReplicas(state),
  'extra-peer': ({ region }, state) => region.peers.length > getMaxReplicas(state),
  'down-peer': ({ downPeers }) => downPeers.length > 0,
  'pending-peer': ({ pendingPeers }) => pendingPeers.length > 0,
  'offline-peer': ({ region }, state) => region.peers.some((peer) => isOnOfflineStore(peer, state)),
  'learner-peer': ({ region }) => region.peers.some(({ role }) => role === 'Learner'),
  'empty-region': (report) => getApproximateSize(report) <= EMPTY_REGION_MIB,
  'oversized-region': (report) =>
    getApproximateSize(report) >= OVERSIZED_MIB || getApproximateKeys(report) >= OVERSIZED_KEYS,
  'undersized-region': (report, state) => {
    const { mib, keys } = getMergeLimits(state);
    return getApproximateSize(report) <= mib && getApproximateKeys(report) <= keys;
  },
};

const HISTOGRAMS = {
  size: { of: getApproximateSize, leastBound: 1 },
  keys: { of: getApproximateKeys, leastBound: 1_000 },
} as const;

/** `GET /regions/check/{class}` */
export function handleGetRegionCheck(view: PdView, name: CheckClass): PdResponse {
  return buildRegionListResponse(
    view.regions.all().filter((report) => CHECK_CLASS_PREDICATES[name](report, view.state)),
  );
}

/**
 * Handles `GET /regions/check/hist-size` and `hist-keys`. The `bound` query parameter sets the width of the histogram
 * buckets.
 */
export function handleGetRegionHistogram(
  view: PdView,
  options: { readonly of: keyof typeof HISTOGRAMS; readonly query: URLSearchParams },
): PdResponse {
  const { of, leastBound } = HISTOGRAMS[options.of];
  const boundParam = options.query.get('bound') ?? '';
  if (boundParam !== '' && !/^[-+]?\d+$/.test(boundParam)) return json(formatStrconvError('Atoi', boundParam), 400);
  const bound = Math.max(leastBound, Number(boundParam));
  const counts = new Map<number, number>();
  for (const report of view.regions.all()) {
    const bucket = Math.floor(of(report) / bound);
    counts.set(bucket, (counts.get(bucket) ?? 0) + 1);
  }
  const buckets = [...counts].sort(([a], [b]) => a - b);
  return json(buckets.map(([bucket, count]) => ({ start: bucket * bound, end: (bucket + 1) * bound - 1, count })));
}

function isOnOfflineStore({ storeId }: Peer, { stores }: PdState): boolean {
  return stores[storeId]?.state === 'Offline';
}
