import { afterEach, describe, expect, it } from '@jest/globals';
import { gap } from '../../../../src/domain/monitor/reading.js';
import type { SubjectObserver } from '../../../../src/subject/observer.js';
import { createTikvObserver } from '../../../../subjects/tikv/observe/observer.js';
import { computePollingBudget, PD_REQUESTS_PER_SECOND } from '../../../../subjects/tikv/observe/polling-budget.js';
import { createPortMemory } from '../../../../subjects/tikv/observe/port-memory.js';
import { PROFILES } from '../../../../subjects/tikv/profiles.js';
import { findStore } from '../../../../subjects/tikv/state/lookup.js';
import type { TikvState } from '../../../../subjects/tikv/state.js';
import { refusingServer } from '../../../support/http-server.js';
import { type RecordedPd, startRecordedPd } from '../../../support/recorded-pd.js';

const { sampleMs } = PROFILES.real.watch;
const openResources: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const one of openResources.splice(0)) await one.close();
});

interface ObservedCluster {
  readonly pd: RecordedPd;
  readonly observer: SubjectObserver<TikvState>;
  /** Polls `count` times as the monitor does, advancing a mock clock instead of waiting. */
  samples(count: number): Promise<TikvState>;
}

async function startObservedCluster({
  members = 3,
  dead = 0,
}: {
  members?: number;
  dead?: number;
} = {}): Promise<ObservedCluster> {
  const names = Array.from({ length: members }, (_, index) => `pd${index}`);
  const pd = await startRecordedPd(names);
  const refusing = await refusingServer();
  let now = Date.parse('2026-11-30T12:02:30.000Z');
  const observer = createTikvObserver({
    inventory: {
      subject: 'tikv',
      pd: pd.members.map((member, index) => (index < dead ? { ...member, clientUrl: refusing.origin } : member)),
      stores: pd.stores.map(({ address }, index) => ({
        name: `tikv${index}`,
        address: refusing.address,
        statusAddress: index === 3 ? refusing.address : address,
      })),
    },
    profile: PROFILES.real,
    fetchProcessStatus: async () => () => gap('not available', { at: '', source: 'test' }),
    probe: { reading: () => gap('no probe here', { at: '', source: 'test' }) },
    clock: () => now,
    ports: createPortMemory(() => now),
    pollingBudget: computePollingBudget(PROFILES.real, {
      members,
      endpoints: pd.members.map(({ clientUrl }) => clientUrl),
    }),
  });
  openResources.push(observer, pd);
  return {
    pd,
    observer,
    samples: async (count) => {
      for (let left = count; left > 1; left -= 1) {
        await observer.observe('vitals');
        now += sampleMs;
      }
      const state = await observer.observe('vitals');
      now += sampleMs;
      return state;
    },
  };
}

const SAMPLES_IN_THREE_MINUTES = 180_000 / sampleMs;
const SAMPLES_PER_MINUTE = SAMPLES_IN_THREE_MINUTES / 3;
const MAX_REQUESTS = (PD_REQUESTS_PER_SECOND * SAMPLES_IN_THREE_MINUTES * sampleMs) / 1_000;

describe('rate-limited polling of a production cluster', () => {
  it.each([3, 7])('sends at most two requests per second to a PD with %d members', async (members) => {
    const { pd, samples } = await startObservedCluster({ members });
    await samples(SAMPLES_IN_THREE_MINUTES);
    expect(pd.requestCount()).toBeGreaterThan(SAMPLES_IN_THREE_MINUTES * members);
    expect(pd.requestCount()).toBeLessThanOrEqual(MAX_REQUESTS);
  });

  it('keeps to that limit when PD has no leader or a member is dead', async () => {
    const leaderless = await startObservedCluster();
    await leaderless.samples(2);
    leaderless.pd.mood = 'leaderless';
    const before = leaderless.pd.requestCount();
    const state = await leaderless.samples(SAMPLES_PER_MINUTE);
    expect(leaderless.pd.requestCount() - before).toBeLessThanOrEqual(MAX_REQUESTS / 3);
    expect(state.health.leadership.known).toBe(false);
    expect(state.health.pd[0]).toMatchObject({
      reach: { value: { kind: 'answers', status: 200 } },
      quorum: { value: { healthy: false, reason: 'RAFT NO LEADER' } },
    });

    const lame = await startObservedCluster({ dead: 1 });
    await lame.samples(SAMPLES_PER_MINUTE);
    expect(lame.pd.requestCount()).toBeLessThanOrEqual(MAX_REQUESTS / 3);
  });

  it('polls stores in rotation when there are hundreds of clusters or hundreds of stores', () => {
    const portsMs = (stores: number, clusters: number) =>
      computePollingBudget(PROFILES.real, { members: 3, stores, clusters, endpoints: [] }).portsMs / sampleMs;
    expect([portsMs(3, 1), portsMs(3, 200), portsMs(3, 500), portsMs(120, 1), portsMs(300, 1)]).toEqual([
      0, 0, 2, 2, 20,
    ]);
  });

  it('reads the scheduler configuration on every third poll in both profiles', () => {
    const everyMs = (name: 'real' | 'fast') =>
      computePollingBudget(PROFILES[name], { members: 3, endpoints: [] }).everyMs;
    expect([everyMs('real'), everyMs('fast')]).toEqual([12_500, 2_500]);
  });

  it('reads the scheduler configuration again right after a store stops, to see a planned restart', async () => {
    const { pd, samples } = await startObservedCluster();
    const countReads = () => pd.requestsByPath()['/pd/api/v1/schedulers'];
    await samples(1);
    await pd.stores[0]?.close();
    await samples(1);
    expect(countReads()).toBe(1);
    await samples(1);
    expect(countReads()).toBe(2);
    await samples(2);
    expect(countReads()).toBe(2);
  });

  it('yields the same information as in a lab, with the time of each response', async () => {
    const { observer, pd, samples } = await startObservedCluster();
    const first = await samples(1);
    expect(first.health.leadership).toMatchObject({ value: { leader: 'pd1', members: ['pd0', 'pd2', 'pd1'] } });
    const { regions, scheduling } = (await samples(1)).health;
    expect([regions.total, scheduling.schedulers].map(({ observedAt }) => observedAt)).toEqual(
      [first.health.regions.total, first.health.scheduling.schedulers].map(({ observedAt }) => observedAt),
    );
    expect((await samples(2)).health.regions.total.observedAt > first.health.regions.total.observedAt).toBe(true);
    expect((await observer.observe('placement')).placement.known).toBe(true);
    expect(pd.requestsByPath()['/pd/api/v1/regions']).toBeUndefined();
  });

  it('fetches fresh data for a ticket, because a decision will depend on it', async () => {
    const { observer, pd, samples } = await startObservedCluster();
    const first = await samples(1);
    pd.instead.set('/pd/api/v1/schedulers', ['shuffle-leader-scheduler']);
    pd.instead.set('/pd/api/v1/regions/count', { count: 7, regions: null });
    expect((await samples(1)).health.scheduling.schedulers).toEqual(first.health.scheduling.schedulers);
    const { regions, scheduling, pd: members } = (await observer.observe('placement')).health;
    expect(scheduling.schedulers).toMatchObject({ value: ['shuffle-leader-scheduler'] });
    expect(regions.total).toMatchObject({ value: 7 });
    expect(members[0]!.startedAt.observedAt > first.health.pd[0]!.startedAt.observedAt).toBe(true);
  });

  it("never lists regions to count them, and reads the leader's metrics once a minute", async () => {
    const { pd, samples } = await startObservedCluster();
    const { regions } = (await samples(SAMPLES_IN_THREE_MINUTES)).health;
    expect(regions).toMatchObject({
      total: { value: 28 },
      withLeader: { value: 28 },
      pendingPeer: { value: 0, source: 'pd1 GET /metrics' },
      downPeer: { value: 0 },
      missingPeer: { value: 0 },
    });
    expect(Object.keys(pd.requestsByPath()).filter((path) => /regions(\/check|$)/.test(path))).toEqual([]);
    expect(pd.requestsByPath()['/metrics']).toBe(3);
  });

  it('does not report a failure for a port that was never reachable', async () => {
    const { samples, pd } = await startObservedCluster();
    const reach = (state: TikvState, name: string) => findStore(state, name)?.reach;
    const state = await samples(1);
    expect(reach(state, 'tikv3')).toMatchObject({
      known: false,
      reason: 'not available: the port has never been reachable from where Medic runs',
    });
    expect(reach(state, 'tikv0')).toMatchObject({ known: true });
    await pd.stores[0]!.close();
    expect(reach(await samples(1), 'tikv0')).toMatchObject({ known: true, value: { kind: 'refused' } });
  });
});
