import { describe, expect, it } from '@jest/globals';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createSampleActivities } from '../../activities/sample.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import { ticketId } from '../../src/domain/ids.js';
import { unavailableGap } from '../../src/domain/monitor/reading.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import { RATE_LIMITER } from '../../subjects/rate-limiter/subject.js';
import { slotsCoveredCheck } from '../../subjects/redis/modes/slots-lost.js';
import { REDIS } from '../../subjects/redis/subject.js';
import type { TikvState } from '../../subjects/tikv/state.js';
import { createFleetTikv } from '../../subjects/tikv/subject.js';
import * as limiter from './rate-limiter/states.js';
import * as redis from './redis/states.js';
import { AT, fact, healthy, NO_RESPONSE, REFUSED, withPd, withStore } from './tikv/states.js';

const TIKV = createFleetTikv({ name: 'east', units: () => [], hosts: [] });
const unavailable = unavailableGap('Medic has no access', { at: AT, source: 'test' });

function verify<P>(subject: ServiceDefinition<P>, state: P, cause: string, target: string) {
  return subject.modes.find((one) => one.id === cause)!.isGone(state, target);
}

/** Returns a healthy cluster as Medic sees it when it can neither access the hosts nor send test traffic. */
function withoutHosts(): TikvState {
  const { pd, stores } = healthy().health;
  const state = healthy({
    pd: pd.map((member) => ({ ...member, witness: unavailable })),
    stores: stores.map((store) => ({ ...store, witness: unavailable })),
    probe: unavailable,
  });
  return { ...state, units: [] };
}

function takeVerificationSample(state: TikvState, cause: string, target: string) {
  const context = { subject: TIKV, observer: { observe: async () => state } } as unknown as SubjectContext;
  const { sample } = createSampleActivities({ subjectContexts: new Map([['east', context]]), now: Date.now });
  return new MockActivityEnvironment().run(() =>
    sample({ ticket: ticketId('east', 1), cause: { class: cause, target }, since: AT }),
  );
}

describe('verifying a TiKV repair without host access', () => {
  const onHost = ['packet-filter', 'slow-queue', 'link-flapping'];
  const others = TIKV.modes.map((cause) => cause.id).filter((cause) => !onHost.includes(cause));

  it.each(others)('uses PD and the ports for %s', (cause) => {
    const { verdict, reason } = verify(TIKV, withoutHosts(), cause, cause === 'pd-member-dead' ? 'pd-1' : 'tikv-2');
    expect(verdict).toBe('yes');
    expect(reason).not.toContain('the host shows');
  });

  it('succeeds when only PD is reachable', async () => {
    const { stores } = withoutHosts().health;
    const state = stores.reduce(
      (all, { name }) => withStore(all, name, { reach: unavailable, clientPort: unavailable }),
      withoutHosts(),
    );
    expect(await takeVerificationSample(state, 'scheduling-stopped', 'cluster')).toMatchObject({
      healthy: 'yes',
      causeGone: 'yes',
    });
  });

  it('fails while a configured source shows the fault', () => {
    const state = withStore(withoutHosts(), 'tikv-2', { reach: REFUSED });
    expect(verify(TIKV, state, 'process-dead', 'tikv-2').verdict).toBe('no');
  });

  it('is unknown when a configured source does not respond', async () => {
    const state = withStore(withoutHosts(), 'tikv-2', { reach: NO_RESPONSE });
    expect(await takeVerificationSample(state, 'process-dead', 'tikv-2')).toMatchObject({
      healthy: 'unknown',
      causeGone: 'unknown',
    });
  });

  it('is unknown when the only source for the cause is not configured', () => {
    const state = withStore(withoutHosts(), 'tikv-2', { clientPort: unavailable });
    expect(verify(TIKV, state, 'grpc-paused', 'tikv-2').verdict).toBe('unknown');
    for (const cause of onHost) expect(verify(TIKV, withoutHosts(), cause, 'tikv-2').verdict).toBe('unknown');
  });
});

describe('a fact that could not be read', () => {
  const unreadPd = (changes: object) =>
    ['pd-0', 'pd-1', 'pd-2'].reduce((state, name) => withPd(state, name, changes), healthy());

  it('is not counted as a PD process that is down', () => {
    const { verdict, reason } = verify(TIKV, unreadPd({ witness: NO_RESPONSE }), 'pd-quorum-lost', 'pd');
    expect(verdict).toBe('unknown');
    expect(reason).not.toContain('0 of 3');
  });

  it('is not counted as a PD member outside the quorum', () => {
    const state = unreadPd({ reach: NO_RESPONSE, quorum: NO_RESPONSE });
    expect(verify(TIKV, state, 'pd-member-dead', 'pd-1').verdict).toBe('unknown');
    expect(verify(TIKV, state, 'pd-quorum-lost', 'pd').verdict).toBe('unknown');
  });

  it('is not summarised as a running TiKV store', () => {
    const { stores } = withoutHosts().health;
    const unread = stores.map((store) => ({ ...store, pd: NO_RESPONSE, reach: unavailable }));
    expect(TIKV.summary(healthy({ leadership: NO_RESPONSE, stores: unread })).join('\n')).toContain('4 not checked');
  });

  it('is not summarised as a Redis without a primary', () => {
    const unread = redis.server('redis-0', { reach: unavailable, info: unavailable, before: null });
    const lines = REDIS.summary(redis.buildRedisState([unread, redis.server('redis-1')])).join('\n');
    expect(lines).toContain('1 of 2 servers responding (1 not checked)');
    expect(lines).not.toContain('no server in');
  });

  it('is not counted as a rate limiter node that is down, or as a healthy cache', () => {
    const state = limiter.buildLimiterState({ nodes: [{ ...limiter.node('limiter-0'), status: NO_RESPONSE }] });
    expect(verify(RATE_LIMITER, state, 'process-dead', 'limiter-0').verdict).toBe('unknown');
    expect(verify(RATE_LIMITER, state, 'cache-broken', 'cluster').verdict).toBe('unknown');
  });
});

describe('verifying a Redis repair', () => {
  it('uses the port when there is no host access', () => {
    const state = redis.buildRedisState([redis.server('redis-0', { witness: unavailable })]);
    expect(verify(REDIS, state, 'process-dead', 'redis-0').verdict).toBe('yes');
  });

  it('is unknown for a server that is not in the cluster state', () => {
    const state = redis.buildRedisState([redis.server('redis-0')]);
    for (const { id: cause } of REDIS.modes.filter((one) => one.id !== 'slots-lost'))
      expect([cause, verify(REDIS, state, cause, 'redis-9').verdict]).toEqual([cause, 'unknown']);
  });

  it('does not trust the cached settings of a server that is down', () => {
    const state = redis.buildRedisState([redis.deadServer('redis-0', 60)]);
    expect(verify(REDIS, state, 'setting-changed', 'redis-0 maxmemory').verdict).toBe('unknown');
  });
});

describe('a Redis Cluster slot map that still names a dead primary after its replica was promoted', () => {
  const nodes = [{ id: 'a', address: 'redis-1', role: 'primary', primaryId: null, isFailing: true, slots: 5 }] as const;
  const checkAfter = (seconds: number) =>
    slotsCoveredCheck.check({
      ...redis.buildRedisState([redis.server('redis-0'), redis.deadServer('redis-1', seconds)]),
      cluster: fact({ isOk: true, uncoveredSlots: 5, nodes }),
    });

  it('is unknown at first, and a violation if it lasts', () => {
    expect(checkAfter(5)).toMatchObject({ known: false, broken: [] });
    expect(checkAfter(120).broken).toMatchObject([{ target: 'redis-1', severity: 'critical' }]);
  });
});
