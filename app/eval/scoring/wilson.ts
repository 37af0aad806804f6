export interface Proportion {
  readonly wins: number;
  readonly of: number;
}

/** The inclusive bounds of a confidence interval. */
export interface Interval {
  readonly low: number;
  readonly high: number;
}

const Z_95 = 1.959964;

/** Returns the 95% Wilson confidence interval for a success rate. With no trials, the interval is 0 to 1. */
export function wilsonInterval({ wins, of }: Proportion): Interval {
  if (of === 0) return { low: 0, high: 1 };
  const rate = wins / of;
  const weight = Z_95 ** 2 / of;
  const middle = (rate + weight / 2) / (1 + weight);
  const half = (Z_95 / (1 + weight)) * Math.sqrt((rate * (1 - rate)) / of + weight / (4 * of));
  // Use exact values at the extremes, where rounding would leave a tiny error.
  return { low: wins === 0 ? 0 : middle - half, high: wins === of ? 1 : middle + half };
}

/** Returns the 95% Newcombe confidence interval for the rate of `a` minus the rate of `b`, from -1 to 1. */
export function newcombeInterval(a: Proportion, b: Proportion): Interval {
  const [of, than] = [wilsonInterval(a), wilsonInterval(b)];
  const [rate, other] = [estimateRate(a, of), estimateRate(b, than)];
  return {
    low: rate - other - Math.hypot(rate - of.low, than.high - other),
    high: rate - other + Math.hypot(of.high - rate, other - than.low),
  };
}

const estimateRate = ({ wins, of }: Proportion, { low, high }: Interval): number =>
  of === 0 ? (low + high) / 2 : wins / of;
