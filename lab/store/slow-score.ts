/** Options that control how a slow score changes. */
export interface SlowScoreOptions {
  /** Time for the score to fall from 100 to 1 if no probe is slow. */
  readonly recoveryMs: number;
}

/**
 * A slow score, from 1 (healthy) to 100 (worst). The score grows by up to a factor of two in each round with a slow
 * probe, and otherwise falls in proportion to the elapsed time.
 */
export interface SlowScore {
  /** The score, rounded as it is sent to PD. */
  readonly value: number;
  /** Ends a round of probes. A round with no probes only lets the score recover. */
  endRound(round: { readonly slow: number; readonly total: number; readonly elapsedMs: number }): void;
}

/**
 * If at least this fraction of a round's probes are slow, the slow score doubles. A smaller fraction raises the score
 * proportionally less (TiKV: SlowScore's `ratio_thresh` of 0.1).
 */
const RATIO_THRESHOLD = 0.1;
const MAX_SCORE = 100;

/**
 * Implements TiKV's SlowScore. A round with slow probes multiplies the score by up to two, and a round without any
 * reduces it linearly. The score stays between 1 and 100.
 */
export function createSlowScore({ recoveryMs }: SlowScoreOptions): SlowScore {
  let score = 1;
  return {
    get value() {
      return Math.round(score);
    },
    endRound({ slow, total, elapsedMs }) {
      if (slow === 0) {
        score = Math.max(1, score - (MAX_SCORE * elapsedMs) / recoveryMs);
        return;
      }
      const nearness = Math.min(slow / total, RATIO_THRESHOLD) / RATIO_THRESHOLD;
      score = Math.min(MAX_SCORE, score * (1 + nearness));
    },
  };
}
