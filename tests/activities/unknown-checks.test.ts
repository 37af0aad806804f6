import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import type { SubjectContext } from '../../activities/subject-context.js';
import { createWatchActivities } from '../../activities/watch.js';
import { correlate } from '../../src/domain/dispatch/correlation.js';
import { ticketId } from '../../src/domain/ids.js';
import { type Gap, unavailableGap } from '../../src/domain/monitor/reading.js';
import type { Report } from '../../src/domain/monitor/violation.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import { RATE_LIMITER } from '../../subjects/rate-limiter/subject.js';
import { REDIS } from '../../subjects/redis/subject.js';
import { createFleetTikv } from '../../subjects/tikv/subject.js';
import type { DispatcherPort } from '../../workflows/contract.js';
import * as limiter from '../subjects/rate-limiter/states.js';
import * as redis from '../subjects/redis/states.js';
import { AT, fact, healthy, justKilled, NO_RESPONSE, pdUnreadable, withStore } from '../subjects/tikv/states.js';

const TIKV = createFleetTikv({ name: 'east', units: () => [], hosts: [] });
const unavailable = unavailableGap('it has never answered', { at: AT, source: 'test' });

const repeat = <P>(state: P, samples: number): P[] => Array.from({ length: samples }, () => state);

/**
 * Runs the monitoring activity once for each list of cluster states in `runs`, in the same worker. Returns all the
 * health reports that it sent.
 */
async function watch<P>(subject: ServiceDefinition<P>, ...runs: readonly P[][]): Promise<Report[]> {
  const reports: Report[] = [];
  let queue: P[] = [];
  const observe = async () => queue.shift() ?? Promise.reject(new Error('no more samples'));
  const context = {
    subject,
    observer: { observe },
    hosts: new Map(),
    watch: { sampleMs: 0, graceSamples: 3, clearSamples: 6 },
  };
  const activities = createWatchActivities({
    subjectContexts: new Map([[subject.name, context as unknown as SubjectContext]]),
    dispatcher: { report: async (report: Report) => void reports.push(report) } as DispatcherPort,
    now: Date.now,
    onSample: () => {},
    warn: () => {},
  });
  for (const samples of runs) {
    queue = [...samples];
    const run = new MockActivityEnvironment(undefined, { logger: new DefaultLogger('ERROR') }).run(() =>
      activities.watch({ subject: subject.name }),
    );
    await expect(run).rejects.toThrow('no more samples');
  }
  return reports;
}

const listUnknownChecks = (reports: readonly Report[]): string[] => [
  ...new Set(
    reports.flatMap(({ active }) => active.filter(({ unknown }) => unknown).map(({ invariant }) => invariant)),
  ),
];

const withoutStoreList = (state = healthy()) =>
  state.health.stores.reduce((all, { name }) => withStore(all, name, { pd: NO_RESPONSE }), state);

const withoutMetrics = () =>
  healthy({ regions: { ...healthy().health.regions, pendingPeer: NO_RESPONSE, downPeer: NO_RESPONSE } });

describe('a check that stays unknown', () => {
  it('opens one ticket if it is a core check, even if it never worked', async () => {
    const report = (await watch(TIKV, repeat(withoutStoreList(), 60))).at(-1)!;
    expect(report.active).toMatchObject([{ invariant: 'store-up', unknown: true, severity: 'high' }]);
    expect(correlate([], report).open).toHaveLength(1);
  });

  it('opens a ticket if its optional source worked and then stopped', async () => {
    const reports = await watch(TIKV, [healthy(), ...repeat(withoutMetrics(), 40)]);
    expect(listUnknownChecks(reports).sort()).toEqual(['regions-no-down-peer', 'regions-no-pending-peer']);
  });

  it('is counted across two runs of the watch activity', async () => {
    const reports = await watch(TIKV, [healthy(), ...repeat(withoutMetrics(), 20)], repeat(withoutMetrics(), 20));
    expect(listUnknownChecks(reports)).toContain('regions-no-down-peer');
  });

  it('clears only when the check works again', async () => {
    const lastReport = (await watch(TIKV, repeat(withoutStoreList(), 30))).at(-1)!;
    const ticket = { id: ticketId('east', 1), openedAt: AT, target: null, active: lastReport.active };
    const afterRestart = await watch(TIKV, [...repeat(withoutStoreList(), 10), ...repeat(healthy(), 6)]);
    const clearing = afterRestart.filter((report) => correlate([ticket], report).clear.length > 0);
    expect(clearing).toEqual([afterRestart.at(-1)]);
  });

  it('is not hidden by a ticket about one store', async () => {
    const reports = await watch(TIKV, repeat(withoutStoreList(justKilled()), 30));
    expect(listUnknownChecks(reports)).toEqual(['store-up']);
  });

  it('opens a ticket if Redis stops allowing CONFIG GET, but not if it never did', async () => {
    const withSettings = (settings: Gap) => repeat(redis.buildRedisState([redis.server('redis-0', { settings })]), 30);
    expect(listUnknownChecks(await watch(REDIS, withSettings(NO_RESPONSE)))).toEqual(['takes-writes']);
    expect(listUnknownChecks(await watch(REDIS, withSettings(unavailable)))).toEqual([]);
  });

  it('opens a ticket for Redis and for the rate limiter too', async () => {
    const empty = redis.buildRedisState([], [redis.sentinel]);
    expect(listUnknownChecks(await watch(REDIS, repeat(empty, 30)))).toContain('has-primary');
    const withoutClients = limiter.buildLimiterState({ clients: NO_RESPONSE });
    expect(listUnknownChecks(await watch(RATE_LIMITER, repeat(withoutClients, 30)))).toContain('calls-decided');
  });
});

describe('no ticket is opened for an unknown check', () => {
  const unreachableServer = redis.server('redis-1', {
    set: 'redis-1',
    reach: unavailable,
    info: unavailable,
    before: null,
  });

  it.each([
    ['during short outages', [...repeat(withoutStoreList(), 18), healthy(), ...repeat(withoutStoreList(), 18)]],
    ['whose optional source never worked', repeat(withoutMetrics(), 60)],
    ['for a port that was never reachable', repeat(withStore(healthy(), 'tikv-1', { reach: unavailable }), 60)],
    ['while PD has no quorum', [healthy(), ...repeat(pdUnreadable(), 60), ...repeat(withoutMetrics(), 12)]],
    [
      'for a store that PD no longer lists',
      [healthy(), ...repeat(withStore(healthy(), 'tikv-1', { pd: fact(null) }), 60)],
    ],
  ])('%s', async (_, samples) => {
    expect(listUnknownChecks(await watch(TIKV, samples))).toEqual([]);
  });

  it.each([
    ['while a Redis failover is under way', [redis.deadServer('redis-0', 10), redis.server('redis-1')]],
    ['for a Redis address that was never reachable', [redis.server('redis-0'), unreachableServer]],
  ])('%s', async (_, servers) => {
    const before = redis.buildRedisState([redis.server('redis-0'), redis.server('redis-1')], [redis.sentinel]);
    const reports = await watch(REDIS, [before, ...repeat(redis.buildRedisState(servers, [redis.sentinel]), 60)]);
    expect(listUnknownChecks(reports)).toEqual([]);
  });
});
