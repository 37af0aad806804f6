import type { Instant } from '../../../src/domain/ids.js';
import type { PdStore, ScoreRise } from '../state.js';

/**
 * History of one TiKV slow score. Scores climb in steps: `slow_score` doubles every 10 s, and the network score either
 * jumps to 99 or, on a lossy link, rises through 4, 46 and 99. Scores take 5 to 10 minutes to decay, so they stay high
 * long after the problem has ended.
 */
export interface ScoreMemory {
  /** Lowest score since the last rise began, or since the first observation. */
  readonly floor: number;
  readonly now: number;
  readonly rise: { readonly peak: number; readonly since: Instant; readonly fellAt: Instant | null } | null;
}

export interface ScoreSample {
  readonly score: number;
  readonly at: Instant;
  /** True if there was no earlier observation, so a high score may be stale. */
  readonly isFirstLook: boolean;
}

/** Largest increase in a slow score that counts as noise. */
const SCORE_NOISE = 2;
/** A score that falls this far from its peak is decaying, which means that the problem has ended. */
const MIN_DROP_FROM_PEAK = 3;

export function trackScore(before: ScoreMemory | null, { score, at, isFirstLook }: ScoreSample): ScoreMemory {
  if (before === null && isFirstLook) return { floor: score, now: score, rise: null };
  // PD does not report a network slow score while it is 1 (healthy), so use 1 as the baseline of a newly seen score.
  const { floor, rise } = before ?? { floor: 1, rise: null };
  const isOngoing = rise !== null && rise.fellAt === null;
  if (isOngoing && score > rise.peak - MIN_DROP_FROM_PEAK)
    return { floor, now: score, rise: { ...rise, peak: Math.max(score, rise.peak) } };
  if (!isOngoing && score > floor + SCORE_NOISE)
    return { floor, now: score, rise: { peak: score, since: at, fellAt: null } };
  if (isOngoing) return { floor: score, now: score, rise: { ...rise, fellAt: at } };
  return { floor: Math.min(score, floor), now: score, rise };
}

/** Identifies a slow score by its kind, the store that reports it and the store that it describes. */
export type ScoreName = Pick<ScoreRise, 'kind' | 'reporter' | 'about'>;

export interface NamedScore {
  readonly name: ScoreName;
  readonly score: number;
}

/** Lists every slow score that PD shows for one store. */
export function listStoreScores(store: string, { slowScore, networkSlowScores }: PdStore): readonly NamedScore[] {
  const network = Object.entries(networkSlowScores).map(([about, score]) => ({
    name: { kind: 'network' as const, reporter: store, about },
    score,
  }));
  if (slowScore === null) return network;
  return [{ name: { kind: 'store', reporter: store, about: store }, score: slowScore }, ...network];
}
