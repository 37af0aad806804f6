import * as z from 'zod';
import type { WebTool } from '../config/tools.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Instant } from '../domain/ids.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { formatSeriesName } from '../domain/text/series-name.js';
import { READ } from '../policy/classifier.js';
import type { Tool } from './tool.js';
import { describeUnexpectedResponse, joinUrl, requestWebTool } from './web.js';

export const PROMETHEUS = 'prometheus';

const READ_ONLY_PATHS =
  /^\/api\/v1\/(query|query_range|series|labels|label\/[^/]+\/values|targets|rules|alerts|metadata)$/;
/** Time that Prometheus may spend on one query. The server also has its own limit. */
const TIMEOUT = '9s';
/** Maximum number of series in a response. Older servers ignore the parameter and return all series. */
const MAX_SERIES = 500;

/** Creates a tool for Prometheus or any server with a compatible API. */
export const createPrometheus = (settings: WebTool, env: NodeJS.ProcessEnv): Tool => ({
  name: PROMETHEUS,
  endpoint: new URL(settings.url).host,
  reads: [{ api: PROMETHEUS, method: 'GET', path: READ_ONLY_PATHS, classify: () => READ }],
  request: ({ path }, signal) => requestWebTool(settings, env, { path: addQueryLimits(path), signal }),
  describe: (_, body) => {
    const lines = formatPromSeries(body);
    if (lines === null) return null;
    const more = lines.length > MAX_SERIES_SHOWN ? `, and ${lines.length - MAX_SERIES_SHOWN} more` : '';
    return lines.length === 0 ? 'no data' : `${lines.slice(0, MAX_SERIES_SHOWN).join(' · ')}${more}`;
  },
  condense: (_, body) => formatPromSeries(body)?.join('\n') ?? null,
  getViewLink: (call) => buildGraphUrl(settings, call),
  async checkStatus() {
    const { path } = buildPromQuery('count(up)');
    const answer = await requestWebTool(settings, env, { path });
    if (answer.failure) throw new Error(answer.failure);
    if (parseResponseData(answer.body) === null) throw new Error(describeUnexpectedResponse('a Prometheus', answer));
    return `${settings.url}, ${formatCountWithNoun(parsePromValues(answer.body)?.[0] ?? 0, 'target')}`;
  },
  usage: () =>
    `\`${PROMETHEUS}\` runs PromQL: GET /api/v1/query?query=EXPRESSION. For values over time, use a subquery such as \`EXPRESSION[30m:2m]\`. No data does not mean 0.`,
  close: async () => {},
});

/** Builds an instant query. */
export const buildPromQuery = (expression: string): HttpCall => ({
  kind: 'http',
  api: PROMETHEUS,
  method: 'GET',
  path: `/api/v1/query?query=${encodeURIComponent(expression)}`,
});

/** Step between the samples of a range query, in seconds. */
const STEP_SECONDS = 30;

/** Builds a range query for a time window. */
export const buildPromRangeQuery = (
  expression: string,
  { from, until }: { readonly from: Instant; readonly until: Instant },
): HttpCall => ({
  ...buildPromQuery(expression),
  path: `/api/v1/query_range?${new URLSearchParams({ query: expression, start: from, end: until, step: `${STEP_SECONDS}` })}`,
});

function addQueryLimits(path: string): string {
  const [route = '', query = ''] = splitPathAndQuery(path);
  if (!/\/query(_range)?$/.test(route)) return path;
  const parameters = new URLSearchParams(query);
  if (!parameters.has('timeout')) parameters.set('timeout', TIMEOUT);
  if (!parameters.has('limit')) parameters.set('limit', `${MAX_SERIES}`);
  return `${route}?${parameters}`;
}

const splitPathAndQuery = (path: string): readonly string[] => {
  const at = path.indexOf('?');
  return at < 0 ? [path] : [path.slice(0, at), path.slice(at + 1)];
};

/** Returns a link to a graph of the same expression. */
function buildGraphUrl({ url, see = url }: WebTool, { path }: HttpCall): string | null {
  const [route = '', query = ''] = splitPathAndQuery(path);
  const searchParams = new URLSearchParams(query);
  const expression = searchParams.get('query');
  if (expression === null || !/\/query(_range)?$/.test(route)) return null;
  return joinUrl(see, `/graph?g0.expr=${encodeURIComponent(expression)}&g0.tab=0&${getGraphTimeRange(searchParams)}`);
}

/** Returns the graph's time range, which is the last hour unless the query specified another. */
function getGraphTimeRange(searchParams: URLSearchParams): string {
  const [from, until] = ['start', 'end'].map((name) => Date.parse(searchParams.get(name) ?? ''));
  if (!from || !until) return 'g0.range_input=1h';
  const end = new Date(until).toISOString().slice(0, 19).replace('T', ' ');
  return `g0.range_input=${Math.round((until - from) / 1000)}s&g0.end_input=${encodeURIComponent(end)}`;
}

const MAX_SERIES_SHOWN = 3;

const SampleSchema = z.tuple([z.number(), z.string()]);
const SeriesSchema = z.object({
  metric: z.record(z.string(), z.string()),
  value: SampleSchema.optional(),
  values: z.array(SampleSchema).optional(),
});
const ResponseSchema = z.object({
  data: z.discriminatedUnion('resultType', [
    z.object({ resultType: z.literal('vector'), result: z.array(SeriesSchema) }),
    z.object({ resultType: z.literal('matrix'), result: z.array(SeriesSchema) }),
    z.object({ resultType: z.literal('scalar'), result: SampleSchema }),
    z.object({ resultType: z.literal('string'), result: SampleSchema }),
  ]),
});

/** Formats a query response as one line per series. Returns `null` if the body is not a query response. */
function formatPromSeries(body: string): readonly string[] | null {
  const data = parseResponseData(body);
  if (!data) return null;
  if (data.resultType === 'scalar' || data.resultType === 'string') return [data.result[1]];
  return data.result.map(
    ({ metric, value, values }) => `${formatSeriesName(metric, '{}')} ${value?.[1] ?? formatSamples(values ?? [])}`,
  );
}

/**
 * Returns the values in a response to {@link buildPromQuery}, or `null` if there is no data or the body is not such a
 * response.
 */
export function parsePromValues(body: string): readonly number[] | null {
  const data = parseResponseData(body);
  const texts = data?.resultType === 'vector' ? data.result.flatMap(({ value }) => (value ? [value[1]] : [])) : [];
  const numbers = texts.map(Number).filter((number) => !Number.isNaN(number));
  return numbers.length > 0 ? numbers : null;
}

/** Returns the `data` of a query response, or `null` if the body is not such a response. */
export function parseResponseData(body: string): z.infer<typeof ResponseSchema>['data'] | null {
  try {
    return ResponseSchema.parse(JSON.parse(body)).data;
  } catch {
    return null;
  }
}

const MAX_POINTS_SHOWN = 12;

/** Formats the first and last samples, with a readable number of samples in between. */
function formatSamples(samples: readonly z.infer<typeof SampleSchema>[]): string {
  const apart = Math.max(1, Math.ceil((samples.length - 1) / (MAX_POINTS_SHOWN - 1)));
  const shown = samples.filter((_, at) => at === samples.length - 1 || at % apart === 0);
  return shown.map(([at, value]) => `${value}@${new Date(at * 1000).toISOString().slice(11, 19)}`).join(' ');
}
