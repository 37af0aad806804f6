import type { NodeState, RegionReport, StoreMeta, StoreStats, StoreWeight } from '../model.js';
import { computeRegionScore } from '../region-score.js';
import { findEnabledEntry } from '../scheduler-entries.js';
import type { SettingValue } from '../setting-value.js';
import { getHeartbeatTimeouts, getSectionSettings, getTtlSetting } from '../settings.js';
import { DEFAULT_WEIGHT } from '../state.js';
import { computeStoreTotals, type StoreTotals, sum } from '../totals.js';
import type { PdView } from '../view.js';

/** The cluster state that scheduling reads. */
export type SchedulingInput = Pick<PdView, 'nowNs' | 'times' | 'state' | 'heartbeats' | 'regions' | 'pauses'>;

/** The state of a store during one scheduling round. */
export interface StoreSnapshot {
  readonly id: number;
  readonly meta: StoreMeta;
  /** Liveness based only on the age of the last heartbeat, even for an Offline store. */
  readonly hearing: 'heard' | 'disconnected' | 'down';
  /** Statistics from the store's last heartbeat, or `null` until its first heartbeat to this PD leader. */
  readonly stats: StoreStats | null;
  readonly totals: StoreTotals;
  /** Total size of the store's regions in MiB. See {@link getRegionSizeMib}. */
  readonly sizeMib: number;
  readonly weight: StoreWeight;
  /** True if leaders are being evicted from the store, either manually or by PD itself. */
  readonly refusesLeaders: boolean;
}

type Settings = Readonly<Record<string, SettingValue>>;

const GIB = 2 ** 30;
/**
 * A store with fewer regions than this never counts as low on space while it has more than `MIN_FREE_BYTES` free (PD:
 * `initialMinSpace`).
 */
const SMALL_STORE_REGION_COUNT = 100;
const MIN_FREE_BYTES = 8 * GIB;
/** Minimum store weight. PD treats a weight of 0 as one millionth. */
const MIN_WEIGHT = 1e-6;

/** A view of the cluster for one scheduling round. Values are computed lazily and then cached. */
export class ClusterSnapshot {
  readonly scene: SchedulingInput;
  readonly #stores = new Map<number, StoreSnapshot>();
  #schedule: Settings | null = null;
  #replication: Settings | null = null;

  constructor(scene: SchedulingInput) {
    this.scene = scene;
  }

  get schedule(): Settings {
    this.#schedule ??= getSectionSettings(this.scene, 'schedule');
    return this.#schedule;
  }

  get replication(): Settings {
    this.#replication ??= getSectionSettings(this.scene, 'replication');
    return this.#replication;
  }

  /** All stores that are not Tombstone, sorted by ID. */
  get stores(): readonly StoreSnapshot[] {
    const metas = Object.values(this.scene.state.stores).filter(({ state }) => state !== 'Tombstone');
    return metas.map(({ id }) => this.store(id)).filter((store) => store !== undefined);
  }

  store(id: number): StoreSnapshot | undefined {
    const meta = this.scene.state.stores[id];
    if (meta === undefined) return undefined;
    const known = this.#stores.get(id) ?? this.#look(meta);
    this.#stores.set(id, known);
    return known;
  }

  get reports(): readonly RegionReport[] {
    return this.scene.regions.all();
  }

  /** Returns a numeric setting from the `schedule` section. A temporary (TTL) value takes precedence. */
  getNumericSetting(name: string): number {
    return Number(getTtlSetting(this.scene, `schedule.${name}`) ?? this.schedule[name]);
  }

  isEnabled(name: string): boolean {
    return String(getTtlSetting(this.scene, `schedule.${name}`) ?? this.schedule[name]) === 'true';
  }

  /** Average region size in MiB, or 0 if there are no regions. */
  get averageRegionMib(): number {
    return this.reports.length === 0 ? 0 : sum(this.reports, getRegionSizeMib) / this.reports.length;
  }

  #look(meta: StoreMeta): StoreSnapshot {
    const { heartbeats, regions, state, nowNs } = this.scene;
    const silentMs = Number((nowNs - heartbeats.lastHeartbeatNs(meta)) / 1_000_000n);
    const silence = getHeartbeatTimeouts(this.scene);
    return {
      id: meta.id,
      meta,
      hearing: silentMs > silence.storeDownMs ? 'down' : silentMs > silence.disconnectedMs ? 'disconnected' : 'heard',
      stats: heartbeats.stats(meta.id) ?? null,
      totals: computeStoreTotals(regions, meta.id),
      sizeMib: sum(regions.listByStore(meta.id), getRegionSizeMib),
      weight: state.weights[meta.id] ?? DEFAULT_WEIGHT,
      refusesLeaders: listEvictedStoreIds(this.scene).includes(meta.id),
    };
  }
}

/**
 * Returns the stores whose leaders are evicted, whether manually, because they are slow, or because they are shutting
 * down.
 */
export function listEvictedStoreIds({ state, heartbeats }: SchedulingInput): readonly number[] {
  const evicted = ['evict-leader-scheduler', 'evict-slow-store-scheduler'].flatMap(
    (name) => findEnabledEntry(state.schedulers, name)?.storeIds ?? [],
  );
  const watched = findEnabledEntry(state.schedulers, 'evict-stopping-store-scheduler') !== undefined;
  const ids = watched ? Object.keys(state.stores).map(Number) : [];
  return [...evicted, ...ids.filter((id) => heartbeats.stats(id)?.isStopping === true)];
}

/**
 * Returns a region's size in MiB. A region with no reported size counts as empty (1 MiB), so that moving it still
 * changes the stores' total sizes.
 */
export function getRegionSizeMib({ approximateSize }: RegionReport): number {
  return Math.max(1, approximateSize);
}

/** Divides a leader count by the store's leader weight (PD: `StoreInfo.LeaderScore` with the count policy). */
export function computeLeaderScore({ weight }: StoreSnapshot, leaders: number): number {
  return leaders / Math.max(weight.leader, MIN_WEIGHT);
}

/** Returns the store's region score after adding `deltaMib` (PD: `StoreInfo.RegionScore`). */
export function computeWeightedRegionScore({ stats, sizeMib, weight }: StoreSnapshot, deltaMib: number): number {
  const { capacity = 0, available = 0 } = stats ?? {};
  const score = computeRegionScore({ capacity, available, regionSize: sizeMib + deltaMib });
  return score / Math.max(weight.region, MIN_WEIGHT);
}

/**
 * Checks whether a store is low on space (PD: `StoreInfo.IsLowSpace`). Returns `false` if it has reported no
 * statistics.
 */
export function isLowOnSpace({ stats, totals }: StoreSnapshot, lowSpaceRatio: number): boolean {
  if (stats === null || stats.capacity === 0) return false;
  if (totals.regionCount < SMALL_STORE_REGION_COUNT && stats.available > MIN_FREE_BYTES) return false;
  return stats.available / stats.capacity < 1 - lowSpaceRatio;
}

/** Checks whether the store is staying in the cluster, as opposed to being removed. */
export function isInService({ meta }: StoreSnapshot): boolean {
  return (
    meta.state === 'Up' && (['Preparing', 'Serving'] satisfies NodeState[] as NodeState[]).includes(meta.nodeState)
  );
}
