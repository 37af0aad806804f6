import type { ArmScore, Scores } from './scores.js';
import { type Interval, newcombeInterval } from './wilson.js';

/** A comparison of one arm across two campaigns. */
export interface Comparison {
  readonly arm: string;
  readonly what: 'wins' | 'left alone';
  readonly says: 'better' | 'worse' | 'cannot tell';
  /** The 95% confidence interval for how much higher the newer campaign's rate is, from -1 to 1. */
  readonly by: Interval;
}

/**
 * Compares the arms that both campaigns have, matched by name. Covers the pass rate of fault trials and the rate of
 * control trials without intervention.
 */
export function compareScores(before: Scores, after: Scores): readonly Comparison[] {
  return after.arms.flatMap((arm) => {
    const old = before.arms.find(({ arm: name }) => name === arm.arm);
    return old ? [compare(old, arm, 'wins'), compare(old, arm, 'left alone')] : [];
  });
}

function compare(before: ArmScore, after: ArmScore, what: Comparison['what']): Comparison {
  const key = what === 'wins' ? 'wins' : 'leftAlone';
  const by = newcombeInterval(after[key], before[key]);
  return { arm: after.arm, what, by, says: by.low > 0 ? 'better' : by.high < 0 ? 'worse' : 'cannot tell' };
}
