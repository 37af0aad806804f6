import { type Instant, instant, msBetween } from '../../../src/domain/ids.js';
import { gap, known } from '../../../src/domain/monitor/reading.js';
import { THRESHOLDS } from '../profiles.js';
import type { PdStore, ScoreRise, Store, Trends } from '../state.js';

/**
 * History of one TiKV slow score. Scores climb in steps: `slow_score` doubles every 10 s, and the network score either
 * jumps to 99 or, on a lossy link, rises through 4, 46 and 99. Scores take 5 to 10 minutes to decay, so they stay high
 * long after the problem has ended.
 */
interface ScoreMemory {
  /** Lowest score since the last rise began, or since the first observation. */
  readonly floor: number;
  /** The score at which the last rise began, once that rise has ended. */
  readonly pausedFrom?: number;
  readonly now: number;
  readonly rise: { readonly peak: number; readonly since: Instant; readonly fellAt: Instant | null } | null;
}

interface ScoreSample {
  readonly score: number;
  readonly at: Instant;
  /** True if there was no earlier observation, so a high score may be stale. */
  readonly isFirstLook: boolean;
  /** A rise that resumes within this time keeps its starting score, because loss raises a score in bursts. */
  readonly maxPauseMs: number;
}

/** Largest increase in a slow score that counts as noise. */
const SCORE_NOISE = 2;
/** A score that falls this far from its peak is decaying, which means that the problem has ended. */
const MIN_DROP_FROM_PEAK = 3;

function trackScore(before: ScoreMemory | null, { score, at, isFirstLook, maxPauseMs }: ScoreSample): ScoreMemory {
  if (before === null && isFirstLook) return { floor: score, now: score, rise: null };
  // PD does not report a network slow score while it is 1 (healthy), so use 1 as the baseline of a newly seen score.
  const { floor, rise, pausedFrom = floor } = before ?? { floor: 1, rise: null };
  const isOngoing = rise !== null && rise.fellAt === null;
  if (isOngoing && score > rise.peak - MIN_DROP_FROM_PEAK)
    return { floor, now: score, rise: { ...rise, peak: Math.max(score, rise.peak) } };
  const isPaused = rise?.fellAt && rise.peak < THRESHOLDS.filedScore && msBetween(rise.fellAt, at) < maxPauseMs;
  if (!isOngoing && score > floor + SCORE_NOISE)
    return {
      floor: isPaused ? Math.min(floor, pausedFrom) : floor,
      now: score,
      rise: { peak: score, since: at, fellAt: null },
    };
  if (isOngoing) return { floor: score, pausedFrom: floor, now: score, rise: { ...rise, fellAt: at } };
  return { floor: Math.min(score, floor), pausedFrom, now: score, rise };
}

type ScoreName = Pick<ScoreRise, 'kind' | 'reporter' | 'about'>;

interface NamedScore {
  readonly name: ScoreName;
  readonly score: number;
}

function listStoreScores(store: string, { slowScore, networkSlowScores }: PdStore): readonly NamedScore[] {
  const network = Object.entries(networkSlowScores).map(([about, score]) => ({
    name: { kind: 'network' as const, reporter: store, about },
    score,
  }));
  if (slowScore === null) return network;
  return [{ name: { kind: 'store', reporter: store, about: store }, score: slowScore }, ...network];
}

interface TrackedScore {
  readonly name: ScoreName;
  readonly memory: ScoreMemory;
}

export function createScoreWatch(
  windowMs: number,
  isOnDemand?: true,
): (sample: { readonly at: Instant; readonly stores: readonly Store[] }) => Trends['rises'] {
  let followed: readonly TrackedScore[] = [];
  let previous: readonly ListedStore[] = [];
  let observationCount = 0;
  return ({ at: now, stores }) => {
    // A one-off investigation has no earlier samples, so assume that a score that is high in the first sample has been
    // high for a while.
    const at = isOnDemand && observationCount === 0 ? instant(Date.parse(now) - windowMs) : now;
    const seen = { at, source: 'slow score history from PD' };
    const listed = getListedStores(stores);
    if (listed.length === 0) return gap('PD reports no slow scores', seen);
    const isFirstObservation = observationCount === 0 && !isOnDemand;
    observationCount += 1;
    // Skip the update if the slow scores are the same as in the previous sample, because it would change nothing.
    if (!haveSameScores(listed, previous)) {
      const memories = new Map(followed.map(({ name, memory }) => [getScoreKey(name), memory]));
      followed = listCurrentScores(listed, followed).map(({ name, score }) => ({
        name,
        memory: trackScore(memories.get(getScoreKey(name)) ?? null, {
          score,
          at,
          isFirstLook: isFirstObservation,
          maxPauseMs: name.kind === 'network' ? windowMs : 0,
        }),
      }));
    }
    previous = listed;
    if (isFirstObservation) return gap('slow scores have been read only once, so there is no trend yet', seen);
    return known(
      followed.filter(({ memory }) => memory.rise).flatMap((one) => getRecentRise(one, Date.parse(at) - windowMs)),
      seen,
    );
  };
}

const haveSameScores = (listed: readonly ListedStore[], previous: readonly ListedStore[]): boolean =>
  listed.length === previous.length &&
  listed.every(({ name, pd }, index) => {
    const before = previous[index];
    return (
      name === before?.name &&
      pd.slowScore === before.pd.slowScore &&
      haveSameValues(pd.networkSlowScores, before.pd.networkSlowScores)
    );
  });

export function haveSameValues(one: Counts, other: Counts): boolean {
  const names = Object.keys(one);
  return names.length === Object.keys(other).length && names.every((name) => one[name] === other[name]);
}

/**
 * Returns the current slow scores. If a store stops reporting a network slow score, that score is back to normal (1). A
 * store without `slow_score` has not reported to this PD leader yet, so its previous scores are kept.
 */
function listCurrentScores(listed: readonly ListedStore[], before: readonly TrackedScore[]): readonly NamedScore[] {
  const reportedScores = listed.flatMap(({ name, pd }) => (pd.slowScore === null ? [] : listStoreScores(name, pd)));
  const silent = new Set(listed.flatMap(({ name, pd }) => (pd.slowScore === null ? [name] : [])));
  const reporters = new Set(listed.map(({ name }) => name));
  const reported = new Set(reportedScores.map(({ name }) => getScoreKey(name)));
  const unreportedScores = before.filter(
    ({ name }) => reporters.has(name.reporter) && !reported.has(getScoreKey(name)),
  );
  return [
    ...reportedScores,
    ...unreportedScores.map(({ name, memory }) => ({ name, score: silent.has(name.reporter) ? memory.now : 1 })),
  ];
}

/**
 * Returns a slow score's latest rise if the score is still elevated, or if it started to fall at or after the time
 * `from`.
 */
function getRecentRise({ name, memory: { floor, now, rise } }: TrackedScore, from: number): ScoreRise[] {
  if (!rise || (rise.fellAt !== null && Date.parse(rise.fellAt) < from)) return [];
  const { since, fellAt } = rise;
  return [{ ...name, from: fellAt === null ? floor : rise.peak, to: now, since, fellAt }];
}

const getScoreKey = ({ kind, reporter, about }: ScoreName): string => `${kind} ${reporter} ${about}`;

export type Counts = Readonly<Record<string, number>>;

interface ListedStore {
  readonly name: string;
  readonly pd: PdStore;
}

export function getListedStores(stores: readonly Store[]): readonly ListedStore[] {
  const listed: ListedStore[] = [];
  for (const { name, pd } of stores) if (pd.known && pd.value) listed.push({ name, pd: pd.value });
  return listed;
}
