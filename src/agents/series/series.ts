/** A time series, oldest point first. Times without a value have no point. */
export interface Series {
  readonly name: string;
  readonly points: readonly Point[];
  /** With `sum`, each value is the amount since the previous point. With `level`, each value is a gauge reading. */
  readonly kind: 'sum' | 'level';
  /** The latest timestamp in the source data, in epoch milliseconds, even if the series has no value at that time. */
  readonly until: number;
  /** The unit that the values were written with, such as `ms`. Omitted for plain numbers. */
  readonly unit?: Unit;
}

export interface Point {
  /** Time of the point, in epoch milliseconds. */
  readonly at: number;
  readonly value: number;
}

export interface Unit {
  readonly symbol: string;
  /** Factor that converts to the base unit, which is seconds, bytes or a ratio. */
  readonly scale: number;
}

export interface ParsedSeries {
  readonly series: readonly Series[];
  readonly gaps: readonly string[];
  readonly notes?: readonly string[];
}

export const sum = (values: Iterable<number>): number => [...values].reduce((total, value) => total + value, 0);

export const mean = (values: readonly number[]): number => (values.length === 0 ? 0 : sum(values) / values.length);

/** Spreading a long list into `Math.max` or `Math.min` overflows the stack. */
export const max = (values: Iterable<number>): number => [...values].reduce((a, b) => Math.max(a, b), -Infinity);
export const min = (values: Iterable<number>): number => [...values].reduce((a, b) => Math.min(a, b), Infinity);

/**
 * Builds a series from samples in any order, where `NaN` marks a missing value. For a counter, the series holds the
 * increase between samples: 10, 12, 17 becomes 2, 5.
 *
 * @param metric - The metric's own name, which shows whether it is a counter.
 */
export function buildSeries(name: string, samples: readonly Point[], metric = name): Series {
  const points = samples.filter(({ value }) => !Number.isNaN(value)).sort((a, b) => a.at - b.at);
  const until = max(samples.map(({ at }) => at));
  return isCounter(metric, points)
    ? { name, until, kind: 'sum', points: toIncreases(points) }
    : { name, until, kind: 'level', points };
}

/** Follows the Prometheus naming convention, except that a series that often decreases is a gauge. */
function isCounter(metric: string, points: readonly Point[]): boolean {
  const suffix = /^[\w:]+_(total|count|sum|bucket)(?:\{|$)/.exec(metric)?.[1];
  if (suffix === undefined) return false;
  const steps = points.slice(1).map(({ value }, at) => value - (points[at]?.value ?? 0));
  const [rises, falls] = [steps.filter((step) => step > 0).length, steps.filter((step) => step < 0).length];
  return suffix === 'total' ? falls <= Math.ceil(rises / 2) : rises > 2 + 4 * falls;
}

/** Converts a counter's values to increases. A drop means that its process restarted and counted from 0 again. */
const toIncreases = (points: readonly Point[]): Point[] =>
  points.slice(1).map(({ at, value }, index) => {
    const before = points[index]?.value ?? 0;
    return { at, value: value >= before ? value - before : value };
  });
