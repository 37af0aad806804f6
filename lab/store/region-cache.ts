import { containsKey } from './layout.js';
import type { ListedRegion, PdDirectory } from './pd-http.js';

/** A client's cached view of a region, with the addresses of its peers. The presumed leader is tried first. */
export interface CachedRegion {
  readonly id: number;
  readonly leader: string | null;
  readonly addresses: readonly string[];
}

/** A client's cache of region leaders. */
export interface RegionCache {
  /**
   * Returns the region that contains the key, querying PD only on a cache miss. Returns `null` if neither the cache nor
   * PD supplies the region.
   */
  find(key: string): Promise<CachedRegion | null>;
  /**
   * Updates a region's cached leader. Called when a store's response identifies the leader or shows that the cached
   * leader is wrong.
   */
  setLeader(regionId: number, address: string | null): void;
  /** Reloads the cache from PD after it proved stale, at most once per `minRefreshMs`. */
  refresh(): Promise<void>;
}

export interface RegionCacheOptions {
  readonly directory: PdDirectory;
  /** Minimum interval between refreshes from PD. */
  readonly minRefreshMs: number;
  readonly monotonicMs: () => number;
}

interface CacheEntry extends ListedRegion {
  readonly addresses: readonly string[];
  leader: string | null;
}

export function createRegionCache({ directory, minRefreshMs, monotonicMs }: RegionCacheOptions): RegionCache {
  let known: CacheEntry[] = [];
  let readAt = Number.NEGATIVE_INFINITY;
  let reading: Promise<void> | null = null;

  async function read(): Promise<void> {
    const [stores, regions] = await Promise.all([directory.stores(), directory.regions()]);
    readAt = monotonicMs();
    if (stores === null || regions === null) return;
    const addressByStore = new Map(stores.map(({ id, address }) => [id, address]));
    known = regions.map((region) => ({
      ...region,
      addresses: region.storeIds.flatMap((id) => addressByStore.get(id) ?? []),
      leader: region.leaderStore === null ? null : (addressByStore.get(region.leaderStore) ?? null),
    }));
  }

  async function refresh(): Promise<void> {
    if (reading === null && monotonicMs() - readAt < minRefreshMs) return;
    reading ??= read().finally(() => {
      reading = null;
    });
    await reading;
  }

  return {
    async find(key) {
      const holds = (region: CacheEntry) => containsKey(region, key);
      if (!known.some(holds)) await refresh();
      return known.find(holds) ?? null;
    },
    setLeader(regionId, address) {
      const region = known.find(({ id }) => id === regionId);
      if (region !== undefined) region.leader = address;
    },
    refresh,
  };
}
