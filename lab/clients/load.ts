import type { RawClient } from './raw-client.js';
import type { Route } from './routes.js';
import type { Tally } from './tally.js';

export interface LoadOptions {
  readonly client: RawClient;
  /** Who has which region; `null`: nobody tells. */
  readonly readRoutes: () => Promise<readonly Route[] | null>;
  readonly tally: Tally;
  /** Requests a second, whatever becomes of the earlier ones; one in four writes. */
  readonly perSecond: number;
}

/** A client gives up after this time. */
const PATIENCE_MS = 2_000;
/** A region that moved is followed so often in one request. */
const MOST_HOPS = 3;
/** So many requests are due at the same moment: to wake every store for each takes twice the processor time. */
const BUNCH = 8;
/** PD is asked anew at most this often, however much fails; and that often when nothing does. */
const READ_AGAIN_MS = 500;
const READ_ANYWAY_MS = 30_000;
/** Different keys in a region, so that a long load does not grow the data. */
const KEYS = 16;
const ROUNDS_PER_WRITE = 4;
const VALUE = Buffer.alloc(128, 'x');

/** Starts at once. Returns what ends it. */
export function startLoad({ client, readRoutes, tally, perSecond }: LoadOptions): () => void {
  const startedAt = performance.now();
  const timeOf = (number: number) => startedAt + ((number - (number % BUNCH)) * 1000) / perSecond;
  const lastServedBy = new Map<string, string>();
  let routes: readonly Route[] = [];
  let readAt = Number.NEGATIVE_INFINITY;
  let started = 0;
  let underWay = 0;
  let isWrong = false;

  function readAgain(now: number): void {
    if (now - readAt < (isWrong || routes.length === 0 ? READ_AGAIN_MS : READ_ANYWAY_MS)) return;
    readAt = now;
    isWrong = false;
    void readRoutes().then((found) => {
      if (found && found.length > 0) routes = found;
    });
  }

  function startDue(): void {
    const now = performance.now();
    readAgain(now);
    for (; timeOf(started) <= now; started += 1) {
      const route = routes[started % Math.max(1, routes.length)];
      if (route) void ask(route, started, timeOf(started));
    }
    timer = setTimeout(startDue, Math.ceil(timeOf(started) - performance.now()));
  }

  async function ask(route: Route, number: number, dueAt: number): Promise<void> {
    // A round of writes over all regions, then some that read the same keys.
    const round = Math.floor(number / routes.length);
    const key = keyIn(route, Math.floor(round / ROUNDS_PER_WRITE) % KEYS);
    if (key === null) return;
    const end = (store: string, failure: string | null) =>
      tally.add({ store, region: route.id, ms: performance.now() - dueAt, failure });
    const asked = route.leader ?? anyOf(route);
    // What fails counts for whoever served this region last: the others only say that they do not lead it.
    const guilty = () => lastServedBy.get(route.id) ?? asked;
    if (underWay >= (perSecond * PATIENCE_MS) / 1000) return end(guilty(), 'queue');
    underWay += 1;
    const answer = await follow(
      route,
      asked,
      { key, ...(round % ROUNDS_PER_WRITE === 0 ? { value: VALUE } : {}) },
      dueAt,
    );
    underWay -= 1;
    if (answer.failure === null) lastServedBy.set(route.id, answer.store);
    else isWrong = true;
    // PD lists a new cluster as one region for a moment: what is sent there has failed at no store.
    if (answer.failure === 'stale' && lastServedBy.size === 0) return;
    end(answer.failure === null ? answer.store : guilty(), answer.failure);
  }

  async function follow(
    route: Route,
    first: string,
    what: { readonly key: Buffer; readonly value?: Buffer },
    dueAt: number,
  ) {
    let store = first;
    for (let hop = 0; hop < MOST_HOPS; hop += 1) {
      const peer = route.peers.find(({ address }) => address === store);
      if (!peer) break;
      const context = {
        region_id: route.id,
        region_epoch: route.epoch,
        peer: { id: peer.id, store_id: peer.store_id },
      };
      const leftMs = Math.max(1, PATIENCE_MS - (performance.now() - dueAt));
      const answer = await client.ask(store, { context, ...what }, leftMs);
      route.leader = answer.kind === 'ok' ? store : null;
      if (answer.kind !== 'moved') return { store, failure: answer.kind === 'ok' ? null : answer.why };
      store = route.peers.find(({ store_id }) => store_id === answer.leader)?.address ?? '';
    }
    return { store, failure: 'no-leader' };
  }

  let timer = setTimeout(startDue);
  return () => clearTimeout(timer);
}

/** `null`: the region has no room for it. */
function keyIn({ startKey, endKey }: Route, number: number): Buffer | null {
  const key = Buffer.concat([startKey, Buffer.from(`medic-load-${number}`)]);
  return endKey.length > 0 && key.compare(endKey) >= 0 ? null : key;
}

const anyOf = ({ peers }: Route): string => peers[Math.floor(Math.random() * peers.length)]?.address ?? '';
