import { formatSeriesLabels } from '../../domain/text/series-name.js';
import { Metric, type Series, Unknown } from '../expression/value.js';

const MAX_KEPT_SERIES = 50_000;

const NAME = /[ \t]*([a-zA-Z_:][\w:]*)(?=[ \t{])/y;
const LABELS_AND_VALUE =
  /(?:[ \t]*\{([^"}\n]*(?:"[^"\\\n]*(?:\\.[^"\\\n]*)*"[^"}\n]*)*)\})?[ \t]+([-+]?(?:[\d.]+(?:e[-+]?\d+)?|inf|nan))(?!\S)/iy;
const LABEL = /[ \t]*([a-zA-Z_]\w*)[ \t]*=[ \t]*"([^"\\]*(?:\\.[^"\\]*)*)"[ \t]*,?/y;

type LabelSet = Pick<Series, 'key' | 'labels'>;

/**
 * Parses the Prometheus text format into metrics by name. If there are too many series, the largest metrics are dropped, and
 * reading one of those throws `Unknown`.
 *
 * @param wanted - The names to keep, or `null` for all. Other lines are skipped without being parsed.
 * @throws Error if the text is in another format.
 */
export function parsePrometheusText(text: string, wanted: ReadonlySet<string> | null): Record<string, Metric> {
  const found = new Map<string, Series[]>();
  const dropped = new Set<string>();
  let kept = 0;
  let isVerified = false;
  let name: string | undefined;
  const wantedLine = wanted && getWantedLinePattern(wanted);
  for (let start = 0, end = 0; start < text.length; start = end + 1) {
    // Most lines belong to the same metric as the previous line, so try that metric's name before scanning for the end
    // of the name.
    const nameEnd: number = start + (name?.length ?? 0);
    const isContinued: boolean = text[nameEnd] === '{' && text.slice(start, nameEnd) === name;
    if (isVerified && wantedLine && !isContinued) {
      wantedLine.lastIndex = start - 1;
      start = (wantedLine.exec(text)?.index ?? text.length) + 1;
    }
    end = text.indexOf('\n', start);
    if (end < 0) end = text.length;
    NAME.lastIndex = start;
    if (!isContinued) name = NAME.exec(text)?.[1];
    const isWanted = name !== undefined && (wanted?.has(name) ?? true);
    if (!isWanted && (isVerified || /^\s*(?:#|$)/.test(text.slice(start, end)))) continue;
    const series = name === undefined ? null : parseSeries(text, isContinued ? nameEnd : NAME.lastIndex);
    if (name === undefined || !series) throw new Error('the response is not in the Prometheus text format');
    isVerified = true;
    if (!isWanted || dropped.has(name)) continue;
    const family = found.get(name);
    if (family) family.push(series);
    else found.set(name, [series]);
    if (++kept <= MAX_KEPT_SERIES) continue;
    const [largest, { length }] = [...found].reduce((a, b) => (b[1].length > a[1].length ? b : a));
    found.delete(largest);
    dropped.add(largest);
    kept -= length;
  }
  const metrics = Object.create(null) as Record<string, Metric>;
  for (const [name, series] of found)
    if (series.length < PACKED_SERIES.least || series.length > PACKED_SERIES.most) metrics[name] = new Metric(series);
    else Object.defineProperty(metrics, name, { enumerable: true, get: pack(series) });
  for (const name of dropped) Object.defineProperty(metrics, name, { get: () => throwTooLarge(name) });
  return metrics;
}

/** A smaller metric would save little, and a larger one takes too long to unpack. */
const PACKED_SERIES = { least: 16, most: 2_000 };

/** A histogram is used once but kept until the next scrape. As three lists, it takes a third of the memory. */
function pack(series: readonly Series[]): () => Metric {
  const keys = series.map(({ key }) => key);
  const labels = series.map((one) => one.labels);
  const values = series.map(({ value }) => value);
  return () => new Metric(keys.map((key, at) => ({ key, labels: labels[at] ?? {}, value: values[at] ?? Number.NaN })));
}

const wantedLinePatterns = new WeakMap<ReadonlySet<string>, RegExp>();

/** Most lines belong to other metrics, and a regex search is the fastest way to skip them. */
function getWantedLinePattern(wanted: ReadonlySet<string>): RegExp {
  const cached = wantedLinePatterns.get(wanted);
  if (cached) return cached;
  const names = [...wanted].filter((name) => /^[\w:]+$/.test(name));
  const pattern = new RegExp(`\\n[ \\t]*(?:${names.join('|')})[ \\t{]`, 'g');
  wantedLinePatterns.set(wanted, pattern);
  return pattern;
}

function throwTooLarge(name: string): never {
  throw new Unknown(
    'invalid',
    `${name} was dropped, because the metrics that checks use have more than ${MAX_KEPT_SERIES} series in total`,
  );
}

/** Parses the rest of a line, after the metric's name. */
function parseSeries(text: string, at: number): Series | null {
  LABELS_AND_VALUE.lastIndex = at;
  const match = LABELS_AND_VALUE.exec(text);
  const labelSet = match && getLabelSet(match[1] ?? '');
  return labelSet && { key: labelSet.key, labels: labelSet.labels, value: parseValue(match[2] ?? '') };
}

/** A cache of parsed label sets. The same labels recur in many metrics, on every node and in every scrape. */
const labelSets = new Map<string, LabelSet>();
const MAX_CACHED_LABEL_SETS = 20_000;
const MAX_CACHED_LENGTH = 500;

function getLabelSet(slice: string): LabelSet | null {
  const cached = labelSets.get(slice);
  if (cached) return cached;
  // Copy the text, because caching a string slice would keep the whole response in memory.
  const text = Buffer.from(slice).toString();
  const labels: [string, string][] = [];
  for (LABEL.lastIndex = 0; LABEL.lastIndex < text.trimEnd().length; ) {
    const [, label, value = ''] = LABEL.exec(text) ?? [];
    if (label === undefined) return null;
    labels.push([label, value.replace(/\\(.)/g, (_, char: string) => (char === 'n' ? '\n' : char))]);
  }
  const labelSet = buildSeries(Object.fromEntries(labels), '0');
  if (labelSets.size >= MAX_CACHED_LABEL_SETS) labelSets.clear();
  if (text.length <= MAX_CACHED_LENGTH) labelSets.set(text, labelSet);
  return labelSet;
}

const parseValue = (text: string): number => Number(text) || Number(text.replace(/inf$/i, 'Infinity'));

export function buildSeries(labels: Readonly<Record<string, string>>, value: string): Series {
  const sorted = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    key: sorted.length === 0 ? '' : formatSeriesLabels(Object.fromEntries(sorted)),
    labels,
    value: parseValue(value),
  };
}

export const formatPrometheusLines = (name: string, { series }: Metric): string[] =>
  series.map(({ labels, value }) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}=${JSON.stringify(text)}`);
    return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${String(value).replace('Infinity', 'Inf')}`;
  });
