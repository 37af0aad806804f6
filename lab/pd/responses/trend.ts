import { formatGoDuration, formatGoTime } from '../go-format.js';
import type { StoreMeta } from '../model.js';
import { getHeartbeatTimeouts } from '../settings.js';
import { getStoreStateName } from '../stores.js';
import { computeStoreTotals } from '../totals.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/** Go's zero time in Unix seconds, used when no start time is requested. */
const GO_ZERO_TIME = -62_135_596_800;

/** Handles `GET /trend`. Lists the stores with their sizes in bytes. The scheduling history is always empty. */
export function handleGetTrend(view: PdView): PdResponse {
  const living = Object.values(view.state.stores).filter(({ state }) => state !== 'Tombstone');
  return json({
    stores: living.map((store) => buildStoreTrend(view, store)),
    history: { start: GO_ZERO_TIME, end: Number(view.nowNs / 1_000_000_000n), entries: [] },
  });
}

function buildStoreTrend(view: PdView, store: StoreMeta): object {
  const stats = view.heartbeats.stats(store.id);
  const totals = computeStoreTotals(view.regions, store.id);
  const lastHeartbeatNs = view.heartbeats.lastHeartbeatNs(store);
  const startNs = BigInt(store.startTimestamp) * 1_000_000_000n;
  return {
    id: store.id,
    address: store.address,
    state_name: getStoreStateName(store, getHeartbeatTimeouts(view), view.nowNs - lastHeartbeatNs),
    capacity: stats?.capacity ?? 0,
    available: stats?.available ?? 0,
    region_count: totals.regionCount,
    leader_count: totals.leaderCount,
    start_ts: formatGoTime(startNs),
    last_heartbeat_ts: formatGoTime(lastHeartbeatNs),
    ...(lastHeartbeatNs > startNs ? { uptime: formatGoDuration(lastHeartbeatNs - startNs) } : {}),
    hot_write_flow: 0,
    hot_write_region_flows: null,
    hot_read_flow: 0,
    hot_read_region_flows: null,
  };
}
