import type { RawClient } from './raw-client.js';
import type { Route } from './routes.js';
import type { Tally } from './tally.js';

export interface LoadOptions {
  readonly client: RawClient;
  /** Returns the region routes, or `null` if PD does not provide them. */
  readonly readRoutes: () => Promise<readonly Route[] | null>;
  readonly tally: Pick<Tally, 'add'>;
  /** Number of requests started per second, whether or not earlier ones have completed. One in four is a write. */
  readonly perSecond: number;
}

/** Client request timeout. */
const REQUEST_TIMEOUT_MS = 2_000;
/** Maximum number of stores that one request tries while following redirects to the region's leader. */
const MAX_HOPS = 3;
/** Number of requests sent in one batch. Waking every store for each request would double the CPU usage. */
const BATCH_SIZE = 8;
/**
 * Minimum interval between reloads of the region routes from PD while requests are failing. If nothing fails,
 * `IDLE_ROUTE_REFRESH_MS` is used instead.
 */
const MIN_ROUTE_REFRESH_MS = 500;
const IDLE_ROUTE_REFRESH_MS = 30_000;
/** Number of distinct keys per region, so that the data does not grow under sustained load. */
const KEYS_PER_REGION = 16;
const ROUNDS_PER_WRITE = 4;
const VALUE = Buffer.alloc(128, 'x');

/** Starts the load immediately and returns a function that stops it. */
export function startLoad({ client, readRoutes, tally, perSecond }: LoadOptions): () => void {
  const startedAt = performance.now();
  const getDueTime = (number: number) => startedAt + ((number - (number % BATCH_SIZE)) * 1000) / perSecond;
  // Allow at least one whole batch in flight, because a batch is sent all at once even at a low request rate.
  const maxInFlight = Math.max(BATCH_SIZE, (perSecond * REQUEST_TIMEOUT_MS) / 1000);
  const lastServedBy = new Map<string, string>();
  let routes: readonly Route[] = [];
  let readAt = Number.NEGATIVE_INFINITY;
  let started = 0;
  let inFlight = 0;
  let isWrong = false;

  function readAgain(now: number): void {
    if (now - readAt < (isWrong || routes.length === 0 ? MIN_ROUTE_REFRESH_MS : IDLE_ROUTE_REFRESH_MS)) return;
    readAt = now;
    isWrong = false;
    void readRoutes().then((found) => {
      if (found && found.length > 0) routes = found;
    });
  }

  function startDue(): void {
    const now = performance.now();
    readAgain(now);
    for (; getDueTime(started) <= now; started += 1) {
      const route = routes[started % Math.max(1, routes.length)];
      if (route) void sendRequest(route, started, getDueTime(started));
    }
    timer = setTimeout(startDue, Math.ceil(getDueTime(started) - performance.now()));
  }

  async function sendRequest(route: Route, number: number, dueAt: number): Promise<void> {
    // A round is one request to each region. Each round of writes is followed by rounds that read the same keys.
    const round = Math.floor(number / routes.length);
    const key = buildKeyInRegion(route, Math.floor(round / ROUNDS_PER_WRITE) % KEYS_PER_REGION);
    if (key === null) return;
    const end = (store: string, failure: string | null) =>
      tally.add({ store, region: route.id, ms: performance.now() - dueAt, failure });
    const targetStore = route.leader ?? pickRandomPeerAddress(route);
    // Attribute a failure to the store that last served the region. Any other store that the request tries merely
    // replies that it is not the region's leader, so it is not to blame.
    const getBlamedStore = () => lastServedBy.get(route.id) ?? targetStore;
    if (inFlight >= maxInFlight) return end(getBlamedStore(), 'queue');
    inFlight += 1;
    const answer = await follow(
      route,
      targetStore,
      { key, ...(round % ROUNDS_PER_WRITE === 0 ? { value: VALUE } : {}) },
      dueAt,
    );
    inFlight -= 1;
    if (answer.failure === null) lastServedBy.set(route.id, answer.store);
    else isWrong = true;
    // Ignore stale-route failures until a request has succeeded. PD briefly lists a new cluster as a single region, and
    // the resulting failures should not be attributed to any store.
    if (answer.failure === 'stale' && lastServedBy.size === 0) return;
    end(answer.failure === null ? answer.store : getBlamedStore(), answer.failure);
  }

  async function follow(
    route: Route,
    first: string,
    what: { readonly key: Buffer; readonly value?: Buffer },
    dueAt: number,
  ) {
    let store = first;
    for (let hop = 0; hop < MAX_HOPS; hop += 1) {
      const peer = route.peers.find(({ address }) => address === store);
      if (!peer) break;
      const context = {
        region_id: route.id,
        region_epoch: route.epoch,
        peer: { id: peer.id, store_id: peer.store_id },
      };
      const leftMs = Math.max(1, REQUEST_TIMEOUT_MS - (performance.now() - dueAt));
      const answer = await client.request(store, { context, ...what }, leftMs);
      route.leader = answer.kind === 'ok' ? store : null;
      if (answer.kind !== 'moved') return { store, failure: answer.kind === 'ok' ? null : answer.why };
      store = route.peers.find(({ store_id }) => store_id === answer.leader)?.address ?? '';
    }
    return { store, failure: 'no-leader' };
  }

  let timer = setTimeout(startDue);
  return () => clearTimeout(timer);
}

/** Returns a key for load requests inside a region, or `null` if the key would fall outside the region's range. */
function buildKeyInRegion({ startKey, endKey }: Route, number: number): Buffer | null {
  const key = Buffer.concat([startKey, Buffer.from(`medic-load-${number}`)]);
  return endKey.length > 0 && key.compare(endKey) >= 0 ? null : key;
}

const pickRandomPeerAddress = ({ peers }: Route): string =>
  peers[Math.floor(Math.random() * peers.length)]?.address ?? '';
