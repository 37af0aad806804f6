import { formatGoBytes, formatGoDuration, formatGoTime } from '../go-format.js';
import type { NodeState, StoreMeta, StoreState, StoreStats } from '../model.js';
import { computeRegionScore } from '../region-score.js';
import { getHeartbeatTimeouts } from '../settings.js';
import { DEFAULT_WEIGHT } from '../state.js';
import { getStoreStateName } from '../stores.js';
import { computeStoreTotals } from '../totals.js';
import type { PdView } from '../view.js';
import { formatStrconvError, inputError, json, type PdResponse } from './response.js';

const STATES: readonly StoreState[] = ['Up', 'Offline', 'Tombstone'];
const NODE_STATES: readonly NodeState[] = ['Preparing', 'Serving', 'Removing', 'Removed'];
const NANOS_PER_SECOND = 1_000_000_000n;
/** Minimum store weight used when computing scores (`minWeight` in PD). */
const MIN_WEIGHT = 1e-6;

const NO_STATS: StoreStats = {
  capacity: 0,
  available: 0,
  usedSize: 0,
  sendingSnapCount: 0,
  receivingSnapCount: 0,
  slowScore: 0,
  networkSlowScores: {},
  isBusy: false,
  isStopping: false,
};

/** Handles `GET /stores[?state=0&state=1]`. States are given by number, and the default is Up and Offline. */
export function handleGetStores(view: PdView, query: URLSearchParams): PdResponse {
  const requestedStates = query.getAll('state');
  const wrong = requestedStates.find((state) => !/^[-+]?\d+$/.test(state));
  if (wrong !== undefined) return json(formatStrconvError('Atoi', wrong), 500);
  const states =
    requestedStates.length === 0 ? ['Up', 'Offline'] : requestedStates.map((state) => STATES[Number(state)]);
  return buildStoreListResponse(view, ({ state }) => states.includes(state));
}

/** Builds a list of the matching stores with their status. */
export function buildStoreListResponse(view: PdView, matches: (store: StoreMeta) => boolean): PdResponse {
  const found = Object.values(view.state.stores).filter(matches);
  return json({ count: found.length, stores: found.map((store) => buildStoreInfo(view, store)) });
}

/** `GET /store/{id}` */
export function handleGetStore(view: PdView, id: string): PdResponse {
  if (!/^\d+$/.test(id)) return inputError(formatStrconvError('ParseUint', id));
  const found = view.state.stores[Number(id)];
  if (found === undefined) return storeNotFound(id, 404);
  return json(buildStoreInfo(view, found));
}

/** Builds PD's error for an unknown store. Most write endpoints use status 500. */
export function storeNotFound(id: string | number, status: 404 | 500): PdResponse {
  return json(`[PD:core:ErrStoreNotFound]store ${id} not found`, status);
}

function buildStoreInfo(view: PdView, store: StoreMeta): object {
  return { store: buildStoreMeta(view, store), status: buildStoreStatus(view, store) };
}

function buildStoreMeta(view: PdView, store: StoreMeta): object {
  const lastHeartbeatNs = view.heartbeats.lastHeartbeatNs(store);
  return withoutZeros(
    {
      id: store.id,
      address: store.address,
      state: STATES.indexOf(store.state),
      labels: store.labels,
      version: store.version,
      peer_address: store.peerAddress,
      status_address: store.statusAddress,
      git_hash: store.gitHash,
      start_timestamp: store.startTimestamp,
      deploy_path: store.deployPath,
      last_heartbeat: lastHeartbeatNs,
      physically_destroyed: store.physicallyDestroyed,
      node_state: NODE_STATES.indexOf(store.nodeState),
      state_name: getStoreStateName(store, getHeartbeatTimeouts(view), view.nowNs - lastHeartbeatNs),
    },
    { always: ['id', 'state_name'] },
  );
}

function buildStoreStatus(view: PdView, store: StoreMeta): object {
  const stats = view.heartbeats.stats(store.id) ?? NO_STATS;
  const totals = computeStoreTotals(view.regions, store.id);
  const weight = view.state.weights[store.id] ?? DEFAULT_WEIGHT;
  const lastHeartbeatNs = view.heartbeats.lastHeartbeatNs(store);
  const startNs = BigInt(store.startTimestamp) * NANOS_PER_SECOND;
  return {
    capacity: formatGoBytes(stats.capacity),
    available: formatGoBytes(stats.available),
    used_size: formatGoBytes(stats.usedSize),
    leader_count: totals.leaderCount,
    leader_weight: weight.leader,
    leader_score: applyWeight(totals.leaderCount, weight.leader),
    leader_size: totals.leaderSize,
    region_count: totals.regionCount,
    region_weight: weight.region,
    region_score: applyWeight(computeRegionScore({ ...stats, regionSize: totals.regionSize }), weight.region),
    region_size: totals.regionSize,
    ...withoutZeros({
      learner_count: totals.learnerCount,
      slow_score: stats.slowScore,
      network_slow_score: stats.networkSlowScores,
      pending_peer_count: totals.pendingPeerCount,
      sending_snap_count: stats.sendingSnapCount,
      receiving_snap_count: stats.receivingSnapCount,
      is_busy: stats.isBusy,
    }),
    start_ts: formatGoTime(startNs),
    last_heartbeat_ts: formatGoTime(lastHeartbeatNs),
    ...(lastHeartbeatNs > startNs ? { uptime: formatGoDuration(lastHeartbeatNs - startNs) } : {}),
  };
}

/** Divides a score by its weight. PD treats a weight of 0 as one millionth, which drains the store. */
function applyWeight(score: number, weight: number): number {
  return score / Math.max(weight, MIN_WEIGHT);
}

/** Drops zero-valued fields like Go's `omitempty`, so `state` is absent for an Up store. */
function withoutZeros(fields: object, { always = [] as string[] } = {}): object {
  const isZero = (value: unknown) => !value || (typeof value === 'object' && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(fields).filter(([key, value]) => always.includes(key) || !isZero(value)));
}
