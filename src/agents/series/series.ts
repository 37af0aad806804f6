/** A time series, oldest point first. */
export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** With `sum`, each value is the amount since the previous point. With `level`, each value is a gauge reading. */
  readonly kind: 'sum' | 'level';
}

export interface Point {
  /** Time of the point, in epoch milliseconds. */
  readonly at: number;
  readonly value: number;
}

export const mean = (values: readonly number[]): number =>
  values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length;
