import { describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { computeRegionScore } from '../../pd/region-score.js';
import { getStoreStateName, StoreHeartbeats } from '../../pd/stores.js';
import { buildStoreMeta, STATS } from './samples.js';

const CLUSTER_TIMINGS = PROFILES.real.cluster;
const seconds = (n: number) => BigInt(n) * 1_000_000_000n;
const upStore = buildStoreMeta({ id: 1 });

describe('a store as PD sees it', () => {
  it.each([
    [0n, 'Up'],
    [seconds(20), 'Up'],
    [seconds(20) + 1n, 'Disconnected'],
    [seconds(1800), 'Disconnected'],
    [seconds(1800) + 1n, 'Down'],
  ])('after %d ns of silence is %s', (silentNs, name) =>
    expect(getStoreStateName(upStore, CLUSTER_TIMINGS, silentNs)).toBe(name),
  );

  it('shows as Offline or Tombstone regardless of silence', () => {
    expect(getStoreStateName({ ...upStore, state: 'Offline' }, CLUSTER_TIMINGS, seconds(9_999))).toBe('Offline');
    expect(getStoreStateName({ ...upStore, state: 'Tombstone' }, CLUSTER_TIMINGS, 0n)).toBe('Tombstone');
  });

  it('has its persisted heartbeat time under a new leader, until its first heartbeat', () => {
    const heartbeats = new StoreHeartbeats();
    const store = buildStoreMeta({ id: 1, lastHeartbeatNs: '5' });
    expect([heartbeats.lastHeartbeatNs(store), heartbeats.stats(1)]).toEqual([5n, undefined]);
    heartbeats.record(1, STATS, 9n);
    expect([heartbeats.lastHeartbeatNs(store), heartbeats.stats(1)]).toEqual([9n, STATS]);
  });

  it('has its first heartbeat persisted, and then one every 5 minutes', () => {
    const heartbeats = new StoreHeartbeats();
    const turns = [0, 10, 299, 300, 310, 600].filter((at) =>
      heartbeats.claimSaveIfDue(1, seconds(at), CLUSTER_TIMINGS.storeHeartbeatMs),
    );
    expect(turns).toEqual([0, 300, 600]);
  });

  it('is scored by region size until it reports disk stats', () => {
    expect(computeRegionScore({ capacity: 0, available: 0, regionSize: 1327 })).toBe(1327);
  });

  it('scores higher as free space shrinks', () => {
    const score = (freeGib: number) =>
      computeRegionScore({ capacity: 200 * 2 ** 30, available: freeGib * 2 ** 30, regionSize: 100 });
    const scores = [199, 150, 100, 60, 40, 10].map(score);
    expect(scores).toEqual(scores.toSorted((a, b) => a - b));
  });
});
