import { afterAll, afterEach, beforeAll, beforeEach } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { until } from '../../../tests/support/until.js';
import { createStoreClient, type StoreClient } from '../../store/client.js';
import { createStoreProcesses, type Stores } from '../store/store-processes.js';
import { PD_KIND, type PdUnderTest, startPdUnderTest } from './pd-under-test.js';

/** A store as PD lists it. In these tests, IDs fit in a `number`. */
export interface ListedStore {
  readonly store: { readonly id: number; readonly address: string; readonly state_name: string };
  readonly status: {
    readonly leader_count?: number;
    readonly region_count?: number;
    readonly last_heartbeat_ts?: string;
  };
}

export interface ListedRegion {
  readonly start_key: string;
  readonly end_key: string;
  readonly peers: readonly { readonly store_id: number; readonly role_name: string }[];
  readonly leader?: { readonly store_id?: number };
  readonly down_peers?: readonly object[];
  readonly pending_peers?: readonly object[];
}

/** The lab's four stores, with the PD under test. */
export interface Cluster {
  readonly pd: PdUnderTest;
  readonly stores: Stores;
  /** A client of the stores. */
  readonly client: StoreClient;
  get<T>(path: string): Promise<T>;
  /** Sends a POST or DELETE request to PD and returns the response status and text. */
  send(method: 'POST' | 'DELETE', path: string, body?: object): Promise<string>;
  listStores(): Promise<readonly ListedStore[]>;
  /** Waits until the store list satisfies `is`. Throws at the deadline with the last list seen. */
  waitForStores(
    what: string,
    is: (stores: readonly ListedStore[]) => boolean,
    deadlineMs?: number,
  ): Promise<readonly ListedStore[]>;
}

/** Number of initial regions in a cluster created by {@link createStoreProcesses}. */
export const REGIONS = 24;

/**
 * Timeouts and intervals of the stores. Against a real PD they run at normal speed, because a real PD cannot be sped up
 * and disconnects clients that send keepalives too often.
 */
const PROFILE = PROFILES[PD_KIND === 'real' ? 'real' : 'fast'];

/** Converts a duration in the `fast` timing profile to the profile that these tests are using. */
export function scaleDuration(ms: number): number {
  return (ms * PROFILE.cluster.storeHeartbeatMs) / PROFILES.fast.cluster.storeHeartbeatMs;
}

const WAIT_TIMEOUT_MS = scaleDuration(90_000);

/** Time after which region leaders report a silent peer as down. */
const PEER_DOWN_MS = scaleDuration(3_000);

/** Starts a cluster before the tests in a file and stops it afterwards. With `perTest`, each test gets its own. */
export function withCluster({ perTest = false } = {}): Cluster {
  const [setUp, tearDown] = perTest ? [beforeEach, afterEach] : [beforeAll, afterAll];
  let pd: PdUnderTest | undefined;
  let stores: Stores | undefined;
  let client: StoreClient | undefined;
  setUp(async () => {
    pd = await startPdUnderTest();
    const { name: profile } = PROFILE;
    stores = await createStoreProcesses({
      pd: [pd.url],
      count: 4,
      regions: REGIONS,
      profile,
      maxPeerDownMs: PEER_DOWN_MS,
    });
    client = createStoreClient({ pd: [pd.url], attemptMs: scaleDuration(1_000), giveUpMs: WAIT_TIMEOUT_MS });
    await until('PD answers', async () => (await isResponding(requireStarted(pd).url)) || undefined, {
      deadlineMs: WAIT_TIMEOUT_MS,
      seen: () => requireStarted(pd).tail(),
    });
    for (const node of stores.nodes) stores.start(node);
  }, WAIT_TIMEOUT_MS + 10_000);
  tearDown(async () => {
    client?.close();
    await stores?.stop();
    await pd?.stop();
  });

  const url = (path: string) => `${requireStarted(pd).url}/pd/api/v1/${path}`;
  async function get<T>(path: string): Promise<T> {
    const response = await fetch(url(path));
    const text = await response.text();
    if (response.status !== 200) throw new Error(`GET ${path}: ${response.status} ${text}`);
    return JSON.parse(text) as T;
  }
  const listStores = async () => (await get<{ stores: ListedStore[] }>('stores')).stores;

  return {
    get pd() {
      return requireStarted(pd);
    },
    get stores() {
      return requireStarted(stores);
    },
    get client() {
      return requireStarted(client);
    },
    get,
    listStores,
    async send(method, path, body) {
      const response = await fetch(url(path), { method, body: body && JSON.stringify(body) });
      return `${response.status} ${(await response.text()).trim()}`;
    },
    async waitForStores(what, is, deadlineMs = WAIT_TIMEOUT_MS) {
      let seen: readonly ListedStore[] = [];
      const pollStores = async () => {
        seen = await listStores().catch(() => []);
        return is(seen) ? seen : undefined;
      };
      return until(what, pollStores, {
        deadlineMs,
        everyMs: 200,
        seen: () => ({
          stores: seen,
          pd: requireStarted(pd).tail(),
          lastLines: requireStarted(stores).nodes.map(({ name, output }) => `${name}: ${output.at(-1)}`),
        }),
      });
    },
  };
}

async function isResponding(url: string): Promise<boolean> {
  const response = await fetch(`${url}/pd/api/v1/leader`).catch(() => null);
  return response?.status === 200;
}

function requireStarted<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the cluster has not been started yet');
  return value;
}
