import { type Instant, instant } from '../../../src/domain/ids.js';
import { memoize } from '../../../src/domain/memoize.js';
import type { TikvInventory } from '../inventory.js';
import type { PdStore } from '../state.js';
import type { PdStoreEntry } from './pd-schemas.js';

/** Inventory names by store ID. Stores are matched by ID, or by address if the inventory has no ID. */
export type StoreNames = ReadonlyMap<string, string>;

/** An ID can be unknown because a region may still refer to a tombstone store that PD no longer lists. */
export const getStoreName = (names: StoreNames, id: string): string => names.get(id) ?? `store-${id}`;

export function nameStores(entries: readonly PdStoreEntry[], inventory: TikvInventory): StoreNames {
  const byId = new Map<string, string>();
  const byAddress = new Map<string, string>();
  for (const { id, name, address } of inventory.stores) {
    if (id) byId.set(id, name);
    else byAddress.set(address, name);
  }
  return new Map(
    entries.map(({ store: { id, address } }) => [id, byId.get(id) ?? byAddress.get(address) ?? `store-${id}`]),
  );
}

/** Cached, because the same start times and heartbeat times recur from one sample to the next. */
const formatInstant = memoize(instant, 2_000);

export function toPdStore({ store, status }: PdStoreEntry, names: StoreNames): PdStore {
  const { leader_weight: leader, region_weight: region } = status;
  return {
    id: store.id,
    address: store.address,
    ...(store.version ? { version: store.version } : {}),
    ...(store.labels?.length ? { labels: Object.fromEntries(store.labels.map(({ key, value }) => [key, value])) } : {}),
    state: store.state_name,
    lastHeartbeat: parseHeartbeat(status.last_heartbeat_ts),
    startedAt: store.start_timestamp > 0 ? formatInstant(store.start_timestamp * 1_000) : null,
    leaders: status.leader_count,
    regions: status.region_count,
    leaderScore: status.leader_score,
    regionScore: status.region_score,
    ...(leader !== undefined && region !== undefined && { weights: { leader, region } }),
    pendingPeers: status.pending_peer_count,
    slowScore: status.slow_score ? status.slow_score : null,
    networkSlowScores: Object.fromEntries(
      Object.entries(status.network_slow_score).map(([id, score]) => [getStoreName(names, id), score]),
    ),
    available: status.available,
    capacity: status.capacity,
  };
}

/** PD reports the Unix epoch if there was no heartbeat. */
function parseHeartbeat(text: string | undefined): Instant | null {
  const at = text === undefined ? Number.NaN : Date.parse(text);
  return at > 0 ? formatInstant(at) : null;
}
