import { createPdReader, type PdEndpoints } from '../store/pd-http.js';
import type { RegionContext } from '../tikvpb.js';

/**
 * A region and its replicas, used to route requests. `leader` is the only field that is updated from the stores'
 * responses.
 */
export interface Route {
  readonly id: string;
  readonly epoch: RegionContext['region_epoch'];
  /** Inclusive start key. Empty means the start of the key space. */
  readonly startKey: Buffer;
  /** Exclusive end key. Empty means the end of the key space. */
  readonly endKey: Buffer;
  readonly peers: readonly (RegionContext['peer'] & { readonly address: string })[];
  /** Address of the leader's store, or `null` if unknown. */
  leader: string | null;
}

/** Maximum number of regions to send load to. In a larger cluster, only the first regions get load, as a sample. */
const MAX_REGIONS = 64;

interface PdListResponse {
  readonly stores?: readonly { readonly store: { readonly id: number; readonly address: string } }[];
  readonly regions?: readonly {
    readonly id: number;
    readonly start_key: string;
    readonly end_key: string;
    readonly epoch: { readonly conf_ver: number; readonly version: number };
    readonly peers: readonly { readonly id: number; readonly store_id: number }[];
    readonly leader?: { readonly store_id?: number };
  }[];
}

/** Creates a function that reads region routes from PD. It returns `null` if no member provides them. */
export function createRouteReader(pd: PdEndpoints, timeoutMs: number): () => Promise<readonly Route[] | null> {
  const get = createPdReader(pd, timeoutMs);
  return async () => {
    const stores = (await get('stores')) as PdListResponse | null;
    const list = (await get(`regions/key?limit=${MAX_REGIONS}`)) as PdListResponse | null;
    if (!stores?.stores || !list?.regions) return null;
    const addresses = new Map(stores.stores.map(({ store }) => [store.id, store.address]));
    return list.regions.map(({ id, start_key, end_key, epoch, peers, leader }) => ({
      id: String(id),
      epoch: { conf_ver: String(epoch.conf_ver), version: String(epoch.version) },
      startKey: Buffer.from(start_key, 'hex'),
      endKey: Buffer.from(end_key, 'hex'),
      peers: peers.flatMap((peer) => {
        const address = addresses.get(peer.store_id);
        return address === undefined ? [] : [{ id: String(peer.id), store_id: String(peer.store_id), address }];
      }),
      leader: addresses.get(leader?.store_id ?? 0) ?? null,
    }));
  };
}
