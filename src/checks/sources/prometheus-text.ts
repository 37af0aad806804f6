import { formatSeriesLabels } from '../../domain/text/series-name.js';
import { Metric, type Series } from '../expression/value.js';

const MAX_KEPT_SERIES = 50_000;

const NAME = /[ \t]*([a-zA-Z_:][\w:]*)[ \t{]/y;
const LABEL = /[ \t]*([a-zA-Z_]\w*)[ \t]*=[ \t]*"([^"\\]*(?:\\.[^"\\]*)*)"[ \t]*,?/y;
const VALUE = /[ \t]*\}?[ \t]+([-+]?(?:[\d.]+(?:e[-+]?\d+)?|inf|nan))(?:\s|$)/iy;

/**
 * Parses the Prometheus text format into metrics by name.
 *
 * @param wanted - The names to keep, or `null` for all. Other lines are skipped without being parsed.
 * @throws Error if the text is in another format or has too many series.
 */
export function parsePrometheusText(text: string, wanted: ReadonlySet<string> | null): Record<string, Metric> {
  const found = new Map<string, Series[]>();
  let kept = 0;
  let isVerified = false;
  for (let start = 0, end = 0; start < text.length; start = end + 1) {
    end = text.indexOf('\n', start);
    if (end < 0) end = text.length;
    NAME.lastIndex = start;
    const name = NAME.exec(text)?.[1];
    const isWanted = name !== undefined && (wanted?.has(name) ?? true);
    if (isVerified && !isWanted) continue;
    // A slice would keep the whole response in memory, so the line is copied.
    const line = Buffer.from(text.slice(start, end).trim()).toString();
    if (line === '' || line.startsWith('#')) continue;
    const series = name === undefined ? null : parseSeries(line, name.length);
    if (name === undefined || !series) throw new Error('the response is not in the Prometheus text format');
    isVerified = true;
    if (!isWanted) continue;
    if (++kept > MAX_KEPT_SERIES) throw new Error(`the metrics in use have more than ${MAX_KEPT_SERIES} series`);
    const family = found.get(name);
    if (family) family.push(series);
    else found.set(name, [series]);
  }
  return Object.fromEntries([...found].map(([name, series]) => [name, new Metric(series)]));
}

function parseSeries(line: string, nameLength: number): Series | null {
  const labels: [string, string][] = [];
  const opening = /^[ \t]*\{/.exec(line.slice(nameLength));
  let at = nameLength + (opening?.[0].length ?? 0);
  while (opening) {
    LABEL.lastIndex = at;
    const [, label, value = ''] = LABEL.exec(line) ?? [];
    if (label === undefined) break;
    labels.push([label, value.replace(/\\(.)/g, (_, char: string) => (char === 'n' ? '\n' : char))]);
    at = LABEL.lastIndex;
  }
  VALUE.lastIndex = at;
  const number = VALUE.exec(line)?.[1];
  return number === undefined ? null : buildSeries(Object.fromEntries(labels), number);
}

/** Builds a series from its labels and its value as Prometheus writes it. */
export function buildSeries(labels: Readonly<Record<string, string>>, value: string): Series {
  const sorted = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    key: sorted.length === 0 ? '' : formatSeriesLabels(Object.fromEntries(sorted)),
    labels,
    value: Number(value.replace(/inf$/i, 'Infinity')),
  };
}

/** Formats a metric's series as lines of the Prometheus text format. */
export const formatPrometheusLines = (name: string, { series }: Metric): string[] =>
  series.map(({ labels, value }) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}=${JSON.stringify(text)}`);
    return `${name}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${String(value).replace('Infinity', 'Inf')}`;
  });
