import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { gap } from '../../../../src/domain/monitor/reading.js';
import type { SubjectObserver } from '../../../../src/subject/observer.js';
import { observeLabHost } from '../../../../subjects/shared/processes/observe-lab.js';
import { createTikvObserver } from '../../../../subjects/tikv/observe/observer.js';
import { PROFILES } from '../../../../subjects/tikv/profiles.js';
import { findStore } from '../../../../subjects/tikv/state/lookup.js';
import type { TikvState } from '../../../../subjects/tikv/state.js';
import { MEMBER_ID, type MockCluster, node, pdStore, startMockCluster } from './mock-cluster.js';

const NOW = new Date('2026-11-30T12:10:00.000Z');
const PROFILE = { ...PROFILES.fast, watch: { ...PROFILES.fast.watch, requestMs: 30_000, sampleMs: 30_000 } };

let cluster: MockCluster;
let observer: SubjectObserver<TikvState>;
let queryCount: number;
let now: number;

beforeEach(async () => {
  cluster = await startMockCluster(NOW);
  queryCount = 0;
  now = NOW.getTime();
  const nodes = async () => {
    queryCount += 1;
    if (cluster.host instanceof Error) throw cluster.host;
    return cluster.host;
  };
  observer = createTikvObserver({
    inventory: cluster.inventory,
    profile: PROFILE,
    fetchProcessStatus: () => observeLabHost({ nodes, source: 'lab labd', clock: () => now }),
    probe: { reading: () => gap('no probe here', { at: NOW.toISOString(), source: 'test' }) },
    clock: () => now,
  });
});

afterEach(() => cluster.close());

describe('the TiKV cluster state', () => {
  it('records the time and source of each reading', async () => {
    const { at, profile, health, placement } = await observer.observe('vitals');
    expect({ at, profile }).toEqual({ at: NOW.toISOString(), profile: 'fast' });
    expect(health.leadership).toEqual({
      known: true,
      value: {
        leader: 'pd-1',
        etcdLeader: 'pd-1',
        members: ['pd-0', 'pd-1', 'pd-2'],
        seenSince: NOW.toISOString(),
        seenBy: 'first-look',
      },
      observedAt: NOW.toISOString(),
      source: expect.stringMatching(/^pd-\d GET \/pd\/api\/v1\/members$/),
    });
    expect(health.regions).toMatchObject({
      total: { value: 24 },
      withLeader: { value: 24 },
      pendingPeer: { value: 0 },
    });
    expect(health.pd[2]).toMatchObject({
      name: 'pd-2',
      reach: { value: { kind: 'answers', status: 200 } },
      quorum: { value: { healthy: true, reason: '' }, source: 'pd-2 GET /health' },
      witness: { value: { state: 'running' }, source: 'lab labd' },
    });
    expect(queryCount).toBe(1);
    expect(placement).toMatchObject({ known: false, reason: 'region placement was not requested in this poll' });
  });

  it("names PD's stores from the inventory, regardless of their IDs and order", async () => {
    const store = findStore(await observer.observe('vitals'), 'tikv-2');
    expect(store).toMatchObject({
      pd: { value: { id: '14', state: 'Up', lastHeartbeat: '2026-11-30T12:09:59.000Z', leaders: 6, slowScore: 1 } },
      reach: { value: { kind: 'answers' }, source: 'tikv-2 GET /status' },
      witness: { value: { state: 'running', stoppedByRequest: false } },
    });
  });

  it('includes the scheduler configuration and treats a flag that PD omits as off', async () => {
    const { scheduling } = (await observer.observe('vitals')).health;
    expect(scheduling).toMatchObject({
      schedulers: { value: ['balance-leader-scheduler', 'evict-leader-scheduler'] },
      paused: { value: ['balance-leader-scheduler'] },
      limits: {
        value: {
          leaders: 0,
          halted: false,
          regions: 2048,
          replicas: null,
          stores: { 14: { 'add-peer': 15, 'remove-peer': 0.1 } },
        },
      },
      held: { value: { 'evict-leader-scheduler': ['14'] } },
    });
  });

  it('has a missing reading where PD does not support an endpoint', async () => {
    cluster.pd.delete('/pd/api/v1/config/schedule');
    cluster.pd.set('/pd/api/v1/schedulers', { status: 200, body: '{}' });
    const { scheduling } = (await observer.observe('vitals')).health;
    expect(scheduling).toMatchObject({
      schedulers: { known: false },
      paused: { known: true },
      limits: { known: false, reason: expect.stringContaining('404') },
    });
  });

  it('refreshes the scheduler configuration once per heartbeat, since only operators change it', async () => {
    await observer.observe('vitals');
    cluster.pd.set('/pd/api/v1/schedulers', { status: 200, body: '[]' });
    const { scheduling } = (await observer.observe('vitals')).health;
    expect(scheduling.schedulers).toMatchObject({ observedAt: NOW.toISOString(), value: { length: 2 } });
    now += PROFILE.cluster.storeHeartbeatMs;
    expect((await observer.observe('vitals')).health.scheduling.schedulers).toMatchObject({ value: [] });
  });

  it('shows a score rise only after repeated polls', async () => {
    const changes: object = { network_slow_score: { 14: 99 } };
    const slow = [0, 1, 2, 3].map((index) => pdStore(index, NOW, changes)).join();
    expect((await observer.observe('vitals')).health.trends.rises.known).toBe(false);
    cluster.pd.set('/pd/api/v1/stores', { status: 200, body: `{"stores":[${slow}]}` });
    const { rises } = (await observer.observe('vitals')).health.trends;
    expect(rises).toMatchObject({ known: true });
    expect(rises.known && rises.value).toContainEqual({
      kind: 'network',
      reporter: 'tikv-0',
      about: 'tikv-2',
      from: 1,
      to: 99,
      since: NOW.toISOString(),
      fellAt: null,
    });
  });

  it('lists a store that only PD knows as a separate entry', async () => {
    const unknownStore = pdStore(2, NOW).replace('"id":14', '"id":99').replace('20162', '30000');
    cluster.pd.set('/pd/api/v1/stores', { status: 200, body: `{"stores":[${unknownStore}]}` });
    const { health } = await observer.observe('vitals');
    expect(health.stores.map(({ name }) => name)).toEqual(['tikv-0', 'tikv-1', 'tikv-2', 'tikv-3', 'store-99']);
    expect(health.stores[0]!.pd).toMatchObject({ known: true, value: null });
    expect(health.stores[4]).toMatchObject({ reach: { known: false }, witness: { known: false } });
  });

  it("shows a killed store through Medic's client and the host while PD still reports it as Up", async () => {
    await cluster.servers['tikv-2']!.close();
    const dead = node('tikv-2', { state: 'exited', exitCode: 137, signal: 'SIGKILL', pid: null });
    cluster.host = [dead];
    expect(findStore(await observer.observe('vitals'), 'tikv-2')).toMatchObject({
      pd: { value: { state: 'Up' } },
      reach: { value: { kind: 'refused' } },
      witness: { value: { state: 'exited', exitCode: 137, signal: 'SIGKILL' } },
    });
  });

  it('has missing readings rather than empty values when PD does not respond', async () => {
    for (const path of cluster.pd.keys()) if (path !== '/pd/api/v1/status') cluster.pd.set(path, NO_LEADER);
    const { health, placement } = await observer.observe('placement');
    expect(health.leadership).toMatchObject({ known: false, reason: expect.stringContaining('pd-0: 503 ') });
    expect(health.regions.pendingPeer.known).toBe(false);
    expect(health.stores.map(({ pd }) => pd.known)).toEqual([false, false, false, false]);
    expect(health.pd[0]).toMatchObject({ quorum: { known: false }, reach: { value: { kind: 'answers' } } });
    expect(placement.known).toBe(false);
  });

  it('has a missing reading when a response has an unexpected format', async () => {
    cluster.pd.set('/pd/api/v1/stores', { status: 200, body: '{"stores":[{"store":{"id":1}}]}' });
    const { health } = await observer.observe('vitals');
    expect(health.stores[0]!.pd).toMatchObject({
      known: false,
      reason: expect.stringMatching(/^pd-\d: unexpected response at stores\.0\.store\.address/),
    });
  });

  it('has no process status when the host does not respond', async () => {
    cluster.host = new Error('no answer within 1000 ms');
    const { health } = await observer.observe('vitals');
    expect(health.stores[0]!.witness).toMatchObject({ known: false, reason: 'no answer within 1000 ms' });
  });

  it('includes the region placement on request', async () => {
    const { placement } = await observer.observe('placement');
    expect(placement).toMatchObject({
      value: {
        regions: [
          {
            id: '14',
            voters: ['tikv-0', 'tikv-2', 'tikv-3'],
            learners: ['tikv-1'],
            leader: 'tikv-0',
            pending: ['tikv-2'],
            down: ['tikv-3'],
          },
        ],
      },
    });
  });

  it('records when the PD leader changed', async () => {
    await observer.observe('vitals');
    const members = cluster.pd.get('/pd/api/v1/members')!;
    cluster.pd.set('/pd/api/v1/members', {
      ...members,
      body: members.body.replaceAll('leader":{"name":"pd-1"', 'leader":{"name":"pd-2"'),
    });
    expect((await observer.observe('vitals')).health.leadership).toMatchObject({
      value: { leader: 'pd-2', seenBy: 'change' },
    });
  });
});

const NO_LEADER = { status: 503, body: '[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader\n' };

describe('HTTP calls for queries and steps', () => {
  it('reach the named member, the named store or any PD, and return the body unchanged', async () => {
    const members = await observer.http({ kind: 'http', api: 'pd', method: 'GET', path: '/pd/api/v1/members' });
    expect(members).toMatchObject({ status: 200, body: expect.stringContaining(MEMBER_ID) });
    const health = await observer.http({ kind: 'http', api: 'pd', node: 'pd-2', method: 'GET', path: '/health' });
    expect(health).toMatchObject({ status: 200, node: 'pd-2' });
    const status = await observer.http({
      kind: 'http',
      api: 'tikv-status',
      node: 'tikv-1',
      method: 'GET',
      path: '/status',
    });
    expect(status).toEqual({ status: 200, body: '', node: 'tikv-1' });
  });

  it('report the failure when there is no response', async () => {
    await cluster.servers['tikv-1']!.close();
    const status = await observer.http({
      kind: 'http',
      api: 'tikv-status',
      node: 'tikv-1',
      method: 'GET',
      path: '/status',
    });
    expect(status).toEqual({
      status: null,
      body: '',
      failure: 'connection refused',
      connection: { kind: 'refused' },
      node: 'tikv-1',
      sent: false,
    });
  });

  it('never go to an address outside the inventory', async () => {
    const call = { kind: 'http', method: 'GET', path: '/' } as const;
    expect(await observer.http({ ...call, api: 'tikv-status', node: '127.0.0.1:1' })).toMatchObject({
      status: null,
      failure: '127.0.0.1:1 is not a known store in this cluster',
    });
    expect(await observer.http({ ...call, api: 'grafana' })).toMatchObject({
      failure: 'unknown API grafana; TiKV supports pd and tikv-status',
    });
  });
});
