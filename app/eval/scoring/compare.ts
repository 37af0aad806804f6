import type { ArmScore, Scores } from './scores.js';
import { type Interval, newcombeInterval } from './wilson.js';

/** A comparison of one operator configuration (arm) across two campaigns. */
export interface Comparison {
  readonly arm: string;
  readonly what: 'wins' | 'left alone';
  readonly says: 'better' | 'worse' | 'cannot tell';
  /**
   * The 95% confidence interval for the newer campaign's rate minus the older campaign's rate. Values range from -1 to
   * 1.
   */
  readonly by: Interval;
}

/**
 * Compares the operator configurations (arms) that both campaigns have, matched by name. Covers the pass rate of trials
 * with a fault, and the share of trials without a fault in which the operator did not intervene.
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
