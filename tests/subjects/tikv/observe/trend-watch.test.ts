import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { instant } from '../../../../src/domain/ids.js';
import { createTrendWatch } from '../../../../subjects/tikv/observe/trend-watch.js';
import { summarizeTikvState } from '../../../../subjects/tikv/state/summary.js';
import type { ClusterHealth, PdStore, Trends } from '../../../../subjects/tikv/state.js';
import { fact, healthy, leadership, NO_RESPONSE, pdStore, REFUSED, withStore } from '../states.js';

const WINDOW_MS = 60_000;

/** Creates a trend tracker (`createTrendWatch`) and feeds it cluster states that are one second apart. */
function startTrendWatch() {
  const updateTrends = createTrendWatch(WINDOW_MS);
  let second = 0;
  const observe = (health: Pick<ClusterHealth, 'leadership' | 'stores'> = healthy().health): Trends => {
    second += 1;
    return updateTrends({ ...health, at: instant(second * 1_000) });
  };
  return { look: observe, at: () => instant(second * 1_000) };
}

const withStoreReport = (changes: Partial<PdStore>) =>
  withStore(healthy(), 'tikv-0', { pd: pdStore('1', changes) }).health;
const withNetworkScore = (score: number) =>
  withStoreReport({ networkSlowScores: score > 1 ? { 'tikv-2': score } : {} });

/** Returns the recorded increases in slow scores, leaving out those where the score has since started to fall. */
const listActiveRises = (trends: Trends) =>
  trends.rises.known ? trends.rises.value.filter(({ fellAt }) => fellAt === null) : null;

describe('score rises', () => {
  it('are unknown at the first poll, and exclude scores that were already high then', () => {
    const { look } = startTrendWatch();
    expect(look(withNetworkScore(90)).rises).toMatchObject({
      known: false,
      reason: expect.stringContaining('only once'),
    });
    expect(listActiveRises(look(withNetworkScore(90)))).toEqual([]);
    expect(listActiveRises(look(withNetworkScore(88)))).toEqual([]);
  });

  it('include the starting score and last while the score stays high', () => {
    const { look, at } = startTrendWatch();
    look();
    look();
    const scoreRise = {
      kind: 'network',
      reporter: 'tikv-0',
      about: 'tikv-2',
      from: 1,
      since: instant(3_000),
      fellAt: null,
    };
    expect(listActiveRises(look(withNetworkScore(99)))).toEqual([{ ...scoreRise, to: 99 }]);
    expect(at()).toBe(scoreRise.since);
    expect(listActiveRises(look(withNetworkScore(97)))).toEqual([{ ...scoreRise, to: 97 }]);
  });

  it('end when the score decays, and start again from the lower score', () => {
    const { look } = startTrendWatch();
    look();
    look(withNetworkScore(99));
    expect(listActiveRises(look(withNetworkScore(94)))).toEqual([]);
    expect(listActiveRises(look(withNetworkScore(60)))).toEqual([]);
    expect(listActiveRises(look(withNetworkScore(80)))).toMatchObject([{ from: 60, to: 80 }]);
  });

  it.each([
    [10, 1],
    [70, 60],
  ])('that pause for %i s on the way up count from %i', (seconds, from) => {
    const { look } = startTrendWatch();
    for (const score of [1, 64, ...Array(seconds).fill(60)]) look(withNetworkScore(score));
    expect(listActiveRises(look(withNetworkScore(99)))).toMatchObject([{ from, to: 99 }]);
  });

  it('are still reported for one window after they fell', () => {
    const { look, at } = startTrendWatch();
    look();
    look(withNetworkScore(99));
    look(withNetworkScore(90));
    const fellAt = at();
    for (let second = 4; second <= 63; second++)
      expect(look(withNetworkScore(90)).rises).toMatchObject({
        value: [{ about: 'tikv-2', from: 99, to: 90, fellAt }],
      });
    expect(look(withNetworkScore(90)).rises).toMatchObject({ value: [] });
  });

  it("end when the reporter's score disappears, because PD omits a score of 1", () => {
    const { look } = startTrendWatch();
    look();
    look(withNetworkScore(99));
    expect(listActiveRises(look(withNetworkScore(1)))).toEqual([]);
  });

  it('stay unchanged while a new PD leader has not heard from the store and has no slow_score for it', () => {
    const { look } = startTrendWatch();
    look();
    const both = { slowScore: 8, networkSlowScores: { 'tikv-2': 40 } };
    expect(listActiveRises(look(withStoreReport(both)))).toHaveLength(2);
    expect(listActiveRises(look(withStoreReport({ slowScore: null })))).toHaveLength(2);
    expect(listActiveRises(look(withStoreReport(both)))).toMatchObject([
      { since: instant(2_000) },
      { since: instant(2_000) },
    ]);
  });

  it('are unknown while PD returns no data', () => {
    const { look } = startTrendWatch();
    look();
    const stores = healthy().health.stores.map((store) => ({ ...store, pd: NO_RESPONSE }));
    expect(look({ ...healthy().health, stores }).rises.known).toBe(false);
  });

  it('are never reported for scores that only fall', () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 2, max: 100 }), { minLength: 2 }), (scores) => {
        const { look } = startTrendWatch();
        const falling = [...scores].sort((a, b) => b - a);
        return falling.every((score) => (listActiveRises(look(withNetworkScore(score))) ?? []).length === 0);
      }),
    );
  });
});

describe('observed leader counts', () => {
  const counting = (leaders: number, reign = leadership()) => ({ ...withStoreReport({ leaders }), leadership: reign });
  const getMaxLeaders = ({ mostLeaders }: Trends) => (mostLeaders.known ? mostLeaders.value['tikv-0'] : null);

  it('keep their maximum for one region heartbeat interval only', () => {
    const { look } = startTrendWatch();
    look(counting(9));
    expect(getMaxLeaders(look(counting(0)))).toBe(9);
    for (let second = 3; second <= 61; second++) expect(getMaxLeaders(look(counting(0)))).toBe(9);
    expect(getMaxLeaders(look(counting(0)))).toBe(0);
  });

  it('are reset when the PD leader changes, because its counts start at zero', () => {
    const { look } = startTrendWatch();
    look(counting(9));
    expect(getMaxLeaders(look(counting(0, leadership({ leader: 'pd-2', seenSince: instant(2_000) }))))).toBe(0);
  });
});

describe('an unresponsive status port', () => {
  it('is tracked from the first failed poll until it responds again', () => {
    const { look } = startTrendWatch();
    const unresponsiveHealth = withStore(healthy(), 'tikv-0', { reach: REFUSED }).health;
    look();
    look(unresponsiveHealth);
    expect(look(unresponsiveHealth).deafSince).toEqual({ 'tikv-0': instant(2_000) });
    expect(look(withStore(healthy(), 'tikv-0', { reach: NO_RESPONSE }).health).deafSince).toHaveProperty('tikv-0');
    expect(look({ ...healthy().health, leadership: fact({ ...leadership().value }) }).deafSince).toEqual({});
  });
});

describe('the fastest recent response time', () => {
  const answering = (ms: number, at: number) => {
    const reach = { ...fact({ kind: 'answers' as const, status: 200, ms }), observedAt: instant(at) };
    return withStore(healthy(), 'tikv-0', { reach }).health;
  };
  const getLastTrend = (...times: readonly (readonly [number, number])[]) => {
    const { look } = startTrendWatch();
    return times.map(([ms, at]) => look(answering(ms, at)).answers?.['tikv-0']).at(-1);
  };
  const buildSamples = (...times: readonly number[]) => times.map((ms, index) => [ms, index] as const);

  it('is known after six responses, and keeps the best time as the baseline', () => {
    expect(getLastTrend(...buildSamples(5, 4, 900, 5, 6))).toBeUndefined();
    expect(getLastTrend(...buildSamples(5, 4, 900, 5, 6, 7))).toEqual({ quickestMs: 4, usualMs: 4 });
    expect(getLastTrend(...buildSamples(5, 4, 6, 5, 6, 7, 204, 205, 206, 207, 204, 300))).toEqual({
      quickestMs: 204,
      usualMs: 4,
    });
  });

  it('does not count a cached response again', () => {
    expect(getLastTrend([5, 1], [5, 1], [5, 1], [5, 1], [5, 1], [5, 1])).toBeUndefined();
  });
});

it('states the time between heartbeats that are rare, but not between those that a slow poll missed', () => {
  function summarize(heartbeatSeconds: number, pollSeconds: number): string {
    const track = createTrendWatch(WINDOW_MS, { storeHeartbeatMs: 10_000 });
    const state = healthy();
    const samples = Array.from({ length: 180 / pollSeconds }, (_, n) => {
      const second = n * pollSeconds;
      const [at, lastHeartbeat] = [instant(second * 1_000), instant((second - (second % heartbeatSeconds)) * 1_000)];
      const pd = { ...pdStore('1', { lastHeartbeat }), observedAt: at };
      return track({ ...withStore(state, 'tikv-0', { pd }).health, at });
    });
    return summarizeTikvState({ ...state, health: { ...state.health, trends: samples.at(-1) as Trends } }).join('\n');
  }
  expect(summarize(60, 5)).toMatch(/between the last heartbeats.*tikv-0 60 s then 60 s/);
  for (const pollSeconds of [5, 60]) expect(summarize(10, pollSeconds)).not.toContain('between the last heartbeats');
});
