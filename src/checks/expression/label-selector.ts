import { RE2JS } from 're2js';
import { memoize } from '../../domain/memoize.js';
import { describeType, Metric, type Series, Unknown } from './value.js';

const MATCHER = /\s*([a-zA-Z_]\w*)\s*(=~|!~|!=|=)\s*(?:"((?:[^"\\]|\\.)*)"|'([^']*)')\s*(?:,|$)/y;

/** Compiles Prometheus label matchers, such as `type="write", db=~"kv|raft"`. Throws if they are invalid. */
export function compileLabelSelector(selector: string): (metric: unknown) => Metric {
  const text = selector.trim().replace(/^\{(.*)\}$/s, '$1');
  const tests: ((series: Series) => boolean)[] = [];
  MATCHER.lastIndex = 0;
  do {
    const [, label, operator = '', doubleQuoted, singleQuoted = ''] = MATCHER.exec(text) ?? [];
    if (label === undefined) throw new Error('expected label matchers like `type="write", db=~"kv|raft"`');
    const matches = buildLabelTest(operator, doubleQuoted?.replace(/\\(["\\])/g, '$1') ?? singleQuoted);
    tests.push(({ labels }) => matches(Object.hasOwn(labels, label) ? (labels[label] ?? '') : ''));
  } while (MATCHER.lastIndex < text.length);
  const isSelected = tests.reduce((first, second) => (series) => first(series) && second(series));
  return (metric) => {
    if (!(metric instanceof Metric))
      throw new Unknown('invalid', `where() needs a metric, but got ${describeType(metric)}`);
    const selected = metric.series.filter(isSelected);
    if (selected.length === 0) throw new Unknown('absent', `no series matches {${text}}`);
    return new Metric(selected);
  };
}

export function buildLabelTest(operator: string, expected: string): (value: string) => boolean {
  const isNegated = operator.startsWith('!');
  if (!operator.endsWith('~')) return (value) => (value === expected) !== isNegated;
  const pattern = RE2JS.compile(expected);
  return cacheMatches((value) => pattern.matches(value) !== isNegated);
}

const MAX_CACHED_MATCHES = 2_000;

/** The RE2 regex engine is slow, and the same labels recur on every node and in every scrape. */
export const cacheMatches = (test: (value: string) => boolean): ((value: string) => boolean) =>
  memoize(test, MAX_CACHED_MATCHES);
