import { instant } from '../../../src/domain/ids.js';
import {
  gap,
  getValueOrNull,
  known,
  mapReading,
  type Reading,
  unavailableGap,
} from '../../../src/domain/monitor/reading.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { Regions } from '../state.js';
import { createCachedQuery } from './cached-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { countSchema, type PdStores } from './pd-schemas.js';
import { countUnhealthyRegions, type UnhealthyRegionCounts } from './region-counts.js';

export interface RegionTotalsOptions {
  readonly reader: PdReader;
  /** Cache lifetime of the total region count. */
  readonly everyMs: number;
  readonly endpointNames: readonly string[];
}

/** The PD leader's metrics are half a megabyte and grow with the number of stores. */
const METRICS_INTERVAL_MS = 60_000;
/** Up to this many regions, PD's region lists are small enough to fetch. */
const SMALL_CLUSTER_REGIONS = 1_000;

export const isSmallCluster = (total?: Reading<number>): boolean =>
  total?.known === true && total.value <= SMALL_CLUSTER_REGIONS;

export interface RegionTotalsQuery {
  readonly leader: string | null;
  /** Called after the region count is known, so that the stores' leader counts are not older than it. */
  readonly fetchStores: () => Promise<Reading<PdStores>>;
}

/**
 * Counts regions in a cluster of any size without listing them. The total comes from PD's region count. The number of
 * regions with a leader is the sum of the stores' leader counts. The counts of unhealthy peers come from the PD
 * leader's metrics.
 */
export function createRegionTotals({ reader, everyMs, endpointNames }: RegionTotalsOptions) {
  const { clock } = reader;
  const isComplete = (reading: Reading<{ count: number }>) => reading.known;
  const countAll = createCachedQuery({ everyMs, clock, isComplete }, (signal) =>
    readPd(reader, '/regions/count', countSchema, signal),
  );
  const fetchLeaderMetrics = createLeaderMetrics(reader, endpointNames);
  let last: Pick<Regions, 'total' | 'withLeader'> | null = null;
  let amiss: { readonly at: number; readonly peers: UnhealthyRegionCounts } | null = null;

  async function amissNow(tier: ObservationTier, leader: string | null, total: Reading<number>, signal?: AbortSignal) {
    const at = clock();
    if (tier === 'vitals' && amiss && at - amiss.at < METRICS_INTERVAL_MS) return amiss.peers;
    const metrics = await fetchLeaderMetrics(leader, signal);
    const isListed = !metrics.known && isSmallCluster(total);
    amiss = { at, peers: isListed ? await countUnhealthyRegions(reader, signal) : toUnhealthyRegionCounts(metrics) };
    return amiss.peers;
  }

  return async (tier: ObservationTier, { leader, fetchStores }: RegionTotalsQuery, signal?: AbortSignal) => {
    const total = mapReading(await countAll(tier, signal), ({ count }) => count);
    const [listed, peers] = await Promise.all([fetchStores(), amissNow(tier, leader, total, signal)]);
    if (last?.total.observedAt !== total.observedAt || !last.withLeader.known)
      last = { total, withLeader: mapReading(listed, countLeaders) };
    return {
      stores: listed,
      regions: { ...last, ...peers, ...(peers.downOn ? {} : attributeToDisconnectedStores(listed)) },
    };
  };
}

/** PD's metrics count pending and down peers, but do not say which stores they are on. */
function attributeToDisconnectedStores(listed: Reading<PdStores>): Pick<Regions, 'pendingOn' | 'downOn'> {
  const silent = (getValueOrNull(listed)?.stores ?? []).filter(
    ({ store, status }) => ['Disconnected', 'Down', 'Offline'].includes(store.state_name) && status.region_count > 0,
  );
  if (silent.length === 0) return {};
  const on = mapReading(listed, () =>
    Object.fromEntries(silent.map(({ store, status }) => [store.id, status.region_count])),
  );
  return { pendingOn: on, downOn: on };
}

const countLeaders = ({ stores }: PdStores): number => stores.reduce((sum, { status }) => sum + status.leader_count, 0);

/** Region counts by kind of problem, such as `miss-peer` or `pending-peer`. */
type RegionCountsByProblem = ReadonlyMap<string, number>;

/** Learners are subtracted from the pending count, because a new peer is pending until it has its snapshot. */
function toUnhealthyRegionCounts(regionCounts: Reading<RegionCountsByProblem>): UnhealthyRegionCounts {
  const count = (kind: string) => mapReading(regionCounts, (counts) => counts.get(kind) ?? 0);
  return {
    pendingPeer: mapReading(regionCounts, (counts) =>
      Math.max(0, (counts.get('pending-peer') ?? 0) - (counts.get('learner-peer') ?? 0)),
    ),
    downPeer: count('down-peer'),
    missingPeer: count('miss-peer'),
  };
}

const MAX_ATTEMPTS = 3;
/** Status codes that a proxy returns when it does not expose `/metrics`. */
const BLOCKED_STATUS_CODES = [401, 403, 404];

/** Each member serves its own metrics, and only the leader's include the region counts. */
function createLeaderMetrics({ pd, clock }: PdReader, endpoints: readonly string[]) {
  let reportedBy: string | null = null;
  return async (leader: string | null, signal?: AbortSignal): Promise<Reading<RegionCountsByProblem>> => {
    const order = [...new Set([reportedBy, leader, ...endpoints].filter((node) => node !== null))];
    let refusals = 0;
    for (const node of order.slice(0, MAX_ATTEMPTS)) {
      const outcome = await pd.requestMember(node, { method: 'GET', path: '/metrics', signal });
      const counts = outcome.kind === 'answered' && outcome.status === 200 ? parseRegionCounts(outcome.body) : null;
      if (outcome.kind === 'answered' && BLOCKED_STATUS_CODES.includes(outcome.status)) refusals += 1;
      if (counts === null) continue;
      reportedBy = node;
      return known(counts, { at: instant(clock()), source: `${node} GET /metrics` });
    }
    const build = reportedBy === null && refusals > 0 ? unavailableGap : gap;
    return build("the PD leader's metrics cannot be read", { at: instant(clock()), source: 'pd GET /metrics' });
  };
}

/** Returns `null` for a follower, which has the same region metrics, all at 0, but no store metrics. */
function parseRegionCounts(text: string): RegionCountsByProblem | null {
  if (!text.includes('\npd_cluster_status{')) return null;
  const lines = text.matchAll(/^pd_regions_status\{[^}]*type="([a-z-]+)-region-count"[^}]*\} (\S+)/gm);
  const counts = new Map([...lines].map(([, kind = '', count]) => [kind, Number(count)]));
  return counts.size === 0 ? null : counts;
}
