/** A time series, oldest point first. */
export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** With `sum`, each value is the amount since the previous point. With `level`, each value is a gauge reading. */
  readonly kind: 'sum' | 'level';
}

export interface Point {
  /** Epoch ms. */
  readonly at: number;
  readonly value: number;
}

export const median = (values: readonly number[]): number => {
  const sorted = [...values].sort((a, b) => a - b);
  const half = sorted.length / 2;
  return sorted.length % 2 === 1
    ? (sorted[Math.floor(half)] ?? 0)
    : ((sorted[half - 1] ?? 0) + (sorted[half] ?? 0)) / 2;
};

export const mean = (values: readonly number[]): number =>
  values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length;
