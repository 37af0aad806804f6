import type { Target } from '../../../src/domain/ids.js';
import { getValueOrNull, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { lowerMedian } from '../../../src/util/statistics.js';
import { THRESHOLDS } from '../profiles.js';
import type { Regions, ResponseTimes, ScoreRise, TikvState } from '../state.js';
import { findPdStore, findStore, getAgeMs, getTimings } from './lookup.js';
import { isUp } from './pd-store-view.js';

export interface NetworkProblems {
  /** Elevated scores that other stores report about this one. */
  readonly about: readonly ScoreRise[];
  /** Elevated network slow scores that this store reports about other stores. */
  readonly by: readonly ScoreRise[];
  /** The other stores that appear in `about` or `by`. */
  readonly with: ReadonlySet<string>;
  /**
   * Stores that gave this store an elevated network slow score, but began to lower it within the last region heartbeat
   * interval. The link may still be faulty, because scores rise and fall repeatedly under packet loss.
   */
  readonly recent: ReadonlySet<string>;
  /**
   * True if a score in `about` has reached the `networkScore` threshold. It may still be false just after packet loss
   * starts, because the scores rise only slightly at first.
   */
  readonly isSlow: boolean;
}

export function getNetworkProblems(state: TikvState, store: Target): Reading<NetworkProblems> {
  return mapReading(state.health.trends.rises, (scoreRises) => {
    const network = scoreRises.filter(({ kind, fellAt }) => kind === 'network' && fellAt === null);
    const fallen = scoreRises.filter(
      ({ kind, fellAt, about }) => kind === 'network' && fellAt !== null && about === store,
    );
    const about = network.filter((scoreRise) => scoreRise.about === store);
    const by = network.filter(({ reporter }) => reporter === store);
    return {
      about,
      by,
      with: new Set([...about.map(({ reporter }) => reporter), ...by.map((scoreRise) => scoreRise.about)]),
      recent: new Set(fallen.map(({ reporter }) => reporter)),
      isSlow: about.some(({ to }) => to >= THRESHOLDS.networkScore),
    };
  });
}

/**
 * Returns the rise in this store's `slow_score`, which responds to the store's own disk and CPU but not to the network.
 * A rise counts only if the score has at least doubled, as it does during a real problem. This filters out harmless
 * spikes, which can add 25% to a score that is still high from an earlier problem.
 */
export function getSlowScoreRise(state: TikvState, store: Target): Reading<ScoreRise | null> {
  return mapReading(
    state.health.trends.rises,
    (scoreRises) =>
      scoreRises.find(
        ({ kind, about, from, to, fellAt }) =>
          kind === 'store' && about === store && fellAt === null && to >= THRESHOLDS.slowScore && to >= 2 * from,
      ) ?? null,
  );
}

export interface SlowLinks {
  readonly store: Target;
  /** The stores at the other end of the links. */
  readonly to: readonly Target[];
  readonly worst: number;
}

/**
 * Attributes each slow link to one store. A faulty store also reports its healthy peers as slow, so the store with the
 * most slow links is blamed, and those links are not counted against its peers. If only two stores are involved, the
 * one that was first reported as slow is blamed, so that the choice stays the same across samples.
 */
export function listSlowLinks({ health: { trends } }: TikvState): Reading<readonly SlowLinks[]> {
  return mapReading(trends.rises, (scoreRises) => {
    let left = scoreRises.filter(({ kind, fellAt }) => kind === 'network' && fellAt === null);
    const found: SlowLinks[] = [];
    while (left.length > 0) {
      const named = [...new Set(left.flatMap(({ reporter, about }) => [reporter, about]))].sort();
      const [most] = named.map((store) => getStoreLinks(store, left)).sort(compareBySlowLinks);
      if (!most) break;
      left = left.filter(({ reporter, about }) => reporter !== most.store && about !== most.store);
      if (most.worst >= THRESHOLDS.networkScore) found.push(most);
    }
    return found;
  });
}

function getStoreLinks(store: Target, scoreRises: readonly ScoreRise[]) {
  const own = scoreRises.filter(({ reporter, about }) => reporter === store || about === store);
  return {
    store,
    to: [...new Set(own.map(({ reporter, about }) => (reporter === store ? about : reporter)))].sort(),
    // Count only slow scores that have at least doubled. A high score alone proves little: if it is still elevated from
    // an earlier problem, one brief spike can take it to the maximum.
    worst: Math.max(0, ...own.flatMap(({ from, to }) => (to >= 2 * from ? [to] : []))),
    /** Time at which another store first reported this store as slow, in epoch milliseconds. */
    blamedAt: Math.min(...own.flatMap(({ about, since }) => (about === store ? [Date.parse(since)] : []))),
  };
}

type StoreLinks = ReturnType<typeof getStoreLinks>;
const compareBySlowLinks = (a: StoreLinks, b: StoreLinks): number =>
  b.to.length - a.to.length || Number(a.blamedAt > b.blamedAt) - Number(a.blamedAt < b.blamedAt);

/** At least two peers must report a store as slow, because a faulty store also blames its healthy peers. */
export const findMostBlamedStore = (state: TikvState): Target | null =>
  findStoreWithMost(state, 2, (name) => {
    const problems = getValueOrNull(getNetworkProblems(state, name));
    return problems?.isSlow ? problems.about.length : 0;
  });

export function findStoreWithMost(
  { health }: TikvState,
  atLeast: number,
  count: (store: Target) => number,
): Target | null {
  const [most] = health.stores.map(({ name }) => ({ name, count: count(name) })).sort((a, b) => b.count - a.count);
  return most && most.count >= atLeast ? most.name : null;
}

/** A store's highest leader count within the last region heartbeat interval, and its current count. */
export interface LeaderLoss {
  readonly most: number;
  readonly now: number;
  /** True if the store lost at least half of its leaders, and more leaders than normal balancing would move. */
  readonly isLoss: boolean;
}

export function getLeaderLoss(state: TikvState, name: Target): LeaderLoss | null {
  const [now, counts] = [findPdStore(state, name)?.leaders, getValueOrNull(state.health.trends.mostLeaders)];
  if (now === undefined || !counts) return null;
  const most = Math.max(now, counts[name] ?? now);
  return { most, now, isLoss: most - now >= THRESHOLDS.leaderLoss && now <= most / 2 };
}

/** True if a running store with heartbeats lost its leaders, unless a recent restart explains the loss. */
export function isDrained(state: TikvState, name: Target): boolean {
  const store = findStore(state, name);
  if (!store?.witness.known || store.witness.value.state !== 'running') return false;
  if (getAgeMs(state, store.witness.value.startedAt) <= getTimings(state).regionHeartbeatMs) return false;
  return getLeaderLoss(state, name)?.isLoss === true && isUp(state, name);
}

/** Returns how long the status port has been unresponsive, or 0 if it responds. */
export function getUnresponsiveMs(state: TikvState, name: Target): number {
  const since = state.health.trends.deafSince[name];
  return since === undefined ? 0 : getAgeMs(state, since);
}

/** Returns how long the client port has not accepted connections, or 0 if it accepts them or was not checked. */
export function getClientPortClosedMs(state: TikvState, name: Target): number {
  const since = state.health.trends.shutSince[name];
  return since === undefined ? 0 : getAgeMs(state, since);
}

/**
 * Returns a store's response times if it has become much slower than usual, or `null` if not. The increase must far
 * exceed that of most other stores, because a shared slowdown points to Medic's own network or to general load.
 */
export function getSlowResponseTimes({ health: { trends } }: TikvState, name: Target): ResponseTimes | null {
  const { responseRiseMs, slowerThanOthers } = THRESHOLDS;
  const { answers = {} } = trends;
  const own = answers[name];
  if (!own) return null;
  const ownIncreaseMs = own.quickestMs - own.usualMs;
  if (ownIncreaseMs < responseRiseMs || own.quickestMs < slowerThanOthers * own.usualMs) return null;
  const otherIncreasesMs = Object.entries(answers).flatMap(([other, { quickestMs, usualMs }]) =>
    other === name ? [] : quickestMs - usualMs,
  );
  const [middle = 0] = otherIncreasesMs.sort((a, b) => a - b).slice(Math.floor(otherIncreasesMs.length / 2));
  return ownIncreaseMs >= slowerThanOthers * middle ? own : null;
}

export interface StoreLatency {
  readonly p50Ms: number;
  readonly othersMs: number;
  readonly isSlow: boolean;
}

/** Compares a store's latency with the others. Returns `null` if too few stores served requests recently. */
export function getStoreLatency({ health: { probe } }: TikvState, name: Target): StoreLatency | null {
  if (!probe.known) return null;
  const { [name]: p50Ms, ...others } = probe.value.byStore;
  const times = Object.values(others);
  const othersMs = lowerMedian(times);
  if (p50Ms === undefined || othersMs === null || times.length < 2) return null;
  const { storeP50Ms, slowerThanOthers } = THRESHOLDS;
  return { p50Ms, othersMs, isSlow: p50Ms >= storeP50Ms && p50Ms >= slowerThanOthers * othersMs };
}

export const describeStoreLatency = (store: Target, { p50Ms, othersMs }: StoreLatency): string =>
  `${store} serves requests in ${Math.round(p50Ms)} ms, the other stores in ${Math.round(othersMs)} ms`;

export const describeResponseTimes = (store: Target, { quickestMs, usualMs }: ResponseTimes): string =>
  `${store} takes at least ${Math.round(quickestMs)} ms to respond, up from ${Math.round(usualMs)} ms`;

export const describeSlowScoreRise = ({ about, from, to }: ScoreRise): string =>
  `slow_score of ${about} rose from ${from} to ${to}`;

/** The threshold of PingCAP's alert `PD_pending_peer_region_count`. More is abnormal in any cluster. */
export const MANY_REGIONS = 100;

/** Below 10,000 regions, this fraction of all regions is the threshold instead of `MANY_REGIONS`. */
export const MANY_RATIO = 0.01;

/** In a busy cluster, a few followers are behind at any moment. */
export function hasManyPendingPeers({ pendingPeer, total }: Pick<Regions, 'pendingPeer' | 'total'>): boolean {
  return (getValueOrNull(pendingPeer) ?? 0) > Math.min(MANY_REGIONS, MANY_RATIO * (getValueOrNull(total) ?? 0));
}
