import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { StoreMeta, StoreStats } from './model.js';

/** A store's state as shown by PD's API. Offline and Tombstone do not indicate whether the store is alive. */
export type StateName = 'Up' | 'Disconnected' | 'Down' | 'Offline' | 'Tombstone';

/** The heartbeat timeouts that determine a store's state name. */
export type HeartbeatTimeouts = Pick<ClusterTimes, 'disconnectedMs' | 'storeDownMs'>;

/**
 * Minimum number of heartbeat intervals between writes of a store's last heartbeat to disk. A real PD writes it every 5
 * minutes, which is 30 intervals of 10 s.
 */
const HEARTBEATS_PER_SAVE = 30;

interface HeartbeatRecord {
  readonly lastHeartbeatNs: bigint;
  readonly stats: StoreStats;
}

/** Derives a store's state name from the age of its last heartbeat (PD: `StoreInfo.IsDisconnected`, `DownTime`). */
export function getStoreStateName(store: StoreMeta, silence: HeartbeatTimeouts, silentNs: bigint): StateName {
  if (store.state !== 'Up') return store.state;
  if (silentNs > toNanos(silence.storeDownMs)) return 'Down';
  return silentNs > toNanos(silence.disconnectedMs) ? 'Disconnected' : 'Up';
}

/**
 * The store heartbeats received by one PD leader. A new leader starts with none and falls back to each store's
 * persisted heartbeat time.
 */
export class StoreHeartbeats {
  readonly #heard = new Map<number, HeartbeatRecord>();
  readonly #savedNs = new Map<number, bigint>();

  record(storeId: number, stats: StoreStats, atNs: bigint): void {
    this.#heard.set(storeId, { stats, lastHeartbeatNs: atNs });
  }

  /** Returns the store's statistics, or `undefined` until its first heartbeat to this leader. */
  stats(storeId: number): StoreStats | undefined {
    return this.#heard.get(storeId)?.stats;
  }

  lastHeartbeatNs(store: StoreMeta): bigint {
    return this.#heard.get(store.id)?.lastHeartbeatNs ?? BigInt(store.lastHeartbeatNs);
  }

  /**
   * Checks whether it is time to write the store's last heartbeat to disk, and if so records the time of this write.
   * Always returns true for the store's first heartbeat to a new PD leader.
   */
  claimSaveIfDue(storeId: number, atNs: bigint, storeHeartbeatMs: number): boolean {
    const saved = this.#savedNs.get(storeId);
    if (saved !== undefined && atNs - saved < toNanos(HEARTBEATS_PER_SAVE * storeHeartbeatMs)) return false;
    this.#savedNs.set(storeId, atNs);
    return true;
  }

  /** Clears all heartbeats, since a newly elected leader knows only what is on disk. */
  clear(): void {
    this.#heard.clear();
    this.#savedNs.clear();
  }
}

function toNanos(ms: number): bigint {
  return BigInt(ms) * 1_000_000n;
}
