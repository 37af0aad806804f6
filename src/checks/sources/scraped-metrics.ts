import type { WebTool } from '../../config/tools.js';
import { buildPromQuery } from '../../tools/prometheus.js';
import { findPartialWarning } from '../../tools/prometheus-response.js';
import { requestWebTool } from '../../tools/web.js';
import type { Env } from '../../util/env.js';
import { isMapping, Metric, type Series } from '../expression/value.js';
import type { SourceNeeds } from './parse-body.js';
import { buildSeries } from './prometheus-text.js';
import type { SourceResponse } from './reading.js';

interface ScrapedRequest {
  readonly needs: SourceNeeds;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

interface VectorItem {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

/** Every exporter provides this metric without labels, so any labels on it were added by Prometheus. */
const ANCHOR = 'process_start_time_seconds';
/** The metric name under which Medic's PromQL query returns the time of the last scrape. */
const SCRAPED_AT = 'medic_scraped_at';
const MAX_SCRAPE_AGE_SECONDS = 120;
const MAX_RESPONSE_BYTES = 16 * 1024 ** 2;
/** Maximum length of a query's URL path. Proxies commonly refuse URLs longer than 8 KiB. */
const MAX_PATH_LENGTH = 7_500;

/**
 * Reads a node's metrics from the team's Prometheus, keeping only the labels that the node itself exports.
 *
 * @param instance - The node's `instance` label.
 * @returns `null` unless Prometheus has recently scraped exactly one target with that label. The caller then reads the
 *   metrics directly from the node.
 */
export async function readScrapedMetrics(
  instance: string,
  { needs, timeoutMs, signal }: ScrapedRequest,
  { prometheus, env }: { readonly prometheus?: WebTool; readonly env: Env },
): Promise<SourceResponse | null> {
  if (!prometheus || needs.needsText || !needs.fields?.size) return null;
  const { path } = buildPromQuery(buildQuery(instance, needs.fields));
  if (path.length > MAX_PATH_LENGTH) return null;
  const { status, body } = await requestWebTool(prometheus, env, {
    path,
    timeoutMs,
    signal,
    maxBytes: MAX_RESPONSE_BYTES,
  });
  const items = status === 200 ? parseVector(body) : [];
  const [scrape, ...others] = items.filter(({ metric }) => metric.__name__ === SCRAPED_AT);
  if (!scrape || others.length > 0) return null;
  const [queriedAt, scrapedAt] = scrape.value;
  if (!(queriedAt - Number(scrapedAt) <= MAX_SCRAPE_AGE_SECONDS)) return null;
  const value = groupByName(items, scrape.metric);
  return { kind: 'response', status: 200, value, bytes: body.length, measuredAtMs: Number(scrapedAt) * 1_000 };
}

function buildQuery(instance: string, fields: ReadonlySet<string>): string {
  const names = [...fields].filter((name) => /^[a-zA-Z_:][\w:]*$/.test(name)).join('|');
  const target = `instance=${JSON.stringify(instance)}`;
  const scrapedAt = `label_replace(timestamp(${ANCHOR}{${target}}), "__name__", "${SCRAPED_AT}", "", "")`;
  // Add a unique label to the series that contains the last scrape's timestamp. PromQL's `or` drops a right-hand series
  // whose labels match a left-hand one, even if the metric names differ.
  return `{__name__=~"${names}",${target}} or label_replace(${scrapedAt}, "${SCRAPED_AT}", "1", "", "")`;
}

/** Uses no schema, which would be too slow for thousands of series. A partial result gives an empty list. */
function parseVector(body: string): readonly VectorItem[] {
  try {
    const json = JSON.parse(body) as { data: { result: Partial<VectorItem>[] } };
    if (findPartialWarning(json) !== undefined) return [];
    return json.data.result.filter((item): item is VectorItem => isMapping(item.metric) && Array.isArray(item.value));
  } catch {
    return [];
  }
}

function groupByName(items: readonly VectorItem[], target: VectorItem['metric']): Record<string, Metric> {
  const found = new Map<string, Series[]>();
  for (const { metric, value } of items) {
    const { __name__: name = '', job } = metric;
    if (name === SCRAPED_AT || job !== target.job) continue;
    const own = Object.entries(metric).filter(([label, text]) => label !== '__name__' && text !== target[label]);
    const family = found.get(name) ?? [];
    family.push(buildSeries(Object.fromEntries(own), value[1]));
    found.set(name, family);
  }
  return Object.fromEntries([...found].map(([name, series]) => [name, new Metric(series)]));
}
