import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { until } from '../../../tests/support/until.js';
import { createEmptyRestored } from '../../raft/restored.js';
import { listPeerRoles, StoresInProcess } from './stores-in-process.js';

/** Region 10 has peers 11, 12 and 13 on stores 1, 2 and 3; stores 4 and 5 are empty. */
const REGION = 10;
let stores: StoresInProcess;

beforeEach(async () => {
  stores = await StoresInProcess.start({ storeIds: [1, 2, 3, 4, 5], regions: 1, tickMs: 20 });
  await until('store 1 leads', () => stores.peer(1, REGION)?.isServing || undefined, { deadlineMs: 10_000 });
  await stores.put(REGION, '-a', 'before');
});

afterEach(() => stores.stop());

const peerOn = (storeId: number, id: number) => ({ id, storeId });
const addLearner = async (storeId: number, id: number) => {
  await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(storeId, id) }]);
  await stores.waitForMembers(REGION, ['1:Voter', '2:Voter', '3:Voter', `${storeId}:Learner`]);
};
const waitForData = (storeId: number, value: string) =>
  until(
    `store ${storeId} has ${value}`,
    () => stores.peer(storeId, REGION)?.state.get(stores.key(REGION, '-a')) === value || undefined,
    { deadlineMs: 10_000, seen: () => stores.describeRegion(REGION) },
  );
const waitForPeerRemoval = (storeId: number) =>
  until(`store ${storeId} has no peer`, () => stores.peer(storeId, REGION) === undefined || undefined, {
    deadlineMs: 10_000,
    seen: () => stores.describeRegion(REGION),
  });
const replacePeer = async (from: number, oldId: number, to: number, newId: number) => {
  await addLearner(to, newId);
  await waitForData(to, 'before');
  await stores.changePeers(REGION, [
    { kind: 'add-voter', peer: peerOn(to, newId) },
    { kind: 'add-learner', peer: peerOn(from, oldId) },
  ]);
  const stay = [1, 2, 3].filter((id) => id !== from).map((id) => `${id}:Voter`);
  await stores.waitForMembers(REGION, [...stay, `${from}:DemotingVoter`, `${to}:IncomingVoter`]);
  await stores.changePeers(REGION, []);
  await stores.waitForMembers(REGION, [...stay, `${from}:Learner`, `${to}:Voter`]);
  await stores.changePeers(REGION, [{ kind: 'remove', peer: peerOn(from, oldId) }]);
  await stores.waitForMembers(REGION, [...stay, `${to}:Voter`]);
};

describe('a region whose members change', () => {
  it('creates a new peer with the data, and reports each step to PD immediately', async () => {
    await addLearner(4, 1001);
    await waitForData(4, 'before');
    expect(stores.peer(4, REGION)).toMatchObject({ peerId: 1001, self: { role: 'Learner' } });
    expect(stores.onDisk(4, REGION)?.note).toBe('{"peer":1001,"since":4}');
    expect(stores.urged).toEqual(['10:4']);
    await stores.put(REGION, '-a', 'after');
    await waitForData(4, 'after');
  });

  it('gives the new peer the current region state, not the initial snapshot', async () => {
    await addLearner(4, 1001);
    await waitForData(4, 'before');
    expect(stores.peer(4, REGION)!.node.snapshotIndex).toBeGreaterThan(5);
  });

  it('moves a voter to another store, and destroys the old peer once all remaining members know', async () => {
    await replacePeer(3, 13, 4, 1001);
    await waitForPeerRemoval(3);
    expect(stores.onDisk(3, REGION)).toEqual({ ...createEmptyRestored(), note: '{"peer":13,"since":3,"gone":true}' });
    expect(stores.urged).toEqual(['10:4', '10:6', '10:8', '10:9']);
    await stores.put(REGION, '-a', 'after');
    await waitForData(4, 'after');
    expect(await stores.raft(3).read(REGION, stores.key(REGION, '-a'))).toMatchObject({
      error: { kind: 'RegionNotFound' },
    });
  });

  it('does not recreate a destroyed peer for a late message, even after a restart', async () => {
    await replacePeer(3, 13, 4, 1001);
    await waitForPeerRemoval(3);
    const late = { type: 'heartbeat', from: '11', to: '13', term: 1, commit: 5, sentAt: 1 } as const;
    const deliverLate = async () => {
      stores.deliver({ from: 1, to: 3, letter: { regionId: REGION, confVer: 8, message: late } });
      await new Promise(setImmediate);
      await new Promise(setImmediate);
      expect([stores.peer(3, REGION), stores.raft(3).waiting]).toEqual([undefined, 0]);
    };
    await deliverLate();
    stores.crash(3);
    stores.boot(3);
    await deliverLate();
  });

  it('re-adds a store under a new peer ID after the old peer is gone', async () => {
    await replacePeer(3, 13, 4, 1001);
    await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(3, 1002) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter', '4:Voter', '3:Learner']);
    await until('peer 1002', () => stores.peer(3, REGION)?.peerId === 1002 || undefined, {
      deadlineMs: 10_000,
      seen: () => stores.describeRegion(REGION),
    });
    await waitForData(3, 'before');
  });

  it('destroys a peer that was removed while its store was down', async () => {
    stores.crash(3);
    await stores.changePeers(REGION, [{ kind: 'remove', peer: peerOn(3, 13) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter']);
    stores.boot(3);
    await waitForPeerRemoval(3);
  });

  it('keeps a removed peer while a voter may still need it', async () => {
    stores.cutOff.add(2);
    await stores.changePeers(REGION, [{ kind: 'remove', peer: peerOn(3, 13) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter']);
    // Store 2 is partitioned and does not know that peer 13 was removed. If the leader failed now, store 2 would still
    // need the vote of peer 13 to win an election.
    await until('store 3 asks', () => stores.peer(3, REGION)?.isMember === false || undefined);
    const questionsBefore = stores.questions;
    await until('ten more questions', () => stores.questions >= questionsBefore + 10 || undefined);
    expect(stores.peer(3, REGION)).toBeDefined();
    stores.cutOff.delete(2);
    await waitForPeerRemoval(3);
  });

  it('replaces an old peer with a newer one once PD confirms it, even while a voter may still need the old one', async () => {
    await stores.changePeers(REGION, [{ kind: 'add-voter', peer: peerOn(4, 1001) }]);
    await waitForData(4, 'before');
    await stores.changePeers(REGION, [{ kind: 'add-voter', peer: peerOn(5, 1002) }]);
    await waitForData(5, 'before');
    for (const id of [2, 3]) stores.cutOff.add(id);
    await stores.changePeers(REGION, [{ kind: 'remove', peer: peerOn(3, 13) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter', '4:Voter', '5:Voter']);
    stores.cutOff.delete(3);
    await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(3, 1003) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter', '4:Voter', '5:Voter', '3:Learner']);
    const questionsBefore = stores.questions;
    await until('twenty more questions', () => stores.questions >= questionsBefore + 20 || undefined);
    expect(stores.peer(3, REGION)?.peerId).toBe(13);
    const { meta } = await stores.leader(REGION);
    stores.pd = () => meta;
    await until('peer 1003', () => stores.peer(3, REGION)?.peerId === 1003 || undefined, {
      deadlineMs: 5_000,
      seen: () => stores.describeRegion(REGION),
    });
    await waitForData(3, 'before');
  });

  it('drops a leaderless peer when PD reports that the region no longer includes it', async () => {
    stores.cutOff.add(3);
    await stores.changePeers(REGION, [{ kind: 'remove', peer: peerOn(3, 13) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter']);
    expect(stores.peer(3, REGION)).toBeDefined();
    const { meta } = await stores.leader(REGION);
    stores.pd = () => meta;
    await waitForPeerRemoval(3);
  });

  it('keeps a leaderless peer when PD still lists it, has an older view or does not know the region', async () => {
    const { meta } = await stores.leader(REGION);
    const answers = [{ ...meta, confVer: 9 }, { ...meta, peers: meta.peers.slice(0, 2) }, null];
    const queried = new Set<unknown>();
    stores.cutOff.add(3);
    stores.pd = () => {
      const next = answers[queried.size % answers.length] ?? null;
      queried.add(queried.size);
      return next;
    };
    await until('PD was asked for each', () => queried.size >= 2 * answers.length || undefined, { deadlineMs: 20_000 });
    expect(stores.peer(3, REGION)).toBeDefined();
  });

  it('keeps a peer that is waiting for its data when PD does not know of it yet', async () => {
    const { meta: before } = await stores.leader(REGION);
    let queryCount = 0;
    await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(4, 1001) }]);
    await until('the peer is made', () => stores.onDisk(4, REGION) !== undefined || undefined, { everyMs: 1 });
    stores.crash(4);
    for (const id of [1, 2, 3]) stores.cutOff.add(id);
    stores.boot(4);
    stores.pd = (_, storeId) => {
      if (storeId === 4) queryCount += 1;
      return before;
    };
    await until('PD was asked a few times', () => queryCount >= 3 || undefined, { deadlineMs: 20_000 });
    expect(stores.onDisk(4, REGION)?.note).toBe('{"peer":1001,"since":4}');
    for (const id of [1, 2, 3]) stores.cutOff.delete(id);
    await waitForData(4, 'before');
  });

  it('keeps a consistent membership when all stores crash during a change', async () => {
    await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(4, 1001) }]);
    for (const id of [1, 2, 3, 4]) stores.crash(id);
    for (const id of [1, 2, 3, 4]) stores.boot(id);
    const { meta } = await stores.leader(REGION);
    expect([3, 4]).toContain(meta.confVer);
    await until('all say the same', () => {
      const views = [1, 2, 3].map(
        (id) => `${stores.peer(id, REGION)!.meta.confVer} ${listPeerRoles(stores.peer(id, REGION)!)}`,
      );
      return new Set(views).size === 1 || undefined;
    });
  });
});

describe('a command from PD', () => {
  it('is dropped when the epoch differs or another peer is the leader', async () => {
    const { meta } = await stores.leader(REGION);
    const order = {
      regionId: REGION,
      kind: 'change peer' as const,
      changes: [{ kind: 'add-learner' as const, peer: peerOn(4, 1001) }],
      confVer: meta.confVer,
      version: meta.version,
      leader: 11,
    };
    stores.raft(1).executeOperatorStep({ ...order, confVer: 2 });
    stores.raft(1).executeOperatorStep({ ...order, version: 99 });
    stores.raft(1).executeOperatorStep({ ...order, leader: 12 });
    stores.raft(2).executeOperatorStep(order);
    stores.raft(1).executeOperatorStep({ ...order, regionId: 99 });
    const refusals = (id: number) =>
      stores.log(id).flatMap((line) => /failed to change peer.*\[err="?([^"\]]+)/.exec(line)?.[1] ?? []);
    expect(refusals(1)).toEqual(['epoch not match', 'epoch not match', 'mismatch peer id', 'region not found']);
    expect(refusals(2)).toEqual(['not leader']);
    await stores.put(REGION, '-a', 'after');
    expect(await stores.members(REGION)).toEqual(['1:Voter', '2:Voter', '3:Voter']);
  });

  it('transfers leadership to a reachable candidate, never to an unreachable one', async () => {
    stores.crash(2);
    await stores.transfer(REGION, [2]);
    expect(stores.log(1).at(-1)).toContain('no target is reachable');
    await stores.transfer(REGION, [2, 3]);
    await until('store 3 leads', () => stores.peer(3, REGION)?.isServing || undefined, { deadlineMs: 10_000 });
  });

  it('does not make a learner the leader', async () => {
    await addLearner(4, 1001);
    await waitForData(4, 'before');
    await stores.transfer(REGION, [4]);
    expect(stores.log(1).at(-1)).toContain('no target is reachable');
  });

  it('does not let peers without data become the majority', async () => {
    for (const id of [4, 5]) stores.cutOff.add(id);
    await addLearner(4, 1001);
    await stores.changePeers(REGION, [{ kind: 'add-learner', peer: peerOn(5, 1002) }]);
    await stores.waitForMembers(REGION, ['1:Voter', '2:Voter', '3:Voter', '4:Learner', '5:Learner']);
    await stores.changePeers(REGION, [
      { kind: 'add-voter', peer: peerOn(4, 1001) },
      { kind: 'add-voter', peer: peerOn(5, 1002) },
      { kind: 'add-learner', peer: peerOn(2, 12) },
      { kind: 'add-learner', peer: peerOn(3, 13) },
    ]);
    expect(stores.log(1).at(-1)).toContain('unsafe to perform conf change');
  });
});
