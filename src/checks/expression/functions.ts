import { parseByteSize } from '../../domain/text/size.js';
import { median } from '../../util/statistics.js';
import type { Scope } from './scope.js';
import { describeType, isMapping, Metric, mapNumbers, parseNumber, toNumber, toText, Unknown } from './value.js';

/** A function whose result depends only on its arguments and the time. */
export interface PlainFunction {
  /** An example call, shown in error messages. The number of arguments is taken from this text. */
  readonly usage: string;
  call(values: readonly unknown[], scope: Scope): unknown;
}

const aggregate = (name: string, combine: (numbers: readonly number[]) => number): PlainFunction => ({
  usage: `${name}(values)`,
  call: ([values]) => combine(toNumbers(values)),
});

const add = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** An empty list has no maximum or median, so it gives NaN, which makes every comparison false. */
const unlessEmpty = (combine: (numbers: readonly number[]) => number) => (numbers: readonly number[]) =>
  numbers.length === 0 ? Number.NaN : combine(numbers);

const findMax = unlessEmpty((numbers) => numbers.reduce((a, b) => Math.max(a, b)));
const findMin = unlessEmpty((numbers) => numbers.reduce((a, b) => Math.min(a, b)));

export const FUNCTIONS: Readonly<Record<string, PlainFunction>> = {
  sum: aggregate('sum', add),
  max: aggregate('max', findMax),
  min: aggregate('min', findMin),
  avg: aggregate('avg', (numbers) => add(numbers) / numbers.length),
  median: aggregate('median', unlessEmpty(median)),
  size: { usage: 'size(value)', call: ([value]) => getSize(value) },
  distinct: { usage: 'distinct(list)', call: ([list]) => listDistinct(list) },
  abs: { usage: 'abs(number)', call: ([value]) => mapNumbers(value, Math.abs) },
  int: { usage: 'int(number)', call: ([value]) => mapNumbers(value, Math.trunc) },
  double: { usage: 'double(text)', call: ([value]) => toNumber(value) },
  string: { usage: 'string(value)', call: ([value]) => toText(value instanceof Metric ? toNumber(value) : value) },
  bytes: { usage: "bytes('10GiB')", call: ([value]) => parseBytes(value) },
  seconds: { usage: "seconds('1h30m')", call: ([value]) => parseSeconds(value) },
  now: { usage: 'now()', call: (_, { nowMs }) => nowMs / 1000 },
  age: { usage: 'age(time)', call: ([time], { nowMs }) => nowMs / 1000 - parseTime(time) },
  pairs: { usage: 'pairs(value)', call: ([value]) => toPairs(value) },
};

/** String methods, which the CEL library implements, with the number of arguments that each takes. */
export const TEXT_METHODS: Readonly<Record<string, number>> = {
  contains: 1,
  startsWith: 1,
  endsWith: 1,
  split: 1,
  trim: 0,
  lowerAscii: 0,
  upperAscii: 0,
};

function toNumbers(values: unknown): readonly number[] {
  if (values instanceof Metric) return values.series.map(({ value }) => value);
  if (Array.isArray(values)) return values.flatMap(toNumbers);
  return isMapping(values) ? Object.values(values).map(toNumber) : [toNumber(values)];
}

function getSize(value: unknown): number {
  return typeof value === 'string' ? value.length : toItems(value).length;
}

/** Returns what a loop iterates over: the items of a list, the keys of a mapping, or the series of a metric. */
export function toItems(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (value instanceof Metric) return value.series.map(({ labels, value: number }) => ({ labels, value: number }));
  if (isMapping(value)) return Object.keys(value);
  // Go services encode an empty list as null.
  if (value === null) return [];
  throw new Unknown('invalid', `expected a list, but got ${describeType(value)}`);
}

const listDistinct = (list: unknown): unknown[] => [
  ...new Map(toItems(list).map((item) => [JSON.stringify(item), item])).values(),
];

/** Parses a size such as `192GiB` or `64mb`. Every unit is a power of 1024, as in TiKV. */
export function parseBytes(value: unknown): number {
  if (typeof value !== 'string') return toNumber(value);
  const bytes = parseByteSize(value.trim(), 1024);
  if (bytes === null) throw new Unknown('invalid', 'bytes() expected a size like 10GiB');
  return bytes;
}

const SECONDS_BY_UNIT = { ns: 1e-9, us: 1e-6, µs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3_600, d: 86_400 };
const DURATION_PART = /(\d{1,20}(?:\.\d{1,20})?)(ns|us|µs|ms|s|m|h|d)/g;

/** Parses a duration as Go and Rust services write it, such as `1h30m0s`. */
function parseSeconds(value: unknown): number {
  if (typeof value !== 'string' || parseNumber(value) !== null) return toNumber(value);
  if (value === '' || value.replace(DURATION_PART, '') !== '')
    throw new Unknown('invalid', 'seconds() expected a duration like 1h30m');
  const parts = [...value.matchAll(DURATION_PART)];
  return add(parts.map(([, number, unit]) => Number(number) * SECONDS_BY_UNIT[unit as keyof typeof SECONDS_BY_UNIT]));
}

/** Returns epoch seconds. Rejects a time without a zone, whose meaning would depend on Medic's machine. */
function parseTime(time: unknown): number {
  if (typeof time !== 'string' || parseNumber(time) !== null) return toNumber(time);
  const ms = /(?:Z|:\d\d(?:\.\d+)? ?[-+]\d\d(?::?\d\d)?)$/i.test(time.slice(-40)) ? Date.parse(time) : Number.NaN;
  if (Number.isNaN(ms)) throw new Unknown('invalid', 'age() expected Unix seconds or a time like 2030-01-31T12:00:00Z');
  return ms / 1000;
}

/** Converts `[key, value, key, value]` or the text `key=value key=value` to a mapping. */
function toPairs(value: unknown): Record<string, unknown> {
  if (typeof value === 'string') {
    const parts = value.split(/[\s,]+/).filter((part) => part.includes('='));
    return Object.fromEntries(parts.map((part) => [part.split('=', 1)[0] ?? '', part.slice(part.indexOf('=') + 1)]));
  }
  const items = toItems(value);
  return Object.fromEntries(items.flatMap((item, at) => (at % 2 === 0 ? [[toText(item), items[at + 1] ?? null]] : [])));
}
