import { describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../../subjects/tikv/profiles.js';
import { findEnabledEntry } from '../../../pd/scheduler-entries.js';
import { STATS } from '../samples.js';
import { type Layout, ModelCluster, SEED } from './model-cluster.js';

const { storeDownMs } = PROFILES.fast.cluster;
const SECOND = 200;

/** 24 regions, all led by store 1. */
const CONCENTRATED: Layout = Array.from({ length: 24 }, (_, index) => {
  const others = [2, 3, 4].filter((_id, at) => at !== index % 3);
  return [1, ...others];
});

function addScheduler(cluster: ModelCluster, type: string, storeIds: readonly number[]): void {
  cluster.applyCommands({
    kind: 'schedule',
    schedulers: [...cluster.state.schedulers.filter((each) => each.type !== type), { type, disable: false, storeIds }],
  });
}

function removeScheduler(cluster: ModelCluster, type: string): void {
  cluster.applyCommands({
    kind: 'schedule',
    schedulers: cluster.state.schedulers.filter((each) => each.type !== type),
  });
}

/** Creates a cluster without PD's `balance-region` scheduler, so that PD moves only leaders, not replicas. */
function createConcentratedCluster(layout = CONCENTRATED): ModelCluster {
  const cluster = new ModelCluster({ layout });
  removeScheduler(cluster, 'balance-region');
  return cluster;
}

const applySettings = (cluster: ModelCluster, settings: Record<string, string | number>) =>
  cluster.applyCommands({ kind: 'set', settings });

describe('a healthy cluster with the seed layout', () => {
  it('is left alone', () => {
    const cluster = new ModelCluster({ layout: SEED });
    cluster.advanceTime(60 * SECOND);
    expect(cluster.started).toEqual([]);
    expect([cluster.leaderCounts(), cluster.peerCounts()]).toEqual([
      [6, 6, 6, 6],
      [18, 18, 18, 18],
    ]);
  });

  it('is left alone when a store returns after losing its 6 leaders, which is within the tolerance', () => {
    const cluster = new ModelCluster({ layout: SEED });
    cluster.kill(1);
    cluster.advanceTime(30 * SECOND);
    cluster.revive(1);
    cluster.advanceTime(60 * SECOND);
    expect(cluster.started).toEqual([]);
    expect(cluster.leaderCounts()[0]).toBe(0);
  });
});

describe('balance-leader', () => {
  it('spreads 24 leaders from one store until no two stores differ by more than twice the tolerance', () => {
    const cluster = createConcentratedCluster();
    cluster.advanceTime(60 * SECOND);
    const leaders = cluster.leaderCounts();
    expect(Math.max(...leaders) - Math.min(...leaders)).toBeLessThanOrEqual(10);
    expect(leaders[0]).toBeLessThanOrEqual(14);
    expect(leaders[0]).toBeGreaterThanOrEqual(9);
    const settled = cluster.started.length;
    cluster.advanceTime(30 * SECOND);
    expect(cluster.started).toHaveLength(settled);
  });

  it('continues until the stores are nearly even with a tolerance of 1', () => {
    const cluster = createConcentratedCluster();
    applySettings(cluster, { 'schedule.tolerant-size-ratio': 1 });
    cluster.advanceTime(60 * SECOND);
    expect(Math.max(...cluster.leaderCounts()) - Math.min(...cluster.leaderCounts())).toBeLessThanOrEqual(2);
  });

  it('moves only the few leaders that exceed the tolerance in a 14, 8, 2, 0 distribution', () => {
    const cluster = createConcentratedCluster(
      Array.from({ length: 24 }, (_, index) => (index < 14 ? [1, 4, 3] : index < 22 ? [2, 1, 3] : [3, 1, 2])),
    );
    expect(cluster.leaderCounts()).toEqual([14, 8, 2, 0]);
    cluster.advanceTime(60 * SECOND);
    expect(cluster.started.every(({ brief }) => brief === 'transfer leader: store 1 to 4')).toBe(true);
    expect(cluster.started.length).toBeGreaterThanOrEqual(2);
    expect(cluster.started.length).toBeLessThanOrEqual(5);
  });

  it.each([
    ['its limit is 0', (cluster: ModelCluster) => applySettings(cluster, { 'schedule.leader-schedule-limit': 0 })],
    ['scheduling is halted', (cluster: ModelCluster) => applySettings(cluster, { 'schedule.halt-scheduling': 'true' })],
    [
      'it is paused',
      ({ pauses, nowMs }: ModelCluster) =>
        pauses.apply({ name: 'balance-leader-scheduler', seconds: 600 }, BigInt(nowMs) * 1_000_000n),
    ],
    ['it was removed', (cluster: ModelCluster) => removeScheduler(cluster, 'balance-leader')],
  ])('does nothing while %s', (_why, prepare) => {
    const cluster = createConcentratedCluster();
    prepare(cluster);
    cluster.advanceTime(20 * SECOND);
    expect(cluster.leaderCounts()).toEqual([24, 0, 0, 0]);
  });

  it('gives no leaders to busy or silent stores, and moves leaders off a store with weight 0', () => {
    const cluster = createConcentratedCluster();
    cluster.stats.set(2, { ...STATS, isBusy: true });
    cluster.kill(3);
    cluster.advanceTime(25 * SECOND);
    const before = cluster.leaderCounts();
    expect(before.slice(1, 3)).toEqual([0, 0]);
    expect(before[3]).toBeGreaterThan(0);
    cluster.applyCommands({ kind: 'weigh-store', storeId: 1, weight: { leader: 0, region: 1 } });
    cluster.stats.set(2, STATS);
    cluster.advanceTime(60 * SECOND);
    expect(
      cluster.regions.filter(({ leader, region }) => leader === 1 && region.peers.some(({ storeId }) => storeId === 2)),
    ).toEqual([]);
  });
});

describe('evict-leader', () => {
  it('drains a store immediately and keeps it drained until the scheduler is removed', () => {
    const cluster = new ModelCluster({ layout: SEED });
    addScheduler(cluster, 'evict-leader', [1]);
    cluster.advanceTime(3 * SECOND);
    expect(cluster.leaderCounts()[0]).toBe(0);
    expect(cluster.started[0]?.brief).toMatch(
      /^evict leader: from store 1 to one in \[\d \d\], or to \d \(for compatibility\)$/,
    );
    cluster.advanceTime(60 * SECOND);
    expect(cluster.leaderCounts()[0]).toBe(0);
  });

  it('on all stores but one moves every possible leader to the remaining store', () => {
    const cluster = new ModelCluster({ layout: SEED });
    addScheduler(cluster, 'evict-leader', [2, 3, 4]);
    cluster.advanceTime(10 * SECOND);
    expect(cluster.leaderCounts()[0]).toBe(18);
  });

  it('moves nothing while the leader limit is 0', () => {
    const cluster = new ModelCluster({ layout: SEED });
    applySettings(cluster, { 'schedule.leader-schedule-limit': 0 });
    addScheduler(cluster, 'evict-leader', [1]);
    cluster.advanceTime(20 * SECOND);
    expect(cluster.leaderCounts()).toEqual([6, 6, 6, 6]);
  });
});

describe('grant-leader', () => {
  it('moves every leader to its store while balance-leader is disabled', () => {
    const cluster = createConcentratedCluster(CONCENTRATED.map(([a = 0, b = 0, c = 0]) => [b, a, c]));
    removeScheduler(cluster, 'balance-leader');
    addScheduler(cluster, 'grant-leader', [1]);
    cluster.advanceTime(30 * SECOND);
    expect(cluster.leaderCounts()[0]).toBe(24);
  });

  it('fights with balance-leader unless that is disabled', () => {
    const cluster = createConcentratedCluster(CONCENTRATED.map(([a = 0, b = 0, c = 0]) => [b, a, c]));
    addScheduler(cluster, 'grant-leader', [1]);
    cluster.advanceTime(60 * SECOND);
    const before = cluster.started.length;
    cluster.advanceTime(60 * SECOND);
    const later = cluster.started.slice(before).map(({ desc }) => desc);
    expect(new Set(later)).toEqual(new Set(['grant-leader-scheduler', 'balance-leader-scheduler']));
  });
});

describe('a slow store', () => {
  const slow = (cluster: ModelCluster, id: number, slowScore: number) => cluster.stats.set(id, { ...STATS, slowScore });
  const held = ({ state }: ModelCluster) =>
    findEnabledEntry(state.schedulers, 'evict-slow-store-scheduler')?.storeIds ?? [];

  it('loses its leaders at a score of 100, and stays evicted until it has recovered and 30 minutes have passed', () => {
    const cluster = new ModelCluster({ layout: SEED });
    slow(cluster, 2, 100);
    cluster.advanceTime(5 * SECOND);
    expect([cluster.leaderCounts()[1], held(cluster)]).toEqual([0, [2]]);
    slow(cluster, 2, 1);
    cluster.skipTime(1_700 * SECOND);
    cluster.advanceTime(5 * SECOND);
    expect(held(cluster)).toEqual([2]);
    cluster.skipTime(120 * SECOND);
    expect(held(cluster)).toEqual([]);
  });

  it('is left alone if another store is also slow, or if its score is below 100', () => {
    const cluster = new ModelCluster({ layout: SEED });
    slow(cluster, 2, 100);
    slow(cluster, 3, 80);
    cluster.advanceTime(5 * SECOND);
    slow(cluster, 3, 1);
    slow(cluster, 2, 99);
    cluster.advanceTime(5 * SECOND);
    expect([cluster.leaderCounts(), held(cluster)]).toEqual([[6, 6, 6, 6], []]);
  });
});

it('moves leaders off a store that reports it is about to stop', () => {
  const cluster = new ModelCluster({ layout: SEED });
  cluster.stats.set(4, { ...STATS, isStopping: true });
  cluster.advanceTime(5 * SECOND);
  expect(cluster.leaderCounts()[3]).toBe(0);
  expect(cluster.started[0]?.desc).toBe('evict-stopping-store-scheduler');
});

describe('a store that is being removed', () => {
  it('transfers its leaders, moves all its peers to the other stores, and becomes Tombstone', () => {
    const cluster = new ModelCluster({ layout: SEED });
    cluster.applyCommands({ kind: 'change-store', storeId: 4, change: { state: 'Offline', nodeState: 'Removing' } });
    cluster.advanceTime(10 * SECOND);
    expect(cluster.peerCounts()).toEqual([24, 24, 24, 0]);
    expect(cluster.store(4).state).toBe('Tombstone');
    expect(new Set(cluster.started.map(({ desc }) => desc))).toEqual(
      new Set(['replace-rule-offline-peer', 'replace-rule-offline-leader-peer']),
    );
    expect(cluster.regions.every(({ region }) => region.peers.every(({ role }) => role === 'Voter'))).toBe(true);
  });

  it('moves large regions 3 peers at a time, one per target, every 4 seconds', () => {
    const cluster = new ModelCluster({ layout: SEED, sizeMib: 96 });
    cluster.applyCommands(
      { kind: 'change-store', storeId: 4, change: { state: 'Offline', nodeState: 'Removing' } },
      { kind: 'limit-store', storeId: 4, limit: { 'remove-peer': 1e8 } },
    );
    cluster.advanceTime(3 * SECOND);
    expect(cluster.started).toHaveLength(3);
    cluster.advanceTime(4 * SECOND);
    expect(cluster.started).toHaveLength(6);
  });

  it('keeps its peers while the replica limit is 0', () => {
    const cluster = new ModelCluster({ layout: SEED });
    applySettings(cluster, { 'schedule.replica-schedule-limit': 0 });
    cluster.applyCommands({ kind: 'change-store', storeId: 4, change: { state: 'Offline', nodeState: 'Removing' } });
    cluster.advanceTime(10 * SECOND);
    expect(cluster.peerCounts()[3]).toBe(18);
  });

  it('keeps its peers if no other store can take them', () => {
    const cluster = new ModelCluster({
      layout: SEED.map((_, index) => [1, 2, 3].map((id) => ((id + index) % 3) + 1)),
      stores: 3,
    });
    cluster.applyCommands({ kind: 'change-store', storeId: 3, change: { state: 'Offline', nodeState: 'Removing' } });
    cluster.advanceTime(10 * SECOND);
    expect(cluster.started).toEqual([]);
  });
});

describe('the peers of a dead store', () => {
  it('are rebuilt elsewhere once the store is Down and the region leaders report them as down', () => {
    const cluster = new ModelCluster({ layout: SEED });
    cluster.kill(2);
    cluster.advanceTime(25 * SECOND);
    cluster.skipTime(storeDownMs - 35 * SECOND);
    cluster.reportDown(2);
    cluster.advanceTime(5 * SECOND);
    expect(cluster.started).toEqual([]);
    cluster.advanceTime(60 * SECOND);
    expect(cluster.peerCounts()).toEqual([24, 0, 24, 24]);
    expect(new Set(cluster.started.map(({ desc }) => desc))).toEqual(new Set(['replace-rule-down-peer']));
  });

  it('stay in place while only PD considers the store Down', () => {
    const cluster = new ModelCluster({ layout: SEED });
    cluster.kill(2);
    cluster.advanceTime(25 * SECOND);
    cluster.skipTime(storeDownMs);
    cluster.advanceTime(25 * SECOND);
    expect(cluster.started).toEqual([]);
  });
});

describe('balance-region', () => {
  it.each([0, 1, 15])('fills a new store, with regions of %i MiB (0 means unknown)', (sizeMib) => {
    const cluster = new ModelCluster({ layout: SEED.map(() => [1, 2, 3]), stores: 4, sizeMib });
    cluster.advanceTime(120 * SECOND);
    const peers = cluster.peerCounts();
    expect(Math.max(...peers) - Math.min(...peers)).toBeLessThanOrEqual(3);
    expect(cluster.started.some(({ desc }) => desc === 'balance-region-scheduler')).toBe(true);
  });

  it('moves nothing to a store that is low on space', () => {
    const cluster = new ModelCluster({ layout: SEED.map(() => [1, 2, 3]), stores: 4 });
    cluster.stats.set(4, { ...STATS, available: 7 * 2 ** 30 });
    cluster.advanceTime(60 * SECOND);
    expect(cluster.peerCounts()[3]).toBe(0);
  });
});
