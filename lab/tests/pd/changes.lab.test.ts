import { describe, expect, it } from '@jest/globals';
import { ChangeQueue } from '../../pd/change-queue.js';
import { checkStoreStates } from '../../pd/changes/store-state.js';
import { ProposalLostError } from '../../pd/group.js';
import { Pauses } from '../../pd/pauses.js';
import { RegionCache } from '../../pd/regions.js';
import type { PdResponse } from '../../pd/responses/response.js';
import { isChange } from '../../pd/route.js';
import { applyCommand, type Command, type PdState } from '../../pd/state.js';
import { findPreferredLeader } from '../../pd/transfer.js';
import type { PdView } from '../../pd/view.js';
import { buildClusterState, buildLeaderView, routeRequest } from './leader-view.js';
import { buildRegionReport } from './samples.js';

/**
 * A test PD leader for a cluster of four stores. It awaits `waitFor(command)` before applying each command, so that a
 * test can delay the command.
 */
class Leader {
  readonly pauses = new Pauses();
  readonly view: PdView;
  #state: PdState = buildClusterState(4);
  readonly #turns = new ChangeQueue({
    propose: (command) => this.#propose(command),
    pause: (order) => this.pauses.apply(order, this.view.nowNs),
    dropCachedRegion: () => undefined,
    handleOperatorRequest: () => Promise.resolve('done'),
  });

  constructor(readonly waitFor: (command: Command) => Promise<void> = () => Promise.resolve()) {
    this.view = Object.defineProperty(buildLeaderView({ pauses: this.pauses }), 'state', {
      get: () => this.#state,
    }) as PdView;
  }

  get state(): PdState {
    return this.#state;
  }

  async ask(request: string, body?: unknown): Promise<[number, unknown]> {
    const answer = await this.#turns.runSerially(() => routeRequest(this.view, request, body));
    return [answer.status, JSON.parse(answer.body) as unknown];
  }

  /** Runs PD's periodic store check. */
  async round(): Promise<void> {
    for (const command of checkStoreStates(this.view)) await this.#propose(command);
  }

  async #propose(command: Command): Promise<'done' | 'conflict'> {
    await this.waitFor(command);
    const { state, applied } = applyCommand(this.#state, command);
    this.#state = state;
    return applied;
  }
}

describe("changes through the leader's HTTP API", () => {
  it('are serialized, so two concurrent removals leave three stores', async () => {
    const leader = new Leader(() => new Promise((resolve) => setImmediate(resolve)));
    const answers = await Promise.all([leader.ask('DELETE /store/3'), leader.ask('DELETE /store/4')]);
    expect(answers).toEqual([
      [200, 'The store is set as Offline.'],
      [400, '[PD:core:ErrStoresNotEnough]can not remove store 4 since the number of up stores would be 2 while need 3'],
    ]);
    expect(Object.values(leader.state.stores).map(({ state }) => state)).toEqual(['Up', 'Up', 'Offline', 'Up']);
  });

  it.each([
    ['POST /store/1/weight', { leader: 2, region: 1 }, 500],
    ['POST /schedulers', { name: 'evict-leader-scheduler', store_id: 1 }, 500],
    ['POST /config', { 'schedule.leader-schedule-limit': 6 }, 400],
  ])(
    "fail %s with etcd's error when there is no quorum, and leave the state unchanged",
    async (request, body, status) => {
      const leader = new Leader(() => Promise.reject(new ProposalLostError('no majority in time')));
      const before = leader.state;
      expect(await leader.ask(request, body)).toEqual([
        status,
        '[PD:etcd:ErrEtcdKVPut]context deadline exceeded: context deadline exceeded',
      ]);
      expect(leader.state).toBe(before);
    },
  );

  it('continue to work after a lost proposal', async () => {
    let lost = false;
    const leader = new Leader(() => {
      if (lost) return Promise.resolve();
      lost = true;
      return Promise.reject(new ProposalLostError('no majority in time'));
    });
    await leader.ask('DELETE /store/3');
    expect(await leader.ask('DELETE /store/4')).toEqual([200, 'The store is set as Offline.']);
  });

  it("need no quorum for a pause, which exists only in the leader's memory", async () => {
    const leader = new Leader(() => Promise.reject(new ProposalLostError('no majority in time')));
    expect(await leader.ask('POST /schedulers/balance-leader-scheduler', { delay: 30 })).toEqual([
      200,
      'Pause or resume the scheduler successfully.',
    ]);
    expect(parseBody(routeRequest(leader.view, 'GET /schedulers?status=paused'))).toEqual(['balance-leader-scheduler']);
    const next = buildLeaderView({ state: leader.state });
    expect(parseBody(routeRequest(next, 'GET /schedulers?status=paused'))).toEqual([]);
    expect(parseBody(routeRequest(next, 'GET /schedulers'))).toContain('balance-leader-scheduler');
  });
});

describe('a store that is being removed', () => {
  it('is drained without a rate limit, and gets its old limit back if the removal is cancelled', async () => {
    const leader = new Leader();
    await leader.ask('POST /store/4/limit', { type: 'add-peer', rate: 30 });
    await leader.ask('DELETE /store/4');
    expect(leader.state.limits[4]).toEqual({ 'add-peer': 30, 'remove-peer': 100_000_000 });
    await leader.ask('POST /store/4/state?state=Up');
    expect(leader.state.limits[4]).toEqual({ 'add-peer': 30, 'remove-peer': 15 });
    expect(leader.state.stores[4]).toMatchObject({ state: 'Up', nodeState: 'Serving' });
  });

  it('becomes Tombstone only once no region has a peer on it', async () => {
    const leader = new Leader();
    for (const id of [4, 3]) await leader.ask(`DELETE /store/${id}?force`);
    expect(checkStoreStates(leader.view)).toEqual([
      { kind: 'change-store', storeId: 4, change: { state: 'Tombstone', nodeState: 'Removed' } },
    ]);
    expect(checkStoreStates({ ...leader.view, state: leader.state, regions: new RegionCache() })).toHaveLength(2);
  });

  it('is deleted with its limit and weight only once it is Tombstone', async () => {
    const leader = new Leader();
    await leader.ask('POST /store/4/weight', { leader: 0, region: 1 });
    await leader.ask('DELETE /store/4');
    await leader.ask('DELETE /stores/remove-tombstone');
    expect(leader.state.stores[4]?.state).toBe('Offline');
    await leader.round();
    expect(leader.state.stores[4]?.state).toBe('Tombstone');
    await leader.ask('DELETE /stores/remove-tombstone');
    expect([leader.state.stores[4], leader.state.limits[4], leader.state.weights[4]]).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('stays marked as destroyed when it registers again', async () => {
    const leader = new Leader();
    await leader.ask('DELETE /store/4?force');
    const again = { ...leader.state.stores[4]!, state: 'Up' as const, physicallyDestroyed: undefined };
    const { physicallyDestroyed: _gone, ...store } = again;
    const { state } = applyCommand(leader.state, { kind: 'put-store', store });
    expect(state.stores[4]).toMatchObject({ state: 'Offline', physicallyDestroyed: true });
  });
});

describe('store settings', () => {
  it("divide the store's counts by its weights, treating 0 as one millionth", async () => {
    const leader = new Leader();
    await leader.ask('POST /store/1/weight', { leader: 0.5, region: 2 });
    const status = () => (parseBody(routeRequest(leader.view, 'GET /store/1')) as { status: object }).status;
    expect(status()).toMatchObject({ leader_count: 1, leader_weight: 0.5, leader_score: 2, region_score: 5 });
    await leader.ask('POST /store/1/weight', { leader: 0, region: 1 });
    expect(status()).toMatchObject({ leader_weight: 0, leader_score: 1e6 });
  });

  it("replace the store's labels only with force", async () => {
    const leader = new Leader();
    await leader.ask('POST /store/1/label', { zone: 'z1', host: 'h1' });
    await leader.ask('POST /store/1/label', { zone: 'z2' });
    expect(leader.state.stores[1]?.labels).toEqual([
      { key: 'host', value: 'h1' },
      { key: 'zone', value: 'z2' },
    ]);
    await leader.ask('POST /store/1/label?force', { disk: 'ssd' });
    expect(leader.state.stores[1]?.labels).toEqual([{ key: 'disk', value: 'ssd' }]);
  });
});

describe('cluster settings', () => {
  it('are applied up to the first invalid one in a request', async () => {
    const leader = new Leader();
    const body = {
      'schedule.leader-schedule-limit': 8,
      'schedule.no-such-item': 1,
      'schedule.region-schedule-limit': 9,
    };
    expect(await leader.ask('POST /config', body)).toEqual([400, 'config item no-such-item not found']);
    expect(leader.state.settings).toEqual({ 'schedule.leader-schedule-limit': 8 });
  });

  it('control when a silent store becomes Down', async () => {
    const leader = new Leader();
    const stateName = () =>
      (parseBody(routeRequest(leader.view, 'GET /store/1')) as { store: { state_name: string } }).store.state_name;
    const silent = { ...leader.view, nowNs: 400_000_000_000n };
    expect((parseBody(routeRequest(silent, 'GET /store/1')) as { store: object }).store).toMatchObject({
      state_name: 'Disconnected',
    });
    await leader.ask('POST /config', { 'schedule.max-store-down-time': '3s' });
    expect(stateName()).toBe('Down');
  });

  it('with a TTL expire automatically and are not shown in the config', async () => {
    const leader = new Leader();
    await leader.ask('POST /config?ttlSecond=5', { 'schedule.leader-schedule-limit': 0 });
    expect(parseBody(routeRequest(leader.view, 'GET /config/schedule'))).toMatchObject({ 'leader-schedule-limit': 4 });
    const answerAt = (nowNs: bigint) => {
      const outcome = routeRequest({ ...leader.view, state: leader.state, nowNs }, 'POST /config', {
        'leader-schedule-limit': 6,
      });
      return parseBody(isChange(outcome) ? outcome.answer : outcome);
    };
    expect(answerAt(9_900_000_000n)).toBe('need to clean up TTL first for schedule.leader-schedule-limit');
    expect(answerAt(10_100_000_000n)).toBe('The config is updated.');
  });

  it('derive the merge key limit from the merge size limit', async () => {
    const leader = new Leader();
    await leader.ask('POST /config', { 'schedule.max-merge-region-size': 9 });
    expect(parseBody(routeRequest(leader.view, 'GET /config/schedule'))).toMatchObject({
      'max-merge-region-keys': 90_000,
    });
    expect(parseBody(routeRequest(leader.view, 'GET /regions/check/undersized-region'))).toMatchObject({ count: 0 });
    await leader.ask('POST /config', { 'schedule.max-merge-region-size': 10 });
    expect(parseBody(routeRequest(leader.view, 'GET /regions/check/undersized-region'))).toMatchObject({ count: 1 });
  });

  it('update the default rule when the replica count changes', async () => {
    const leader = new Leader();
    await leader.ask('POST /config', { 'replication.max-replicas': 5 });
    await leader.ask('POST /config', { 'replication.max-replicas': 5 });
    expect(parseBody(routeRequest(leader.view, 'GET /config/rules'))).toEqual([
      expect.objectContaining({ count: 5, version: 1 }),
    ]);
    expect(parseBody(routeRequest(leader.view, 'GET /regions/check/miss-peer'))).toMatchObject({ count: 1 });
  });
});

describe('a scheduler', () => {
  it('does not keep its pause when it is removed and added again', async () => {
    const leader = new Leader();
    await leader.ask('POST /schedulers/balance-region-scheduler', { delay: 600 });
    await leader.ask('DELETE /schedulers/balance-region-scheduler');
    await leader.ask('POST /schedulers', { name: 'balance-region-scheduler' });
    expect(parseBody(routeRequest(leader.view, 'GET /schedulers?status=paused'))).toEqual([]);
  });
});

describe('the scheduler configuration', () => {
  const EVICT = '/scheduler-config/evict-leader-scheduler';

  it('accepts a store and a batch size, and allows a store to be removed', async () => {
    const leader = new Leader();
    await leader.ask('POST /schedulers', { name: 'evict-leader-scheduler', store_id: 1 });
    await leader.ask(`POST ${EVICT}/config`, { store_id: 2, batch: 5 });
    expect(parseBody(routeRequest(leader.view, `GET ${EVICT}/list`))).toMatchObject({
      'store-id-ranges': { 1: [{ 'start-key': '', 'end-key': '' }], 2: [{ 'start-key': '', 'end-key': '' }] },
      batch: 5,
    });
    expect(await leader.ask(`POST ${EVICT}/config`, { store_id: 2, batch: 11 })).toEqual([
      400,
      'batch is invalid, it should be in [1, 10]',
    ]);
    await leader.ask(`DELETE ${EVICT}/delete/1`);
    await leader.ask(`DELETE ${EVICT}/delete/2`);
    expect(parseBody(routeRequest(leader.view, 'GET /schedulers'))).not.toContain('evict-leader-scheduler');
  });

  it('returns 404 for a scheduler that is not running', () => {
    expect(routeRequest(buildLeaderView(), `POST ${EVICT}/config`, { store_id: 1 })).toMatchObject({ status: 404 });
  });

  it('sets how many leaders balance-leader moves at a time', async () => {
    const leader = new Leader();
    const config = '/scheduler-config/balance-leader-scheduler';
    expect(await leader.ask(`POST ${config}/config`, { batch: 2 })).toEqual([200, 'Config is updated.']);
    expect(parseBody(routeRequest(leader.view, `GET ${config}/list`))).toMatchObject({ batch: 2 });
  });
});

describe('the leader priority', () => {
  const priorities = { 'pd-1': 5, 'pd-2': 7 };

  it.each([
    ['the available member with the highest priority', 'pd-0', ['pd-1', 'pd-2'], 'pd-2'],
    ['the next member if the highest-priority one is unavailable', 'pd-0', ['pd-1'], 'pd-1'],
    ['no member if the leader has the highest priority', 'pd-2', ['pd-0', 'pd-1'], null],
    ['no member if none is available', 'pd-0', [], null],
  ])('prefers %s', (_who, leader, others, preferred) =>
    expect(findPreferredLeader({ priorities, leader, others })).toBe(preferred),
  );

  it("prefers any other member when the leader's priority is negative", () =>
    expect(findPreferredLeader({ priorities: { 'pd-0': -1 }, leader: 'pd-0', others: ['pd-1'] })).toBe('pd-1'));
});

describe('removing a member', () => {
  const after = () =>
    buildLeaderView({ state: applyCommand(buildClusterState(4), { kind: 'remove-member', member: 'pd-1' }).state });

  it('accepts its name or ID, and echoes it in the response', () => {
    const { memberId } = buildLeaderView().members.find(({ name }) => name === 'pd-1')!;
    for (const called of [`name/pd-1`, `id/${memberId}`]) {
      expect(routeRequest(buildLeaderView(), `DELETE /members/${called}`)).toMatchObject({
        commands: [{ kind: 'remove-member', member: 'pd-1' }],
        answer: { status: 200, body: `"removed, pd: ${called.split('/')[1]}"\n` },
        refusedAnswer: { status: 500 },
      });
    }
  });

  it('marks it as removed, and conflicts on a second attempt', () => {
    const { state } = after();
    expect(state.removedMembers).toEqual(['pd-1']);
    expect(applyCommand(state, { kind: 'remove-member', member: 'pd-1' }).applied).toBe('conflict');
  });
});

describe('operators that split, merge or scatter', () => {
  const regions = new RegionCache();
  regions.accept(buildRegionReport({ id: 2, range: ['', '10'], version: 1 }));
  regions.accept(buildRegionReport({ id: 6, range: ['10', '20'], version: 1 }));
  regions.accept(buildRegionReport({ id: 10, range: ['20', ''], version: 1 }));
  const lacking = buildRegionReport({ id: 14, range: ['15', '20'], version: 2 });
  const refused = (body: object, known = regions) => {
    const outcome = routeRequest(buildLeaderView({ regions: known }), 'POST /operators', body) as PdResponse;
    return [outcome.status, JSON.parse(outcome.body) as unknown];
  };
  const split = { name: 'split-region', region_id: 6, policy: 'approximate' };
  const merge = { name: 'merge-region', source_region_id: 2, target_region_id: 6 };

  it.each([
    [{ ...split, region_id: undefined }, [400, 'missing region id']],
    [{ ...split, policy: undefined, region_id: 99 }, [400, 'missing split policy']],
    [{ ...split, keys: [1] }, [400, 'bad format keys']],
    [{ ...split, region_id: 99 }, [500, '[PD:region:ErrRegionNotFound]region 99 not found']],
    [{ ...split, policy: 'half' }, [500, 'check policy half is not supported']],
    [{ ...split, policy: 'UseKey', keys: ['15', '1'] }, [500, 'split key 1 is not in hex format']],
    [{ ...merge, source_region_id: undefined }, [400, 'missing region id']],
    [{ ...merge, target_region_id: '6' }, [400, 'invalid target region id to merge to']],
    [{ ...merge, target_region_id: 99 }, [500, '[PD:region:ErrRegionNotFound]region 99 not found']],
    [{ ...merge, target_region_id: 10 }, [500, '[PD:region:ErrRegionNotAdjacent]two regions are not adjacent']],
    [{ name: 'scatter-region' }, [400, 'missing region id']],
    [{ name: 'scatter-regions', region_ids: 6 }, [400, 'region_ids is invalid']],
  ])('reject %j as PD does', (body, answer) => {
    expect(refused(body)).toEqual(answer);
  });

  it('are rejected for a region with a missing or pending peer', () => {
    const known = new RegionCache();
    known.accept(buildRegionReport({ id: 2, range: ['', '15'], version: 1 }));
    known.accept({ ...lacking, pendingPeers: lacking.region.peers.slice(0, 1) });
    expect(refused({ ...merge, target_region_id: 14 }, known)).toEqual([
      500,
      '[PD:region:ErrRegionAbnormalPeer]region 14 has abnormal peer',
    ]);
  });

  it.each([
    [{ ...split, policy: 'USEKEY', keys: ['15'] }],
    [merge],
    [{ ...merge, source_region_id: 10 }],
    [{ name: 'scatter-regions', region_ids: [6] }],
  ])('reject %j with 501, although PD would accept it', (body) => {
    expect(refused(body)).toEqual([501, 'this PD simulator does not split, merge or scatter regions']);
  });
});

describe('a request that PD supports but the simulator does not', () => {
  it.each([
    ['POST /operators', { name: 'split-region', region_id: 2, policy: 'scan' }],
    ['POST /config/rule', { group_id: 'pd', id: 'x', role: 'learner', count: 1 }],
  ])('is rejected with 501: %s', (request, body) => {
    const outcome = routeRequest(buildLeaderView(), request, body);
    expect(isChange(outcome) ? 'a change' : outcome.status).toBe(501);
  });
});

function parseBody(outcome: ReturnType<typeof routeRequest>): unknown {
  return JSON.parse((outcome as PdResponse).body);
}
