import type { StoreStatsMessage } from './pd-messages.js';

export interface StoreStatsSources {
  readonly storeId: number;
  readonly startedAt: Date;
  readonly regionCount: number;
  readonly sendingSnapshots: number;
  readonly receivingSnapshots: number;
  readonly usedBytes: number;
  /** Fraction of the store's data volume that is free. Omitted if the volume is shared. */
  readonly freeShare?: number;
  readonly isBusy: boolean;
  readonly isStopping: boolean;
  readonly slowScore: number;
  readonly networkSlowScores: Record<string, number>;
  readonly intervalMs: number;
  readonly now: Date;
}

/**
 * Disk capacity that a store reports, like TiKV's `raftstore.capacity`. It must be well above 50 GiB, because PD treats
 * any store with less than 50 GiB free as nearly full and moves regions off it.
 */
export const CAPACITY_BYTES = 100 * 1024 ** 3;

/**
 * Returns the free space that a store reports, which is its capacity minus `usedBytes`. If the store has a dedicated
 * volume, the capacity is first multiplied by the fraction of that volume that is free.
 */
export function getAvailableBytes(usedBytes: number, freeShare = 1): number {
  return Math.max(0, Math.floor(freeShare * CAPACITY_BYTES) - usedBytes);
}

/** Builds the body of a store heartbeat. Traffic rates stay at 0, because no lab scheduler uses them. */
export function buildStoreStats(from: StoreStatsSources): StoreStatsMessage {
  const nowSeconds = toEpochSeconds(from.now);
  return {
    store_id: from.storeId,
    capacity: CAPACITY_BYTES,
    available: getAvailableBytes(from.usedBytes, from.freeShare),
    used_size: from.usedBytes,
    region_count: from.regionCount,
    sending_snap_count: from.sendingSnapshots,
    receiving_snap_count: from.receivingSnapshots,
    start_time: toEpochSeconds(from.startedAt),
    is_busy: from.isBusy,
    is_stopping: from.isStopping,
    interval: { start_timestamp: nowSeconds - Math.floor(from.intervalMs / 1000), end_timestamp: nowSeconds },
    slow_score: from.slowScore,
    network_slow_scores: from.networkSlowScores,
  };
}

function toEpochSeconds(date: Date): number {
  return Math.floor(date.getTime() / 1000);
}
