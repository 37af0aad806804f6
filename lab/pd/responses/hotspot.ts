import type { RegionReport } from '../model.js';
import { sum } from '../totals.js';
import type { PdView } from '../view.js';
import { json, type PdResponse } from './response.js';

/** Response of a real PD when it dereferences a nil cluster. Its HTTP server returns the stack trace of the panic. */
const PANIC: PdResponse = {
  status: 500,
  contentType: 'text/plain; charset=utf-8',
  body:
    'PANIC: runtime error: invalid memory address or nil pointer dereference\n' +
    'github.com/tikv/pd/server/cluster.(*RaftCluster).GetStores(...)\n',
};

interface Flow {
  readonly bytes: number;
  readonly keys: number;
}

/**
 * Handles `GET /hotspot/stores`. Returns bytes and keys per second as reported by region leaders. The stores report no
 * query rates.
 */
export function handleGetHotStores(view: PdView): PdResponse {
  if (!view.isLeader || view.state.bootstrappedAtNs === null) return PANIC;
  const [writes, reads] = [getFlowByStore(view, getWriteFlow), getFlowByStore(view, getReadFlow)];
  const part = (flows: Map<string, Flow>, getValue: (flow: Flow) => number) =>
    Object.fromEntries([...flows].map(([id, flow]) => [id, getValue(flow)]));
  return json({
    'bytes-write-rate': part(writes, ({ bytes }) => bytes),
    'bytes-read-rate': part(reads, ({ bytes }) => bytes),
    'keys-write-rate': part(writes, ({ keys }) => keys),
    'keys-read-rate': part(reads, ({ keys }) => keys),
    'query-write-rate': part(writes, () => 0),
    'query-read-rate': part(reads, () => 0),
  });
}

/**
 * Handles `GET /hotspot/regions/read|write[?store_id=]`. Returns each store's read or write rate. The simulator never
 * reports a region as hot.
 */
export function handleGetHotRegions(
  view: PdView,
  { kind, query }: { readonly kind: 'read' | 'write'; readonly query: URLSearchParams },
): PdResponse {
  const requestedIds = query.getAll('store_id');
  const unknown = requestedIds.find((id) => view.state.stores[Number(id)] === undefined);
  if (unknown !== undefined) return json(`[PD:core:ErrStoreNotFound]store ${unknown} not found`, 500);
  const flows = [...getFlowByStore(view, kind === 'read' ? getReadFlow : getWriteFlow)].filter(
    ([id]) => requestedIds.length === 0 || requestedIds.includes(id),
  );
  const none = { bytes: 0, keys: 0 };
  return json({
    as_peer: Object.fromEntries(flows.map(([id, flow]) => [id, buildStoreLoad(flow)])),
    as_leader: Object.fromEntries(flows.map(([id, flow]) => [id, buildStoreLoad(kind === 'read' ? flow : none)])),
  });
}

/** Handles `GET /hotspot/buckets`. The simulator does not divide regions into buckets (smaller key ranges). */
export function handleGetHotspotBuckets(): PdResponse {
  return json({});
}

function buildStoreLoad({ bytes, keys }: Flow): object {
  return {
    store_bytes: bytes,
    store_keys: keys,
    store_query: 0,
    total_flow_bytes: 0,
    total_flow_keys: 0,
    total_flow_query: 0,
    regions_count: 0,
    statistics: [],
  };
}

function getFlowByStore(view: PdView, getFlow: (view: PdView, storeId: number) => Flow): Map<string, Flow> {
  const living = Object.values(view.state.stores).filter(({ state }) => state !== 'Tombstone');
  return new Map(living.map(({ id }) => [String(id), getFlow(view, id)]));
}

/** Returns a store's write rate. Every replica of a region writes the same data as its leader. */
function getWriteFlow(view: PdView, storeId: number): Flow {
  const here = view.regions.listByStore(storeId);
  return toFlowPerSecond(view, {
    bytes: sum(here, (one) => one.writtenBytes),
    keys: sum(here, (one) => one.writtenKeys),
  });
}

function getReadFlow(view: PdView, storeId: number): Flow {
  const led = view.regions.listByStore(storeId).filter((report: RegionReport) => report.leader?.storeId === storeId);
  return toFlowPerSecond(view, { bytes: sum(led, (one) => one.readBytes), keys: sum(led, (one) => one.readKeys) });
}

function toFlowPerSecond({ times }: PdView, { bytes, keys }: Flow): Flow {
  const seconds = times.regionHeartbeatMs / 1000;
  return { bytes: bytes / seconds, keys: keys / seconds };
}
