import type { WebTool } from '../config/tools.js';
import { describeAlertReading, isAlertQuery, parseAlertReading } from '../domain/diagnosis/alert-reading.js';
import type { HttpCall } from '../domain/diagnosis/query.js';
import type { Instant } from '../domain/ids.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { READ } from '../policy/classifier.js';
import { joinUrl } from '../util/http-request.js';
import { checkAlerts } from './alert-rules/check.js';
import { connectPrometheus } from './alert-rules/client.js';
import { answerAlertQuery } from './alert-rules/query.js';
import {
  findPartialWarning,
  formatPromSeries,
  listPromWarnings,
  parsePromValues,
  parseResponseData,
} from './prometheus-response.js';
import type { Tool } from './tool.js';
import { describeUnexpectedResponse, requestWebTool } from './web.js';

export const PROMETHEUS = 'prometheus';

const READ_ONLY_PATHS =
  /^\/api\/v1\/(query|query_range|series|labels|label\/[^/]+\/values|targets|rules|alerts|metadata)$/;
/** Time that Prometheus may spend on one query. The server also has its own limit. */
const TIMEOUT = '9s';
/** Maximum number of series in a response. Older servers ignore the parameter and return all series. */
const MAX_SERIES = 500;

export const createPrometheus = (settings: WebTool, env: NodeJS.ProcessEnv): Tool => ({
  name: PROMETHEUS,
  endpoint: new URL(settings.url).host,
  reads: [READ_ONLY_PATHS, /^\/alert$/].map((path) => ({ api: PROMETHEUS, method: 'GET', path, classify: () => READ })),
  request: (call, signal) =>
    isAlertQuery(call)
      ? answerAlertQuery(connectPrometheus(settings, env, limitTime(signal)), call, Date.now())
      : requestWebTool(settings, env, { path: addQueryLimits(call.path), signal }),
  checkAlerts: (alerts, signal) => checkAlerts(connectPrometheus(settings, env, limitTime(signal)), alerts, Date.now()),
  describe: (call, body) => describeAlert(call, body)?.[0] ?? describeResponse(body),
  condense: (call, body) => describeAlert(call, body)?.join('\n') ?? condenseResponse(body),
  getViewLink: (call) => buildGraphUrl(settings, call),
  async checkStatus() {
    const { path } = buildPromQuery('count(up)');
    const answer = await requestWebTool(settings, env, { path });
    if (answer.failure) throw new Error(answer.failure);
    if (parseResponseData(answer.body) !== null)
      return `${settings.url}, ${formatCountWithNoun(parsePromValues(answer.body)?.[0] ?? 0, 'target')}`;
    // Grafana, vmalert and Thanos Ruler have no query API. vmalert answers an unknown path with 400.
    const lacksQueries = answer.status === 404 || answer.status === 400;
    if (lacksQueries && (await connectPrometheus(settings, env)('rules').catch(() => null)))
      return `${settings.url}, which lists alerts but runs no queries`;
    throw new Error(describeUnexpectedResponse('a Prometheus', answer));
  },
  usage: () =>
    `\`${PROMETHEUS}\` runs PromQL: GET /api/v1/query?query=EXPRESSION. For values over time, use a subquery such as \`EXPRESSION[30m:2m]\`. No data does not mean 0.`,
});

/** For all the requests about an alert together. */
const ALERT_TIMEOUT_MS = 15_000;

const limitTime = (signal?: AbortSignal): AbortSignal =>
  AbortSignal.any([AbortSignal.timeout(ALERT_TIMEOUT_MS), ...(signal ? [signal] : [])]);

function describeAlert(call: HttpCall, body: string): readonly string[] | undefined {
  const reading = parseAlertReading(call, body);
  return reading && describeAlertReading(reading);
}

export const buildPromQuery = (expression: string): HttpCall => ({
  kind: 'http',
  api: PROMETHEUS,
  method: 'GET',
  path: `/api/v1/query?query=${encodeURIComponent(expression)}`,
});

const STEP_SECONDS = 30;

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

/** Summarises a response. A warning comes first, so that it survives when the line is truncated. */
function describeResponse(body: string): string | null {
  const lines = formatPromSeries(body);
  const warnings = formatWarnings(body);
  if (lines === null) return warnings[0] ?? null;
  const more = lines.length > MAX_SERIES_SHOWN ? `, and ${lines.length - MAX_SERIES_SHOWN} more` : '';
  const series = lines.length === 0 ? 'no data' : `${lines.slice(0, MAX_SERIES_SHOWN).join(' · ')}${more}`;
  const partial = findPartialWarning(parseJsonOrUndefined(body));
  if (partial === undefined) return [series, ...warnings.slice(0, 1)].join('; ');
  return `partial result (${toOneLine(partial, MAX_WARNING_CHARS)}): ${series}`;
}

function condenseResponse(body: string): string | null {
  const lines = formatPromSeries(body);
  return lines && [...formatWarnings(body), ...lines].join('\n');
}

const MAX_WARNINGS_SHOWN = 3;
const MAX_WARNING_CHARS = 120;

const formatWarnings = (body: string): readonly string[] =>
  listPromWarnings(parseJsonOrUndefined(body))
    .slice(0, MAX_WARNINGS_SHOWN)
    .map((warning) => `warning: ${toOneLine(warning, MAX_WARNING_CHARS)}`);
