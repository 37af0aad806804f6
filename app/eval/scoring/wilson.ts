/** So many of so many. */
export interface Share {
  readonly wins: number;
  readonly of: number;
}

/** From 0 to 1, both included. */
export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** Two-sided 95 % of the normal distribution. */
const Z = 1.959964;

/** Wilson's interval for the rate behind a share, with 95 % confidence; of no trials: anything. */
export function wilson({ wins, of }: Share): Interval {
  if (of === 0) return { low: 0, high: 1 };
  const rate = wins / of;
  const weight = Z ** 2 / of;
  const middle = (rate + weight / 2) / (1 + weight);
  const half = (Z / (1 + weight)) * Math.sqrt((rate * (1 - rate)) / of + weight / (4 * of));
  // Exactly so at the ends, where rounding would leave a hair.
  return { low: wins === 0 ? 0 : middle - half, high: wins === of ? 1 : middle + half };
}

/** Newcombe's interval for how much higher the rate behind `a` is than that behind `b`, from -1 to 1, with 95 % confidence. */
export function difference(a: Share, b: Share): Interval {
  const [of, than] = [wilson(a), wilson(b)];
  const [rate, other] = [rateOf(a, of), rateOf(b, than)];
  return {
    low: rate - other - Math.hypot(rate - of.low, than.high - other),
    high: rate - other + Math.hypot(of.high - rate, other - than.low),
  };
}

const rateOf = ({ wins, of }: Share, { low, high }: Interval): number => (of === 0 ? (low + high) / 2 : wins / of);
