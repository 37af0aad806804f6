import { beforeEach, describe, expect, it } from '@jest/globals';
import { PROFILES } from '../../../../subjects/tikv/profiles.js';
import type { Peer, RegionReport } from '../../../pd/model.js';
import { addPeer, leaveJoint, movePeer, removePeer, transferLeader } from '../../../pd/schedule/build.js';
import { StoreLimits } from '../../../pd/schedule/limits.js';
import type { Operator, OperatorDraft } from '../../../pd/schedule/operator.js';
import { OperatorController } from '../../../pd/schedule/operators.js';
import type { StoreCommand } from '../../../pd/schedule/store-command.js';
import { getScheduleTimings } from '../../../pd/schedule/times.js';
import { buildRegionReport } from '../samples.js';

const times = getScheduleTimings(PROFILES.real.cluster);
const REGION = buildRegionReport({ id: 2, range: ['', ''], version: 3, confVer: 5, term: 6 });
const NEW_PEER = { storeId: 4, peerId: 99 };

let nowMs: number;
let known: RegionReport;
let sent: StoreCommand[];
let dead: number[];
let operators: OperatorController;

beforeEach(() => {
  [nowMs, known, sent, dead] = [1_000_000, REGION, [], []];
  const limits = new StoreLimits({ minuteMs: times.limitMinuteMs, state: () => ({ limits: {} }), nowMs: () => nowMs });
  operators = new OperatorController({
    times,
    limits,
    region: (id) => (id === known.region.id ? known : undefined),
    isAlive: (storeId) => !dead.includes(storeId),
    nowNs: () => BigInt(nowMs) * 1_000_000n,
    send: (order) => sent.push(order),
    onChange: () => undefined,
  });
});

const operatorOptions = { desc: 'test', kinds: ['region'], priority: 'balance', report: REGION } as const;
const transfer = (to = 2): OperatorDraft => transferLeader({ ...operatorOptions, kinds: ['leader'] }, { to });
const move = (from = 3): OperatorDraft => movePeer(operatorOptions, { from, to: NEW_PEER, newLeader: 2, joint: 'on' })!;

/** Delivers a region heartbeat with different peers or a different leader. */
function deliverHeartbeat({
  peers = known.region.peers,
  confVer = known.region.epoch.confVer,
  leader = 1,
  pending = [] as number[],
  version = 3,
}): void {
  const region = { ...known.region, peers, epoch: { confVer, version } };
  known = {
    ...known,
    region,
    leader: peers.find(({ storeId }) => storeId === leader) ?? null,
    pendingPeers: peers.filter(({ storeId }) => pending.includes(storeId)),
  };
  operators.handleHeartbeat(known);
}

function advanceTime(ms: number): void {
  nowMs += ms;
  operators.push();
}

const commands = () => sent.map(({ command }) => command);
const getLastOperator = (): Operator => operators.records.at(-1)!;
const withPeerOnStoreFour = (role: Peer['role']): Peer[] => [...REGION.region.peers, { id: 99, storeId: 4, role }];

describe('an operator', () => {
  it("is sent to the leader's store with PD's view of the region, and succeeds once the region reflects it", () => {
    expect(operators.add(transfer())).toBe('added');
    expect(sent).toEqual([
      {
        storeId: 1,
        regionId: 2,
        epoch: { confVer: 5, version: 3 },
        target: { id: 21, storeId: 1, role: 'Voter' },
        command: { kind: 'transfer-leader', peer: { id: 22, storeId: 2, role: 'Voter' }, peers: [] },
      },
    ]);
    deliverHeartbeat({ leader: 2 });
    expect([getLastOperator().status, operators.running]).toEqual(['SUCCESS', []]);
  });

  it('moves a voter in four steps: add a learner, enter the joint state, leave it, remove the old peer', () => {
    operators.add(move());
    deliverHeartbeat({ peers: withPeerOnStoreFour('Learner'), confVer: 6 });
    deliverHeartbeat({
      peers: withPeerOnStoreFour('IncomingVoter').map((peer) =>
        peer.storeId === 3 ? { ...peer, role: 'DemotingVoter' } : peer,
      ),
      confVer: 8,
    });
    deliverHeartbeat({
      peers: withPeerOnStoreFour('Voter').map((peer) => (peer.storeId === 3 ? { ...peer, role: 'Learner' } : peer)),
      confVer: 10,
    });
    deliverHeartbeat({ peers: withPeerOnStoreFour('Voter').filter(({ storeId }) => storeId !== 3), confVer: 11 });
    expect(commands()).toEqual([
      { kind: 'change-peers', changes: [{ type: 'AddLearnerNode', peer: { id: 99, storeId: 4, role: 'Learner' } }] },
      {
        kind: 'change-peers',
        changes: [
          { type: 'AddNode', peer: { id: 99, storeId: 4, role: 'Voter' } },
          { type: 'AddLearnerNode', peer: { id: 23, storeId: 3, role: 'Learner' } },
        ],
      },
      { kind: 'change-peers', changes: [] },
      { kind: 'change-peers', changes: [{ type: 'RemoveNode', peer: { id: 23, storeId: 3, role: 'Learner' } }] },
    ]);
    expect(getLastOperator().status).toBe('SUCCESS');
  });

  it('continues when a store enters and leaves the joint state between heartbeats', () => {
    operators.add(move());
    deliverHeartbeat({ peers: withPeerOnStoreFour('Learner'), confVer: 6 });
    deliverHeartbeat({
      peers: withPeerOnStoreFour('Voter').map((peer) => (peer.storeId === 3 ? { ...peer, role: 'Learner' } : peer)),
      confVer: 10,
    });
    expect(commands().at(-1)).toMatchObject({ changes: [{ type: 'RemoveNode' }] });
  });

  it("transfers the leader before the joint change if the leader's peer is being removed", () => {
    operators.add(move(1));
    deliverHeartbeat({ peers: withPeerOnStoreFour('Learner'), confVer: 6 });
    expect(commands().at(-1)).toMatchObject({ kind: 'transfer-leader', peer: { storeId: 2 } });
    deliverHeartbeat({ leader: 2 });
    expect(sent.at(-1)).toMatchObject({
      storeId: 2,
      command: { changes: [{ type: 'AddNode' }, { type: 'AddLearnerNode' }] },
    });
  });

  it('uses two simple changes when joint consensus is off', () => {
    expect(
      movePeer(operatorOptions, { from: 3, to: NEW_PEER, newLeader: null, joint: 'off' })?.steps.map(
        ({ kind }) => kind,
      ),
    ).toEqual(['add-learner', 'promote-learner', 'remove-peer']);
  });

  it('promotes a learner only once it has its data', () => {
    operators.add(addPeer(operatorOptions, { ...NEW_PEER, role: 'Voter' }));
    deliverHeartbeat({ peers: withPeerOnStoreFour('Learner'), confVer: 6, pending: [4] });
    expect(commands().at(-1)).toMatchObject({ changes: [{ type: 'AddLearnerNode' }] });
    deliverHeartbeat({});
    expect(commands().at(-1)).toMatchObject({ changes: [{ type: 'AddNode' }] });
  });

  it('is resent on every heartbeat, and otherwise every 2 or 5 seconds', () => {
    operators.add(transfer());
    deliverHeartbeat({});
    expect(sent).toHaveLength(2);
    advanceTime(1_500);
    expect(sent).toHaveLength(2);
    advanceTime(500);
    expect(sent).toHaveLength(3);
    operators.cancel(2, 'enough');
    operators.add(move());
    advanceTime(4_500);
    expect(sent).toHaveLength(4);
    advanceTime(500);
    expect(sent).toHaveLength(5);
  });

  it('sends each step to the current leader', () => {
    operators.add(removePeer(operatorOptions, { from: 3, newLeader: null })!);
    deliverHeartbeat({ leader: 2 });
    expect(sent.map(({ storeId }) => storeId)).toEqual([1, 2]);
  });

  it('times out after 60 s for a transfer and after 10 min for adding a peer', () => {
    operators.add(transfer());
    advanceTime(60_000);
    expect(operators.has(2)).toBe(true);
    advanceTime(2_500);
    expect(getLastOperator().status).toBe('TIMEOUT');
    operators.add(move());
    advanceTime(600_000);
    expect(operators.has(2)).toBe(true);
    advanceTime(6_000);
    expect(getLastOperator().status).toBe('TIMEOUT');
  });

  it('gets longer timeouts for a region larger than 100 MiB', () => {
    operators.add({ ...move(), report: { ...REGION, approximateSize: 148 } });
    expect(operators.running[0]?.timeoutMs).toEqual([888_000, 264_000, 264_000, 88_000]);
  });

  it.each([
    ['conf_ver grew more than the steps explain', () => deliverHeartbeat({ confVer: 6 })],
    ['the region was split', () => deliverHeartbeat({ version: 4 })],
    [
      'another peer is on the store',
      () => deliverHeartbeat({ peers: [...REGION.region.peers, { id: 7, storeId: 4, role: 'Learner' }] }),
    ],
  ])('is cancelled when %s', (_why, happens) => {
    operators.add(move());
    happens();
    expect([getLastOperator().status, getLastOperator().reason]).toEqual(['CANCEL', expect.any(String)]);
  });

  it('is cancelled when its target is Down, when it would remove the leader, and when the region is gone', () => {
    operators.add(move());
    dead = [4];
    deliverHeartbeat({});
    expect(getLastOperator().reason).toBe('target store is down or gone');
    operators.add(removePeer(operatorOptions, { from: 3, newLeader: null })!);
    deliverHeartbeat({ leader: 3 });
    expect(getLastOperator().reason).toBe('cannot remove leader peer');
    operators.add(transfer());
    known = buildRegionReport({ id: 3, range: ['', ''], version: 9 });
    advanceTime(2_000);
    expect(getLastOperator().reason).toBe('region not found');
  });

  it('tolerates conf_ver growing less than expected', () => {
    operators.add(move());
    deliverHeartbeat({ peers: withPeerOnStoreFour('Learner'), confVer: 5 });
    expect(operators.has(2)).toBe(true);
  });
});

describe("a leader's operators", () => {
  it('are limited to one per region, and only a higher priority replaces a running one', () => {
    operators.add(transfer());
    expect(operators.add(transfer(3))).toBe('region-busy');
    expect(operators.add({ ...transfer(3), priority: 'repair' })).toBe('added');
    expect(operators.add({ ...transfer(2), priority: 'repair' })).toBe('region-busy');
    expect(operators.add({ ...transfer(2), priority: 'admin' })).toBe('added');
    expect(operators.records.map(({ status }) => status)).toEqual(['REPLACE', 'REPLACE']);
  });

  it('do not start for a region that changed or is gone', () => {
    const old = { ...REGION, region: { ...REGION.region, epoch: { confVer: 4, version: 3 } } };
    expect(operators.add({ ...transfer(), report: old })).toBe('region-changed');
    expect(operators.add({ ...transfer(), report: buildRegionReport({ id: 9, range: ['', ''], version: 1 }) })).toBe(
      'region-gone',
    );
  });

  it('are kept for 10 minutes after they finish', () => {
    operators.add(transfer());
    operators.cancel(2, 'enough');
    advanceTime(599_000);
    expect(operators.records).toHaveLength(1);
    advanceTime(2_000);
    expect(operators.records).toEqual([]);
  });

  it('take a region out of an abandoned joint state', () => {
    known = {
      ...REGION,
      region: {
        ...REGION.region,
        peers: REGION.region.peers.map((peer) => (peer.storeId === 3 ? { ...peer, role: 'DemotingVoter' } : peer)),
      },
    };
    operators.add(leaveJoint({ ...operatorOptions, report: known }, null)!);
    expect(commands()).toEqual([{ kind: 'change-peers', changes: [] }]);
    deliverHeartbeat({ leader: 3 });
    expect(getLastOperator().reason).toBe('cannot demote leader peer');
    expect(leaveJoint({ ...operatorOptions, report: known }, 2)?.steps.map(({ kind }) => kind)).toEqual([
      'transfer-leader',
      'leave-joint',
    ]);
  });
});

describe('store limits', () => {
  const sized = (approximateSize: number): OperatorDraft => ({ ...move(), report: { ...REGION, approximateSize } });
  let perMinute: number;
  const limits = () => {
    perMinute = 15;
    const each = () => ({ 'add-peer': perMinute, 'remove-peer': perMinute });
    return new StoreLimits({
      minuteMs: 60_000,
      state: () => ({ limits: { 3: each(), 4: each() } }),
      nowMs: () => nowMs,
    });
  };

  it('allow one large region, and the next after 4 s', () => {
    const bucket = limits();
    expect([bucket.tryCharge(sized(96)), bucket.tryCharge(sized(96)), bucket.hasCapacity(4, 'add-peer')]).toEqual([
      true,
      false,
      false,
    ]);
    nowMs += 3_900;
    expect(bucket.tryCharge(sized(96))).toBe(false);
    nowMs += 200;
    expect(bucket.tryCharge(sized(96))).toBe(true);
  });

  it('allow five regions of up to 20 MiB at once, and do not count empty regions', () => {
    const bucket = limits();
    expect(Array.from({ length: 6 }, () => bucket.tryCharge(sized(20)))).toEqual([true, true, true, true, true, false]);
    expect(bucket.tryCharge(sized(1))).toBe(true);
  });

  it('reset when changed, and allow a burst of 3 at 200 per minute', () => {
    const bucket = limits();
    expect([bucket.tryCharge(sized(96)), bucket.tryCharge(sized(96))]).toEqual([true, false]);
    perMinute = 200;
    expect(Array.from({ length: 4 }, () => bucket.tryCharge(sized(96)))).toEqual([true, true, true, false]);
  });
});
