export interface Series {
  /** The labels in a canonical form, such as `{db="kv"}`. It identifies the series within its metric. */
  readonly key: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** The series of one metric, or the result of a calculation on them. It is never empty. */
export class Metric {
  constructor(readonly series: readonly Series[]) {}
}

export type UnknownKind =
  /** The source could not be read. */
  | 'failed'
  /** Medic has no access to the source. */
  | 'unavailable'
  /** The source responded, but without this value. */
  | 'absent'
  /** The source has not been read yet, or a time window has too few samples. */
  | 'waiting'
  /** The value has the wrong type, or a limit was exceeded. */
  | 'invalid';

/** Thrown for a value that is not known. CEL's `&&` and `||` ignore it if the other operand decides the result. */
export class Unknown extends Error {
  constructor(
    readonly kind: UnknownKind,
    message: string,
    /** The name of the source that could not be read, if that is why the verdict is unknown. */
    readonly source?: string,
  ) {
    // Skip the stack trace. A dead node makes every check throw this error in every sample, and capturing a stack trace
    // is most of the cost of creating an error.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Metric);

const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i;

export const parseNumber = (text: string): number | null =>
  text.length <= 40 && NUMBER.test(text) ? Number(text) : null;

export function toNumber(value: unknown): number {
  if (typeof value === 'number') return value;
  const number = typeof value === 'string' ? parseNumber(value.trim()) : null;
  if (number !== null) return number;
  if (!(value instanceof Metric)) throw new Unknown('invalid', `expected a number, but got ${describeType(value)}`);
  const only = value.series[0];
  if (only && value.series.length === 1) return only.value;
  const advice = 'select one with where(), or combine them with sum() or max()';
  throw new Unknown('invalid', `expected one number, but got ${value.series.length} series: ${advice}`);
}

export function toText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw new Unknown('invalid', `expected text, but got ${describeType(value)}`);
}

/** Treats a single number as a metric with one series that has no labels. */
export const toSeries = (value: unknown): readonly Series[] =>
  value instanceof Metric ? value.series : [{ key: '', labels: {}, value: toNumber(value) }];

export const mapNumbers = (value: unknown, calculate: (number: number) => number): number | Metric =>
  value instanceof Metric
    ? new Metric(value.series.map(({ key, labels, value: number }) => ({ key, labels, value: calculate(number) })))
    : calculate(toNumber(value));

/** Describes a value's type for an error message. The value itself is left out, because it may be a secret. */
export function describeType(value: unknown): string {
  if (value === null) return 'null';
  if (value instanceof Metric) return 'a metric';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'string') return 'text';
  return typeof value === 'object' ? 'a mapping' : `a ${typeof value}`;
}

const MAX_SERIES_SHOWN = 3;

/** Formats a value for display. For a metric, shows the series with the highest values. */
export function formatValue(value: unknown): string {
  if (typeof value === 'number') return formatNumber(value);
  if (!(value instanceof Metric))
    return JSON.stringify(value, (_, part: unknown) => (part instanceof Metric ? formatValue(part) : part));
  const { series } = value;
  if (series.length === 1) return formatNumber(toNumber(value));
  const highest = [...series].sort((a, b) => b.value - a.value).slice(0, MAX_SERIES_SHOWN);
  const more = series.length > highest.length ? ` and ${series.length - highest.length} more series` : '';
  return `${highest.map(({ key, value: number }) => `${key} ${formatNumber(number)}`).join(', ')}${more}`;
}

const formatNumber = (number: number): string =>
  String(Math.abs(number) >= 1_000 ? Math.round(number) : Number(number.toPrecision(4)));
