import { setTimeout as sleep } from 'node:timers/promises';
import type { StoreClientOptions } from '../store/client.js';
import { createRawClient, type RawRequest, type RawResult } from './raw-client.js';
import { createRouteReader, type Route } from './routes.js';

/** Reads and writes keys through TiKV's raw API, which both real and simulated stores serve. */
export interface KeyValueClient {
  /** Retries until the request succeeds or times out, and returns the result of the last attempt. */
  request(request: Omit<RawRequest, 'context'>): Promise<RawResult>;
  close(): void;
}

const RETRY_DELAY_MS = 100;
/** Minimum interval between reloads of the region routes from PD, even if many reads and writes are failing. */
const MIN_REFRESH_MS = 500;

export function createKeyValueClient({ pd, attemptMs, giveUpMs }: StoreClientOptions): KeyValueClient {
  const client = createRawClient();
  const readRoutes = createRouteReader(pd, attemptMs);
  let routes: readonly Route[] = [];
  let refreshedAtMs = Number.NEGATIVE_INFINITY;
  let isClosed = false;

  async function refreshRoutes(): Promise<void> {
    if (performance.now() - refreshedAtMs < MIN_REFRESH_MS) return;
    refreshedAtMs = performance.now();
    routes = (await readRoutes()) ?? routes;
  }

  async function attempt(request: Omit<RawRequest, 'context'>): Promise<RawResult> {
    const route = routes.find((one) => containsKey(one, request.key));
    const peer = route && pickPeer(route);
    if (!route || !peer) return { kind: 'failed', why: 'no-region' };
    const context = { region_id: route.id, region_epoch: route.epoch, peer };
    const result = await client.request(peer.address, { ...request, context }, attemptMs);
    const leader = result.kind === 'moved' ? route.peers.find(({ store_id }) => store_id === result.leader) : peer;
    route.leader = result.kind === 'failed' ? null : (leader?.address ?? null);
    return result;
  }

  return {
    async request(request) {
      const deadlineMs = performance.now() + giveUpMs;
      while (!isClosed) {
        const result = await attempt(request);
        if (result.kind === 'ok' || performance.now() >= deadlineMs) return result;
        await Promise.all([refreshRoutes(), sleep(RETRY_DELAY_MS)]);
      }
      return { kind: 'failed', why: 'closed' };
    },
    close() {
      isClosed = true;
      client.close();
    },
  };
}

const containsKey = ({ startKey, endKey }: Route, key: Buffer): boolean =>
  key.compare(startKey) >= 0 && (endKey.length === 0 || key.compare(endKey) < 0);

/** Picks the region's leader, or a random peer if the leader is unknown. */
const pickPeer = ({ peers, leader }: Route) =>
  peers.find(({ address }) => address === leader) ?? peers[Math.floor(Math.random() * peers.length)];
