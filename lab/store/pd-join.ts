import { setTimeout as sleep } from 'node:timers/promises';
import type { Log } from './log.js';
import { type PdLink, PdUnavailable, type RequestWithoutHeader } from './pd-link.js';
import type { PdMethods, StoreMessage } from './pd-messages.js';
import type { Identity } from './store-files.js';

export interface JoinOptions {
  readonly link: PdLink;
  readonly log: Log;
  /** Delay between retries while PD is not responding. */
  readonly retryMs: number;
  /** The store metadata to register with PD, without the ID. */
  readonly store: Omit<StoreMessage, 'id'>;
  /** The saved cluster and store IDs, or `null` on the first start. */
  readonly identity: Identity | null;
  readonly saveIdentity: (identity: Identity) => void;
}

/**
 * Joins the cluster, retrying until PD responds. Obtains a permanent store ID, bootstraps the cluster if necessary, and
 * registers the current address, version and start time. PutStore is sent on every start, even by the store that
 * bootstrapped, because PD reports cluster version 0.0.0 until the first PutStore.
 *
 * @throws PdRefused if PD rejects this store (tombstone or duplicate address).
 */
export async function joinCluster(options: JoinOptions): Promise<Identity> {
  const { link, log } = options;
  const identity = options.identity ?? (await allocateIdentity(options));
  const store = { ...options.store, id: identity.storeId };
  if (options.identity === null) await bootstrapIfNeeded(store, options);
  await callWithRetry(options, 'PutStore', { store });
  log.info('node.rs', 'put store to PD', { store_id: identity.storeId, cluster_id: link.clusterId });
  return identity;
}

async function allocateIdentity(options: JoinOptions): Promise<Identity> {
  const { id } = await callWithRetry(options, 'AllocID', {});
  const identity = { clusterId: options.link.clusterId, storeId: Number(id) };
  options.saveIdentity(identity);
  options.log.info('node.rs', 'alloc store id', { store_id: identity.storeId });
  return identity;
}

/** Bootstraps the cluster unless that is already done. Every new store tries, and PD accepts exactly one. */
async function bootstrapIfNeeded(store: StoreMessage, options: JoinOptions): Promise<void> {
  while (!(await callWithRetry(options, 'IsBootstrapped', {})).bootstrapped) {
    await bootstrap(store, options).catch((error: Error) => {
      options.log.info('node.rs', 'bootstrap was done by another store', { why: error.message });
    });
  }
}

/**
 * Bootstraps the cluster with the region that PD requires, which covers the whole key space and has one peer on this
 * store. The lab's initial regions later replace it.
 */
async function bootstrap(store: StoreMessage, options: JoinOptions): Promise<void> {
  const { id } = await callWithRetry(options, 'AllocID', {});
  const { id: peerId } = await callWithRetry(options, 'AllocID', {});
  const region = {
    id,
    start_key: Buffer.alloc(0),
    end_key: Buffer.alloc(0),
    region_epoch: { conf_ver: 1, version: 1 },
    peers: [{ id: peerId, store_id: store.id, role: 'Voter' as const }],
  };
  await options.link.call('Bootstrap', { store, region });
  options.log.info('node.rs', 'bootstrap cluster', { cluster_id: options.link.clusterId, region_id: id });
}

/**
 * Allocates IDs from PD until they exceed `last`. The lab chooses the IDs of its initial regions and peers itself, and
 * PD must not reuse them for peers that it adds later. The stores call this concurrently, so each allocates only some
 * of the IDs.
 */
export async function allocateIdsPast(options: Pick<JoinOptions, 'link' | 'retryMs'>, last: number): Promise<void> {
  for (let id = 0; id <= last; ) id = Number((await callWithRetry(options, 'AllocID', {})).id);
}

/** Calls a PD method, retrying until PD responds. */
async function callWithRetry<M extends keyof PdMethods>(
  options: Pick<JoinOptions, 'link' | 'retryMs'>,
  method: M,
  request: RequestWithoutHeader<M>,
): Promise<PdMethods[M]['response']> {
  for (;;) {
    try {
      return await options.link.call(method, request);
    } catch (error) {
      if (!(error instanceof PdUnavailable)) throw error;
    }
    await sleep(options.retryMs);
  }
}
