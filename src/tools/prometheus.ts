import * as z from 'zod';
import type { WebTool } from '../config/tools.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Instant } from '../domain/ids.js';
import { counted } from '../domain/render/story.js';
import { seriesName } from '../domain/text/series-name.js';
import { READ } from '../policy/row.js';
import type { Tool } from './tool.js';
import { addressIn, requestWebTool, strange } from './web.js';

export const PROMETHEUS = 'prometheus';

const READS = /^\/api\/v1\/(query|query_range|series|labels|label\/[^/]+\/values|targets|rules|alerts|metadata)$/;
/** Time that Prometheus may spend on one query. The server also has its own limit. */
const TIMEOUT = '9s';
/** Maximum number of series in a response. Older servers ignore the parameter and return all series. */
const MAX_SERIES = 500;

/** Creates a tool for Prometheus or any server with a compatible API. */
export const createPrometheus = (settings: WebTool, env: NodeJS.ProcessEnv): Tool => ({
  name: PROMETHEUS,
  endpoint: new URL(settings.url).host,
  reads: [{ api: PROMETHEUS, method: 'GET', path: READS, classify: () => READ }],
  ask: ({ path }, signal) => requestWebTool(settings, env, { path: bounded(path), signal }),
  describe: (_, body) => {
    const lines = seriesIn(body);
    if (lines === null) return null;
    const more = lines.length > SHOWN ? `, and ${lines.length - SHOWN} more` : '';
    return lines.length === 0 ? 'no data' : `${lines.slice(0, SHOWN).join(' · ')}${more}`;
  },
  condense: (_, body) => seriesIn(body)?.join('\n') ?? null,
  seenAt: (call) => buildGraphUrl(settings, call),
  async examine() {
    const { path } = promQuery('count(up)');
    const answer = await requestWebTool(settings, env, { path });
    if (answer.failure) throw new Error(answer.failure);
    if (dataIn(answer.body) === null) throw new Error(strange('a Prometheus', answer));
    return `${settings.url}, ${counted(valuesIn(answer.body)?.[0] ?? 0, 'target')}`;
  },
  usage: () =>
    `\`${PROMETHEUS}\` answers PromQL: GET /api/v1/query?query=EXPRESSION, over time with a subquery like \`EXPRESSION[30m:2m]\`. No data is not 0.`,
  close: async () => {},
});

/** Builds an instant query. */
export const promQuery = (expression: string): HttpCall => ({
  kind: 'http',
  api: PROMETHEUS,
  method: 'GET',
  path: `/api/v1/query?query=${encodeURIComponent(expression)}`,
});

/** Step between the samples of a range query, in seconds. */
const STEP_S = 30;

/** Builds a range query for a time window. */
export const promRange = (
  expression: string,
  { from, until }: { readonly from: Instant; readonly until: Instant },
): HttpCall => ({
  ...promQuery(expression),
  path: `/api/v1/query_range?${new URLSearchParams({ query: expression, start: from, end: until, step: `${STEP_S}` })}`,
});

function bounded(path: string): string {
  const [route = '', query = ''] = split(path);
  if (!/\/query(_range)?$/.test(route)) return path;
  const parameters = new URLSearchParams(query);
  if (!parameters.has('timeout')) parameters.set('timeout', TIMEOUT);
  if (!parameters.has('limit')) parameters.set('limit', `${MAX_SERIES}`);
  return `${route}?${parameters}`;
}

const split = (path: string): readonly string[] => {
  const at = path.indexOf('?');
  return at < 0 ? [path] : [path.slice(0, at), path.slice(at + 1)];
};

/** Returns a link to a graph of the same expression. */
function buildGraphUrl({ url, see = url }: WebTool, { path }: HttpCall): string | null {
  const [route = '', query = ''] = split(path);
  const asked = new URLSearchParams(query);
  const expression = asked.get('query');
  if (expression === null || !/\/query(_range)?$/.test(route)) return null;
  return addressIn(see, `/graph?g0.expr=${encodeURIComponent(expression)}&g0.tab=0&${timeShown(asked)}`);
}

/** Returns the graph's time range, which is the last hour unless the query specified another. */
function timeShown(asked: URLSearchParams): string {
  const [from, until] = ['start', 'end'].map((name) => Date.parse(asked.get(name) ?? ''));
  if (!from || !until) return 'g0.range_input=1h';
  const end = new Date(until).toISOString().slice(0, 19).replace('T', ' ');
  return `g0.range_input=${Math.round((until - from) / 1000)}s&g0.end_input=${encodeURIComponent(end)}`;
}

const SHOWN = 3;

const Sample = z.tuple([z.number(), z.string()]);
const Series = z.object({
  metric: z.record(z.string(), z.string()),
  value: Sample.optional(),
  values: z.array(Sample).optional(),
});
const Answer = z.object({
  data: z.discriminatedUnion('resultType', [
    z.object({ resultType: z.literal('vector'), result: z.array(Series) }),
    z.object({ resultType: z.literal('matrix'), result: z.array(Series) }),
    z.object({ resultType: z.literal('scalar'), result: Sample }),
    z.object({ resultType: z.literal('string'), result: Sample }),
  ]),
});

/** Formats a query response as one line per series. Returns `null` if the body is not a query response. */
function seriesIn(body: string): readonly string[] | null {
  const data = dataIn(body);
  if (!data) return null;
  if (data.resultType === 'scalar' || data.resultType === 'string') return [data.result[1]];
  return data.result.map(
    ({ metric, value, values }) => `${seriesName(metric, '{}')} ${value?.[1] ?? formatSamples(values ?? [])}`,
  );
}

/**
 * Returns the values in a response to {@link promQuery}, or `null` if there is no data or the body is not such a
 * response.
 */
export function valuesIn(body: string): readonly number[] | null {
  const data = dataIn(body);
  const texts = data?.resultType === 'vector' ? data.result.flatMap(({ value }) => (value ? [value[1]] : [])) : [];
  const numbers = texts.map(Number).filter((number) => !Number.isNaN(number));
  return numbers.length > 0 ? numbers : null;
}

function dataIn(body: string): z.infer<typeof Answer>['data'] | null {
  try {
    return Answer.parse(JSON.parse(body)).data;
  } catch {
    return null;
  }
}

const POINTS = 12;

/** Formats the first and last samples, with a readable number of samples in between. */
function formatSamples(samples: readonly z.infer<typeof Sample>[]): string {
  const apart = Math.max(1, Math.ceil((samples.length - 1) / (POINTS - 1)));
  const shown = samples.filter((_, at) => at === samples.length - 1 || at % apart === 0);
  return shown.map(([at, value]) => `${value}@${new Date(at * 1000).toISOString().slice(11, 19)}`).join(' ');
}
