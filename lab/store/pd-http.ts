/** Client URLs of the PD members. Any member can serve requests for the whole cluster. */
export type PdEndpoints = readonly string[];

/** A store as PD lists it. */
export interface ListedStore {
  readonly id: number;
  readonly address: string;
}

/** A region as PD lists it, with its keys decoded from hex to plain strings. */
export interface ListedRegion {
  readonly id: number;
  readonly startKey: string;
  readonly endKey: string;
  readonly storeIds: readonly number[];
  /** ID of the store with the region's leader, or `null` while PD knows of no leader. */
  readonly leaderStore: number | null;
}

/** The parts of PD's HTTP API that stores and their clients use. Reads return `null` if no member responds. */
export interface PdDirectory {
  stores(): Promise<ListedStore[] | null>;
  regions(): Promise<ListedRegion[] | null>;
  /**
   * Temporarily pauses PD's split checker. PD repeatedly requests splits at keyspace boundaries, and schedules nothing
   * else for a region until it splits. Lab regions cannot split, so without the pause such a region would never be
   * scheduled.
   */
  pauseSplits(): Promise<void>;
}

/**
 * Duration for which PD's split checker is paused. A new PD leader does not inherit the pause, so the store must
 * request the pause again as soon as the new leader asks for a split.
 */
const PAUSE_SECONDS = 86_400;

/**
 * Creates a function that reads from PD's HTTP API by trying each member in turn, starting with the last one that
 * responded. The function returns `null` if none responds.
 */
export function createPdReader(pd: PdEndpoints, timeoutMs: number): (path: string) => Promise<unknown> {
  let order = [...pd];
  return async (path) => {
    for (const url of order) {
      const body = await getJson(`${url}/pd/api/v1/${path}`, timeoutMs);
      if (body === null) continue;
      order = [url, ...order.filter((other) => other !== url)];
      return body;
    }
    return null;
  };
}

export function createPdDirectory(pd: PdEndpoints, timeoutMs: number): PdDirectory {
  const get = createPdReader(pd, timeoutMs);
  return {
    async stores() {
      const body = (await get('stores')) as { stores?: RawStore[] | null } | null;
      return body === null ? null : (body.stores ?? []).map(({ store }) => ({ id: store.id, address: store.address }));
    },
    async regions() {
      const body = (await get('regions')) as { regions?: RawRegion[] | null } | null;
      return body === null ? null : (body.regions ?? []).map(parseListedRegion);
    },
    async pauseSplits() {
      const request = { method: 'POST', body: JSON.stringify({ delay: PAUSE_SECONDS }) };
      for (const url of pd) {
        const signal = AbortSignal.timeout(timeoutMs);
        const response = await fetch(`${url}/pd/api/v1/checker/split`, { ...request, signal }).catch(() => null);
        if (response?.ok) return;
      }
    },
  };
}

interface RawStore {
  readonly store: { readonly id: number; readonly address: string };
}

interface RawRegion {
  readonly id: number;
  readonly start_key: string;
  readonly end_key: string;
  readonly peers?: { readonly store_id?: number }[] | null;
  readonly leader?: { readonly store_id?: number };
}

/**
 * Fetches JSON, returning `null` for any status other than 200. Followers without a leader respond with 500 or 503 and
 * a text body.
 */
async function getJson(url: string, timeoutMs: number): Promise<unknown> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) });
    const text = await response.text();
    return response.status === 200 ? JSON.parse(text) : null;
  } catch {
    return null;
  }
}

function parseListedRegion(region: RawRegion): ListedRegion {
  return {
    id: region.id,
    startKey: Buffer.from(region.start_key, 'hex').toString(),
    endKey: Buffer.from(region.end_key, 'hex').toString(),
    storeIds: (region.peers ?? []).map((peer) => peer.store_id ?? 0),
    leaderStore: region.leader?.store_id || null,
  };
}
