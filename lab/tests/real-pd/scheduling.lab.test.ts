import { beforeEach, describe, expect, it } from '@jest/globals';
import { until } from '../../../tests/support/until.js';
import { regionKey } from '../../store/layout.js';
import { type ListedRegion, type ListedStore, REGIONS, scaleDuration, withCluster } from './cluster.js';

/**
 * Tests PD's automatic scheduling of the lab's stores. Each test gets a new cluster, because PD does not restore the
 * original placement of leaders and peers, and a deleted store cannot return.
 */
const cluster = withCluster({ perTest: true });
/**
 * Difference in leader count that PD tolerates between two stores. Before comparing them, PD subtracts 5 from the
 * higher count and adds 5 to the lower one.
 */
const TOLERANCE = 10;

const getLeaderCount = ({ status }: ListedStore) => status.leader_count ?? 0;
const byAddress = (stores: readonly ListedStore[], address: string) =>
  stores.find(({ store }) => store.address === address);
const byId = (stores: readonly ListedStore[], id: number) => stores.find(({ store }) => store.id === id);
const hasAllLeaders = (stores: readonly ListedStore[]) =>
  stores.reduce((sum, one) => sum + getLeaderCount(one), 0) === REGIONS;
const regions = async () => (await cluster.get<{ regions: ListedRegion[] }>('regions')).regions;

beforeEach(async () => {
  await cluster.waitForStores('four stores Up with all regions led', (seen) => {
    return seen.length === 4 && seen.every(({ store }) => store.state_name === 'Up') && hasAllLeaders(seen);
  });
}, scaleDuration(120_000));

describe("PD with the lab's stores", () => {
  it(
    'drains the leaders from a store under evict-leader',
    async () => {
      const id = await getAnyStoreId();
      expect(await cluster.send('POST', 'schedulers', { name: 'evict-leader-scheduler', store_id: id })).toMatch(
        /^200 /,
      );
      const stores = await cluster.waitForStores(
        'no leader on it',
        (seen) => hasAllLeaders(seen) && getLeaderCount(byId(seen, id)!) === 0,
      );
      expect(byId(stores, id)!.store.state_name).toBe('Up');
      expect(await cluster.send('DELETE', 'schedulers/evict-leader-scheduler')).toMatch(/^200 /);
    },
    scaleDuration(120_000),
  );

  it(
    'rebalances 24 leaders once the eviction is removed',
    async () => {
      const [spared, ...others] = (await cluster.listStores()).map(({ store }) => store.id);
      for (const store_id of others)
        await cluster.send('POST', 'schedulers', { name: 'evict-leader-scheduler', store_id });
      const held = (await regions()).filter(({ peers }) => peers.some(({ store_id }) => store_id === spared)).length;
      await cluster.waitForStores(
        'all it can lead on one store',
        (seen) => getLeaderCount(byId(seen, spared!)!) === held,
      );
      expect(await cluster.send('DELETE', 'schedulers/evict-leader-scheduler')).toMatch(/^200 /);
      const spread = (seen: readonly ListedStore[]) =>
        Math.max(...seen.map(getLeaderCount)) - Math.min(...seen.map(getLeaderCount));
      await cluster.waitForStores('leaders spread', (seen) => hasAllLeaders(seen) && spread(seen) <= TOLERANCE);
    },
    scaleDuration(240_000),
  );

  it(
    'marks a killed store Disconnected and then Down, rebuilds its peers elsewhere, and marks it Up when it returns',
    async () => {
      await writeKeys();
      const node = cluster.stores.nodes[0]!;
      const isIn = (state: string) => (seen: readonly ListedStore[]) =>
        byAddress(seen, node.address)?.store.state_name === state;
      const dead = byAddress(await cluster.listStores(), node.address)!.store.id;
      await cluster.stores.kill(node, 'SIGKILL');
      await cluster.waitForStores('Disconnected', isIn('Disconnected'));

      const putBack = await lowerDownTime();
      try {
        await cluster.waitForStores('Down', isIn('Down'));
        await waitForRebuildWithout(dead);
        expect(byId(await cluster.listStores(), dead)!.store.state_name).toBe('Down');
        expect(await readKeys()).toEqual(KEYS.map((key) => [key, `kept-${key}`]));
      } finally {
        await putBack();
      }

      cluster.stores.start(node);
      await cluster.waitForStores('Up', isIn('Up'));
    },
    scaleDuration(240_000),
  );

  it(
    "moves a deleted store's peers elsewhere, and marks it Tombstone once it is empty",
    async () => {
      const id = await findFullestStoreId();
      expect(await cluster.send('DELETE', `store/${id}`)).toMatch(/^200 "The store is set as Offline\."/);
      await cluster.waitForStores('three stores listed', (seen) => seen.length === 3 && byId(seen, id) === undefined);
      expect(byId((await cluster.get<{ stores: ListedStore[] }>('stores?state=2')).stores, id)!.store.state_name).toBe(
        'Tombstone',
      );
      const held = (await regions()).map(({ peers }) => peers.map(({ store_id }) => store_id));
      expect(held.map((stores) => [new Set(stores).size, stores.includes(id)])).toEqual(held.map(() => [3, false]));
    },
    scaleDuration(240_000),
  );
});

/** One key in each region. */
const KEYS = Array.from({ length: REGIONS }, (_, index) => regionKey(index, '-kept'));

async function writeKeys(): Promise<void> {
  const results = await Promise.all(KEYS.map((key) => cluster.client.put(key, `kept-${key}`)));
  expect(results.filter(({ ok }) => !ok)).toEqual([]);
}

async function readKeys(): Promise<[string, string | null][]> {
  const results = await Promise.all(KEYS.map((key) => cluster.client.get(key)));
  return results.map((result, index) => [KEYS[index]!, result.ok ? result.value : 'gave up']);
}

/** Lowers `max-store-down-time` so that PD marks a dead store Down sooner. Returns a function that undoes this. */
async function lowerDownTime(): Promise<() => Promise<void>> {
  const { 'max-store-down-time': before } = await cluster.get<Record<string, unknown>>('config/schedule');
  const set = async (value: unknown) =>
    expect(await cluster.send('POST', 'config', { 'schedule.max-store-down-time': value })).toMatch(/^200 /);
  await set(`${scaleDuration(5)}s`);
  return () => set(before);
}

/** Waits until every region has three up-to-date voters, none of which is on the given store. */
async function waitForRebuildWithout(storeId: number): Promise<void> {
  let seen: readonly ListedRegion[] = [];
  const lacks = ({ peers, down_peers, pending_peers }: ListedRegion) => {
    const voters = peers.filter(({ role_name, store_id }) => role_name === 'Voter' && store_id !== storeId);
    return (
      peers.length !== 3 ||
      voters.length !== 3 ||
      [down_peers, pending_peers].some((unhealthyPeers) => unhealthyPeers?.length)
    );
  };
  const rebuilt = async () => {
    const listed = await regions();
    seen = listed.filter(lacks);
    return (listed.length === REGIONS && seen.length === 0) || undefined;
  };
  await until(`no peer on store ${storeId}`, rebuilt, {
    deadlineMs: scaleDuration(60_000),
    everyMs: 200,
    seen: () => seen,
  });
}

async function findFullestStoreId(): Promise<number> {
  const held = ({ status }: ListedStore) => status.region_count ?? 0;
  return (await cluster.listStores()).toSorted((a, b) => held(b) - held(a))[0]!.store.id;
}

async function getAnyStoreId(): Promise<number> {
  return (await cluster.listStores())[1]!.store.id;
}
