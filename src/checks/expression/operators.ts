import { toCanonicalJson } from '../../domain/canonical.js';
import { describeType, isMapping, Metric, mapNumbers, toNumber, toText, Unknown } from './value.js';

/*
 * Operators for check expressions. Standard CEL separates integers from doubles, and treats values of different types
 * as unequal. Monitoring data is loosely typed, so here every number is a double, and a string that contains a number
 * or a boolean is treated as one. Any other type mismatch makes the result unknown.
 */

type Operator = (left: unknown, right: unknown) => unknown;
type Calculation = (left: number, right: number) => number;

/** The series of two metrics are paired by their labels, unless one metric has a single series. */
function calculate(left: unknown, right: unknown, calculation: Calculation): number | Metric {
  if (!hasSeveralSeries(right)) {
    const number = toNumber(right);
    return mapNumbers(left, (one) => calculation(one, number));
  }
  if (!hasSeveralSeries(left)) {
    const number = toNumber(left);
    return mapNumbers(right, (one) => calculation(number, one));
  }
  const others = new Map(right.series.map(({ key, value }) => [key, value]));
  const matched = left.series.flatMap((series) => {
    const other = others.get(series.key);
    return other === undefined ? [] : [{ ...series, value: calculation(series.value, other) }];
  });
  if (matched.length === 0) throw new Unknown('invalid', 'the two metrics have no series with the same labels');
  return new Metric(matched);
}

const hasSeveralSeries = (value: unknown): value is Metric => value instanceof Metric && value.series.length > 1;

/** A comparison with a metric is true if it is true for any series, as in a Prometheus alert. */
function compareNumbers(left: unknown, right: unknown, test: (left: number, right: number) => boolean): boolean {
  if (!hasSeveralSeries(left) && !hasSeveralSeries(right)) return test(toNumber(left), toNumber(right));
  const result = calculate(left, right, (a, b) => Number(test(a, b)));
  return result instanceof Metric ? result.series.some(({ value }) => value === 1) : result === 1;
}

const isNumeric = (value: unknown): boolean => typeof value === 'number' || value instanceof Metric;

const toBoolean = (value: unknown): unknown => (value === 'true' ? true : value === 'false' ? false : value);

function isEqual(left: unknown, right: unknown): boolean {
  if (left === null || right === null) return left === right;
  if (isNumeric(left) || isNumeric(right)) return compareNumbers(left, right, (a, b) => a === b);
  const isBoolean = typeof left === 'boolean' || typeof right === 'boolean';
  const [a, b] = isBoolean ? [toBoolean(left), toBoolean(right)] : [left, right];
  if (describeType(a) !== describeType(b))
    throw new Unknown('invalid', `cannot compare ${describeType(a)} with ${describeType(b)}`);
  return typeof a === 'object' ? toCanonicalJson(a) === toCanonicalJson(b) : a === b;
}

function isUnequal(left: unknown, right: unknown): boolean {
  if (left === null || right === null || !(isNumeric(left) || isNumeric(right))) return !isEqual(left, right);
  return compareNumbers(left, right, (a, b) => a !== b && !Number.isNaN(a) && !Number.isNaN(b));
}

function contains(item: unknown, collection: unknown): boolean {
  if (Array.isArray(collection)) return collection.some((one) => isEqual(item, one));
  if (isMapping(collection)) return Object.hasOwn(collection, toText(item));
  throw new Unknown('invalid', `\`in\` needs a list or a mapping, but got ${describeType(collection)}`);
}

function add(left: unknown, right: unknown): unknown {
  if (typeof left === 'string' && typeof right === 'string') return left + right;
  if (Array.isArray(left) && Array.isArray(right)) return [...(left as unknown[]), ...(right as unknown[])];
  return calculate(left, right, (a, b) => a + b);
}

export const COMPARISONS = {
  '==': isEqual,
  '!=': isUnequal,
  '<': (left, right) => compareNumbers(left, right, (a, b) => a < b),
  '<=': (left, right) => compareNumbers(left, right, (a, b) => a <= b),
  '>': (left, right) => compareNumbers(left, right, (a, b) => a > b),
  '>=': (left, right) => compareNumbers(left, right, (a, b) => a >= b),
  in: contains,
} satisfies Record<string, Operator>;

export const OPERATORS = {
  ...COMPARISONS,
  '+': add,
  '-': (left, right) => calculate(left, right, (a, b) => a - b),
  '*': (left, right) => calculate(left, right, (a, b) => a * b),
  '/': (left, right) => calculate(left, right, (a, b) => a / b),
  '%': (left, right) => calculate(left, right, (a, b) => a % b),
} satisfies Record<string, Operator>;
