import type { Target } from '../../../src/domain/ids.js';
import { mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { PROFILES } from '../profiles.js';
import type { ResponseTimes, ScoreRise, TikvState } from '../state.js';
import { findStore, getAgeMs, getTimings } from './lookup.js';
import { getPdStoreView, isUpWithFreshHeartbeat } from './pd-store-view.js';

/** Whom a store's network trouble is with, by the scores that rose. */
export interface NetworkProblems {
  /** Rises of others about it that stand. */
  readonly about: readonly ScoreRise[];
  /** Its own rises about others that stand. */
  readonly by: readonly ScoreRise[];
  /** The stores on the other side of either. */
  readonly with: ReadonlySet<string>;
  /** Stores whose rise about it fell within the last region heartbeat: under loss scores climb and fall. */
  readonly lately: ReadonlySet<string>;
  /** Somebody finds it really slow; a lossy link begins with small rises of the others. */
  readonly isSlow: boolean;
}

/** Network scores that rose between this store and others. */
export function getNetworkProblems(state: TikvState, store: Target): Reading<NetworkProblems> {
  const { networkScore } = PROFILES[state.profile].remark;
  return mapReading(state.vitals.trends.rises, (rises) => {
    const network = rises.filter(({ kind, fellAt }) => kind === 'network' && fellAt === null);
    const fallen = rises.filter(({ kind, fellAt, about }) => kind === 'network' && fellAt !== null && about === store);
    const about = network.filter((rise) => rise.about === store);
    const by = network.filter(({ reporter }) => reporter === store);
    return {
      about,
      by,
      with: new Set([...about.map(({ reporter }) => reporter), ...by.map((rise) => rise.about)]),
      lately: new Set(fallen.map(({ reporter }) => reporter)),
      isSlow: about.some(({ to }) => to >= networkScore),
    };
  });
}

/**
 * The rise of PD's slow_score of this store, which its own disk and processor raise and no network does. It grows by up to
 * the double per round, so that one bad moment lifts a high leftover by a quarter: less than the double means nothing.
 */
export function getSlowScoreRise(state: TikvState, store: Target): Reading<ScoreRise | null> {
  const { slowScore } = PROFILES[state.profile].remark;
  return mapReading(
    state.vitals.trends.rises,
    (rises) =>
      rises.find(
        ({ kind, about, from, to, fellAt }) =>
          kind === 'store' && about === store && fellAt === null && to >= slowScore && to >= 2 * from,
      ) ?? null,
  );
}

/** Links between two stores that somebody finds slow, by the store that explains most of them. */
export interface SlowLinks {
  readonly store: Target;
  /** The stores on the other side. */
  readonly to: readonly Target[];
  readonly worst: number;
}

/**
 * In the trouble of one store the others look slow to it, too, so the one with the most slow links is named, and what it explains
 * is no trouble of the others. Of a pair it is the one that was complained about first, which does not change.
 */
export function listSlowLinks({ profile, vitals: { trends } }: TikvState): Reading<readonly SlowLinks[]> {
  const { networkScore } = PROFILES[profile].remark;
  return mapReading(trends.rises, (rises) => {
    let left = rises.filter(({ kind, fellAt }) => kind === 'network' && fellAt === null);
    const found: SlowLinks[] = [];
    while (left.length > 0) {
      const named = [...new Set(left.flatMap(({ reporter, about }) => [reporter, about]))].sort();
      const [most] = named.map((store) => getStoreLinks(store, left)).sort(compareBySlowLinks);
      if (!most) break;
      left = left.filter(({ reporter, about }) => reporter !== most.store && about !== most.store);
      if (most.worst >= networkScore) found.push(most);
    }
    return found;
  });
}

function getStoreLinks(store: Target, rises: readonly ScoreRise[]) {
  const own = rises.filter(({ reporter, about }) => reporter === store || about === store);
  return {
    store,
    to: [...new Set(own.map(({ reporter, about }) => (reporter === store ? about : reporter)))].sort(),
    // One bad moment lifts what is left of earlier trouble to the top.
    worst: Math.max(0, ...own.flatMap(({ from, to }) => (to >= 2 * from ? [to] : []))),
    /** Epoch ms of the first complaint about it. */
    blamedAt: Math.min(...own.flatMap(({ about, since }) => (about === store ? [Date.parse(since)] : []))),
  };
}

type StoreLinks = ReturnType<typeof getStoreLinks>;
const compareBySlowLinks = (a: StoreLinks, b: StoreLinks): number =>
  b.to.length - a.to.length || Number(a.blamedAt > b.blamedAt) - Number(a.blamedAt < b.blamedAt);

/** The store that most others find slow, when at least two do: in its trouble they look slow to it, too. */
export function findMostBlamedStore(state: TikvState): Target | null {
  const blamed = state.vitals.stores.map(({ name }) => {
    const trouble = getNetworkProblems(state, name);
    return { name, count: trouble.known && trouble.value.isSlow ? trouble.value.about.length : 0 };
  });
  const most = blamed.reduce((a, b) => (b.count > a.count ? b : a), { name: '', count: 0 });
  return most.count >= 2 ? most.name : null;
}

/** Leaders that a store had within the last region heartbeat, and has. */
export interface LeaderLoss {
  readonly most: number;
  readonly now: number;
  /** It lost at least half of them, and not just one or two. */
  readonly isLoss: boolean;
}

export function getLeaderLoss(state: TikvState, name: Target): Reading<LeaderLoss> | null {
  const store = findStore(state, name);
  if (!store?.pd.known || store.pd.value === null) return null;
  const now = store.pd.value.leaders;
  const { leaderLoss } = PROFILES[state.profile].remark;
  return mapReading(state.vitals.trends.mostLeaders, (counts) => {
    const most = Math.max(now, counts[name] ?? now);
    return { most, now, isLoss: most - now >= leaderLoss && now <= most / 2 };
  });
}

/** Lost its leaders although PD hears of it and its process runs. A restart in that time explains the loss. */
export function isDrained(state: TikvState, name: Target): boolean {
  const store = findStore(state, name);
  const loss = getLeaderLoss(state, name);
  if (!store?.witness.known || store.witness.value.state !== 'running' || !loss?.known) return false;
  if (getAgeMs(state, store.witness.value.startedAt) <= getTimings(state).regionHeartbeatMs) return false;
  return loss.value.isLoss && isUpWithFreshHeartbeat(state, getPdStoreView(state, store));
}

/** How long the status port has answered nothing; 0 when it answers. */
export function getUnresponsiveMs(state: TikvState, name: Target): number {
  const since = state.vitals.trends.deafSince[name];
  return since === undefined ? 0 : getAgeMs(state, since);
}

/** How long the client port has been known not to take connections; 0 when it does or was not tried. */
export function getClientPortClosedMs(state: TikvState, name: Target): number {
  const since = state.vitals.trends.shutSince[name];
  return since === undefined ? 0 : getAgeMs(state, since);
}

/**
 * Even its quickest answer takes much longer than it used to, and than those of most others: else it is the way from here, or all are
 * busy. A store that is far away always was.
 */
export function getSlowResponseTimes({ profile, vitals: { trends } }: TikvState, name: Target): ResponseTimes | null {
  const { storeP50Ms, slowerThanOthers } = PROFILES[profile].remark;
  const { [name]: own, ...others } = trends.answers ?? {};
  if (!own) return null;
  const rises = Object.values(others).map(({ quickestMs, usualMs }) => quickestMs - usualMs);
  const [middle = 0] = rises.sort((a, b) => a - b).slice(Math.floor(rises.length / 2));
  const rise = own.quickestMs - own.usualMs;
  const isSlow = rise >= storeP50Ms && own.quickestMs >= slowerThanOthers * own.usualMs;
  return isSlow && rise >= slowerThanOthers * middle ? own : null;
}

/** How a store serves beside the others. */
export interface StoreLatency {
  readonly p50Ms: number;
  readonly othersMs: number;
  readonly isSlow: boolean;
}

/** `null`: too few stores served anything lately to compare. */
export function getStoreLatency({ profile, vitals: { probe } }: TikvState, name: Target): StoreLatency | null {
  if (!probe.known) return null;
  const { [name]: p50Ms, ...others } = probe.value.byStore;
  const times = Object.values(others).sort((a, b) => a - b);
  const othersMs = times[Math.floor((times.length - 1) / 2)];
  if (p50Ms === undefined || othersMs === undefined || times.length < 2) return null;
  const { storeP50Ms, slowerThanOthers } = PROFILES[profile].remark;
  return { p50Ms, othersMs, isSlow: p50Ms >= storeP50Ms && p50Ms >= slowerThanOthers * othersMs };
}
