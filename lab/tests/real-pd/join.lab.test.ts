import { describe, expect, it } from '@jest/globals';
import { until } from '../../../tests/support/until.js';
import { type ListedRegion, REGIONS, scaleDuration, withCluster } from './cluster.js';

/** Runs against the simulator, or against a real PD with `PD_SERVER=/path npm run test:real-pd`. */
const cluster = withCluster();
const sumNumbers = (numbers: readonly (number | undefined)[]) =>
  numbers.reduce((sum: number, one) => sum + (one ?? 0), 0);

describe("the lab's stores and PD", () => {
  it(
    'form a cluster in which one of four stores bootstraps, all register, and all are Up',
    async () => {
      const stores = await cluster.waitForStores(
        'four stores Up',
        (seen) => seen.length === 4 && seen.every(({ store }) => store.state_name === 'Up'),
      );
      const addresses = cluster.stores.nodes.map(({ address }) => address).sort();
      expect(stores.map(({ store }) => store.address).sort()).toEqual(addresses);
      expect(await cluster.get('cluster/status')).toMatchObject({
        raft_bootstrap_time: expect.stringMatching(/^20\d\d-/),
      });
    },
    scaleDuration(120_000),
  );

  it(
    'exchange region heartbeats that cover the key space without gaps',
    async () => {
      await cluster.waitForStores(
        'all regions led',
        (seen) => sumNumbers(seen.map(({ status }) => status.leader_count)) === REGIONS,
      );
      const threeEach = async () => {
        const { regions: listed } = await cluster.get<{ regions: ListedRegion[] }>('regions');
        // Wait for exactly three peers per region. While PD moves a peer, the old and the new peer briefly both exist.
        return listed.every(({ peers }) => new Set(peers.map(({ store_id }) => store_id)).size === 3)
          ? listed
          : undefined;
      };
      const regions = await until('three peers of each region', threeEach, { deadlineMs: scaleDuration(5_000) });
      expect(regions).toHaveLength(REGIONS);
      const sorted = regions.toSorted((a, b) => (a.start_key < b.start_key ? -1 : 1));
      expect(sorted.map(({ start_key }) => start_key)).toEqual([
        '',
        ...sorted.slice(0, -1).map(({ end_key }) => end_key),
      ]);
    },
    scaleDuration(120_000),
  );

  it(
    'agree on the total peer and leader counts',
    async () => {
      const stores = await cluster.waitForStores(
        'every peer counted',
        (seen) => sumNumbers(seen.map(({ status }) => status.region_count)) === 3 * REGIONS,
      );
      expect(sumNumbers(stores.map(({ status }) => status.leader_count))).toBe(REGIONS);
    },
    scaleDuration(120_000),
  );

  it(
    'keep exchanging store heartbeats',
    async () => {
      const getLastHeartbeats = async () =>
        new Map(
          (await cluster.listStores()).map(({ store, status }) => [
            store.id,
            Date.parse(status.last_heartbeat_ts ?? ''),
          ]),
        );
      const before = await getLastHeartbeats();
      await cluster.waitForStores('a younger heartbeat of each', (seen) =>
        seen.every(({ store, status }) => Date.parse(status.last_heartbeat_ts ?? '') > before.get(store.id)!),
      );
    },
    scaleDuration(120_000),
  );
});
