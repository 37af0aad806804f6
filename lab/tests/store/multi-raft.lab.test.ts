import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../subjects/tikv/profiles.js';
import { until } from '../../../tests/support/until.js';
import { openStorage, type RaftStorage } from '../../raft/storage.js';
import { buildSeedLayout, type PeerMeta, regionKey } from '../../store/layout.js';
import { createLog } from '../../store/log.js';
import { createStoreMetrics } from '../../store/metrics.js';
import { createMultiRaft, type MultiRaft } from '../../store/multi-raft.js';
import { loadStoredPeers } from '../../store/peers-on-disk.js';
import { RegionPeer } from '../../store/region-peer.js';
import { writeSeedLogs } from '../../store/seed.js';
import type { RaftEnvelope } from '../../store/store-frames.js';

/** Three stores in one process, with two regions. Messages to or from a store in `cutOff` are dropped. */
const layout = buildSeedLayout({ storeIds: [1, 2, 3], regions: 2 });
const [first, second] = layout.map(({ meta }) => meta.id) as [number, number];

let dir: string;
let now: number;
let disks: RaftStorage[];
const stores = new Map<number, MultiRaft>();
const cutOff = new Set<number>();
let delivered = 0;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'medic-multi-raft-'));
  now = 0;
  disks = [];
  cutOff.clear();
  for (const storeId of [1, 2, 3]) stores.set(storeId, await startStore(storeId));
  const firstLeaders = new Map(layout.map(({ meta, firstLeader }) => [meta.id, firstLeader.id]));
  for (const store of stores.values()) store.runInitialElections(firstLeaders);
  await until(
    'both regions are led as laid out',
    () => (isServingRegion(1, first) && isServingRegion(2, second)) || undefined,
  );
});

afterEach(async () => {
  for (const store of stores.values()) store.stop();
  for (const disk of disks) await disk.close();
  rmSync(dir, { recursive: true });
});

async function startStore(storeId: number): Promise<MultiRaft> {
  const { storage } = await openStorage({ dir: join(dir, String(storeId)) });
  disks.push(storage);
  const groups = await writeSeedLogs(storage, { regions: layout.map(({ meta }) => meta), storeId });
  const times = PROFILES.fast.cluster;
  const monotonicMs = () => now + performance.now();
  const { places, gone } = loadStoredPeers(groups);
  return createMultiRaft({
    peers: places.map(
      (placement) => new RegionPeer({ ...placement, storeId, times, random: Math.random, monotonicMs }),
    ),
    gone,
    createPeer: () => {
      throw new Error('nobody adds a peer here');
    },
    disk: storage,
    send: (to, envelope) => deliver({ from: storeId, to, letter: envelope }),
    flush: () => undefined,
    isReachable: () => true,
    monotonicMs,
    times,
    random: Math.random,
    onTick: () => undefined,
    onChange: () => undefined,
    onMembershipChange: () => undefined,
    onLeaderMissing: () => undefined,
    onFatal: (error) => {
      throw error;
    },
    log: createLog({ now: () => new Date(), write: () => undefined }),
    metrics: createStoreMetrics({ version: 'test' }),
  });
}

function deliver({ from, to, letter }: { from: number; to: number; letter: RaftEnvelope }): void {
  delivered += 1;
  if (cutOff.has(from) || cutOff.has(to)) return stores.get(from)!.reportUnreachable(to);
  setImmediate(() => stores.get(to)!.step(letter, from));
}

function isServingRegion(storeId: number, regionId: number): boolean {
  return stores.get(storeId)!.region(regionId)!.isServing;
}

describe('many regions in one store', () => {
  it('hand leadership to the intended first leader when another peer won, but only once', async () => {
    cutOff.add(1);
    const heir = await until('another store leads', () => [2, 3].find((id) => isServingRegion(id, first)), {
      deadlineMs: 10_000,
    });
    cutOff.clear();
    await until('store 1 follows', () => stores.get(1)!.region(first)!.node.leader ?? undefined);
    expect(isServingRegion(heir, first)).toBe(true);
    stores.get(heir)!.runInitialElections(new Map([[first, layout[0]!.firstLeader.id]]));
    await until('store 1 leads again', () => isServingRegion(1, first) || undefined);
  });

  it('serve a write and a read through the leader', async () => {
    const key = regionKey(0, '-a');
    expect(await stores.get(1)!.write(first, { key, value: '1' })).toEqual({ ok: true, value: null });
    expect(await stores.get(1)!.read(first, key)).toEqual({ ok: true, value: '1' });
  });

  it('respond with NotLeader and a leader hint on a follower', async () => {
    const leaderPeer = layout[0]!.meta.peers[0]!.id;
    const refused = { ok: false, error: { kind: 'NotLeader', leaderPeer } };
    await until('the follower knows its leader', () => stores.get(3)!.region(first)!.node.leader ?? undefined);
    expect(await stores.get(3)!.read(first, regionKey(0))).toEqual(refused);
    expect(await stores.get(3)!.write(first, { key: regionKey(0), value: '' })).toEqual(refused);
  });

  it('respond with RegionNotFound and KeyNotInRegion', async () => {
    expect(await stores.get(1)!.read(9_999, 'a')).toEqual({ ok: false, error: { kind: 'RegionNotFound' } });
    expect(await stores.get(1)!.read(first, regionKey(1))).toEqual({ ok: false, error: { kind: 'KeyNotInRegion' } });
  });

  it('refuse a read on a leader that was paused for longer than its lease', async () => {
    expect(await stores.get(1)!.read(first, regionKey(0))).toMatchObject({ ok: true });
    now += 60_000;
    expect(await stores.get(1)!.read(first, regionKey(0))).toMatchObject({ ok: false });
  });

  it('do not flood an unreachable peer with messages', async () => {
    cutOff.add(3);
    await stores.get(1)!.write(first, { key: regionKey(0), value: '1' });
    const deliveredBefore = delivered;
    const { node } = stores.get(3)!.region(first)!;
    const tick = node.tick.bind(node);
    let ticks = 0;
    node.tick = () => {
      ticks += 1;
      tick();
    };
    await until(
      'store 3 gives up on its leader',
      () => stores.get(3)!.region(first)!.node.leader === null || undefined,
      {
        deadlineMs: 10_000,
      },
    );
    const messagesPerTick = (delivered - deliveredBefore) / ticks;
    expect(messagesPerTick).toBeLessThan(40);
  });

  it('respond with StaleCommand to a write whose leader was partitioned, and keep acknowledged writes', async () => {
    const key = regionKey(0, '-b');
    await stores.get(1)!.write(first, { key, value: 'kept' });
    cutOff.add(1);
    const lost = stores.get(1)!.write(first, { key, value: 'lost' });
    expect(await lost).toEqual({ ok: false, error: { kind: 'StaleCommand' } });
    const heir = await until('another store leads', () => [2, 3].find((id) => isServingRegion(id, first)), {
      deadlineMs: 10_000,
    });
    expect(await stores.get(heir)!.read(first, key)).toEqual({ ok: true, value: 'kept' });
  });

  it('truncate a long log, and use a snapshot to catch up a peer that missed all of it', async () => {
    cutOff.add(3);
    const leader = stores.get(1)!;
    for (let i = 0; i < 300; i += 1) await leader.write(first, { key: regionKey(0, `-${i % 10}`), value: String(i) });
    // The leader keeps its log for the lagging follower. The up-to-date follower truncates its own log.
    expect(leader.region(first)!.node.snapshotIndex).toBe(5);
    await until('the follower truncated', () => stores.get(2)!.region(first)!.node.snapshotIndex > 250 || undefined);
    const { meta } = leader.region(first)!;
    const [leads, follows] = meta.peers as [PeerMeta, PeerMeta];
    leader.executeOperatorStep({
      ...meta,
      regionId: first,
      leader: leads.id,
      kind: 'transfer leader',
      targets: [follows],
    });
    await until('store 2 leads', () => isServingRegion(2, first) || undefined);
    cutOff.clear();
    const returned = stores.get(3)!.region(first)!;
    await until('store 3 has it all', () => returned.state.get(regionKey(0, '-9')) === '299' || undefined);
    expect(returned.node.snapshotIndex).toBeGreaterThan(250);
  });
});
