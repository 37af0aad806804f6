import type { NodeState, RegionReport, StoreMeta, StoreStats, StoreWeight } from '../model.js';
import { regionScore } from '../region-score.js';
import { runningEntry } from '../scheduler-entries.js';
import type { SettingValue } from '../setting-value.js';
import { lentSetting, settingsOf, silenceOf } from '../settings.js';
import { DEFAULT_WEIGHT } from '../state.js';
import { type StoreTotals, sum, totalsOf } from '../totals.js';
import type { PdView } from '../view.js';

/** The cluster state that scheduling reads. */
export type Scene = Pick<PdView, 'nowNs' | 'times' | 'state' | 'heartbeats' | 'regions' | 'pauses'>;

/** The state of a store during one scheduling round. */
export interface StoreSight {
  readonly id: number;
  readonly meta: StoreMeta;
  /** Liveness based only on the age of the last heartbeat, even for an Offline store. */
  readonly hearing: 'heard' | 'disconnected' | 'down';
  /** `null` until the store's first heartbeat to this leader. */
  readonly stats: StoreStats | null;
  readonly totals: StoreTotals;
  /** Total size of the store's regions in MiB. See {@link knownSize}. */
  readonly sizeMib: number;
  readonly weight: StoreWeight;
  /** True if leaders are being evicted from the store, either manually or by PD itself. */
  readonly refusesLeaders: boolean;
}

type Settings = Readonly<Record<string, SettingValue>>;

const GIB = 2 ** 30;
/**
 * A store with fewer regions than this is low on space only if it has no more than `FREE_ENOUGH` bytes free (PD:
 * `initialMinSpace`).
 */
const FEW_REGIONS = 100;
const FREE_ENOUGH = 8 * GIB;
/** PD treats a weight of 0 as one millionth. */
const LEAST_WEIGHT = 1e-6;

/** A view of the cluster for one scheduling round. Values are computed lazily and then cached. */
export class Survey {
  readonly scene: Scene;
  readonly #stores = new Map<number, StoreSight>();
  #schedule: Settings | null = null;
  #replication: Settings | null = null;

  constructor(scene: Scene) {
    this.scene = scene;
  }

  get schedule(): Settings {
    this.#schedule ??= settingsOf(this.scene, 'schedule');
    return this.#schedule;
  }

  get replication(): Settings {
    this.#replication ??= settingsOf(this.scene, 'replication');
    return this.#replication;
  }

  /** All stores that are not Tombstone, sorted by ID. */
  get stores(): readonly StoreSight[] {
    const metas = Object.values(this.scene.state.stores).filter(({ state }) => state !== 'Tombstone');
    return metas.map(({ id }) => this.store(id)).filter((store) => store !== undefined);
  }

  store(id: number): StoreSight | undefined {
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
  number(name: string): number {
    return Number(lentSetting(this.scene, `schedule.${name}`) ?? this.schedule[name]);
  }

  isOn(name: string): boolean {
    return String(lentSetting(this.scene, `schedule.${name}`) ?? this.schedule[name]) === 'true';
  }

  /** Average region size in MiB, or 0 if there are no regions. */
  get averageRegionMib(): number {
    return this.reports.length === 0 ? 0 : sum(this.reports, knownSize) / this.reports.length;
  }

  #look(meta: StoreMeta): StoreSight {
    const { heartbeats, regions, state, nowNs } = this.scene;
    const silentMs = Number((nowNs - heartbeats.lastHeartbeatNs(meta)) / 1_000_000n);
    const silence = silenceOf(this.scene);
    return {
      id: meta.id,
      meta,
      hearing: silentMs > silence.storeDownMs ? 'down' : silentMs > silence.disconnectedMs ? 'disconnected' : 'heard',
      stats: heartbeats.stats(meta.id) ?? null,
      totals: totalsOf(regions, meta.id),
      sizeMib: sum(regions.onStore(meta.id), knownSize),
      weight: state.weights[meta.id] ?? DEFAULT_WEIGHT,
      refusesLeaders: leaderlessStores(this.scene).includes(meta.id),
    };
  }
}

/**
 * Returns the stores whose leaders are evicted, whether manually, because they are slow, or because they are shutting
 * down.
 */
export function leaderlessStores({ state, heartbeats }: Scene): readonly number[] {
  const evicted = ['evict-leader-scheduler', 'evict-slow-store-scheduler'].flatMap(
    (name) => runningEntry(state.schedulers, name)?.storeIds ?? [],
  );
  const watched = runningEntry(state.schedulers, 'evict-stopping-store-scheduler') !== undefined;
  const ids = watched ? Object.keys(state.stores).map(Number) : [];
  return [...evicted, ...ids.filter((id) => heartbeats.stats(id)?.isStopping === true)];
}

/**
 * Returns a region's size in MiB. A region with no reported size counts as empty (1 MiB), so that moving it still has
 * an effect.
 */
export function knownSize({ approximateSize }: RegionReport): number {
  return Math.max(1, approximateSize);
}

/** Divides a leader count by the store's leader weight (PD: `StoreInfo.LeaderScore` with the count policy). */
export function leaderScore({ weight }: StoreSight, leaders: number): number {
  return leaders / Math.max(weight.leader, LEAST_WEIGHT);
}

/** Returns the store's region score after adding `deltaMib` (PD: `StoreInfo.RegionScore`). */
export function fullness({ stats, sizeMib, weight }: StoreSight, deltaMib: number): number {
  const { capacity = 0, available = 0 } = stats ?? {};
  const score = regionScore({ capacity, available, regionSize: sizeMib + deltaMib });
  return score / Math.max(weight.region, LEAST_WEIGHT);
}

/**
 * Checks whether a store is low on space (PD: `StoreInfo.IsLowSpace`). Returns `false` if it has reported no
 * statistics.
 */
export function isLowOnSpace({ stats, totals }: StoreSight, lowSpaceRatio: number): boolean {
  if (stats === null || stats.capacity === 0) return false;
  if (totals.regionCount < FEW_REGIONS && stats.available > FREE_ENOUGH) return false;
  return stats.available / stats.capacity < 1 - lowSpaceRatio;
}

/** Checks whether the store is staying in the cluster, as opposed to being removed. */
export function isStaying({ meta }: StoreSight): boolean {
  return (
    meta.state === 'Up' && (['Preparing', 'Serving'] satisfies NodeState[] as NodeState[]).includes(meta.nodeState)
  );
}
