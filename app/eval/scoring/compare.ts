import type { ArmScore, Scores } from './scores.js';
import { difference, type Interval } from './wilson.js';

/** An arm of two campaigns. */
export interface Comparison {
  readonly arm: string;
  readonly what: 'wins' | 'left alone';
  readonly says: 'better' | 'worse' | 'cannot tell';
  /** How much higher the rate of the newer one is, from -1 to 1, with 95 % confidence. */
  readonly by: Interval;
}

/** Arms that both have, by name: faults that ended well, and quiet services that were left alone. */
export function compareScores(before: Scores, after: Scores): readonly Comparison[] {
  return after.arms.flatMap((arm) => {
    const old = before.arms.find(({ arm: name }) => name === arm.arm);
    return old ? [compare(old, arm, 'wins'), compare(old, arm, 'left alone')] : [];
  });
}

function compare(before: ArmScore, after: ArmScore, what: Comparison['what']): Comparison {
  const key = what === 'wins' ? 'wins' : 'leftAlone';
  const by = difference(after[key], before[key]);
  return { arm: after.arm, what, by, says: by.low > 0 ? 'better' : by.high < 0 ? 'worse' : 'cannot tell' };
}
