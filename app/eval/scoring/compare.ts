import type { ArmScore, Scores } from './scores.js';
import { type Interval, newcombeInterval } from './wilson.js';

export interface Comparison {
  readonly arm: string;
  readonly what: 'wins' | 'left alone';
  readonly says: 'better' | 'worse' | 'cannot tell';
  /** The 95% confidence interval for the change in success rate (newer run minus older run), from -1 to 1. */
  readonly by: Interval;
}

/** For each arm in both runs, compares the pass rates of trials with a fault and of trials without one. */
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
