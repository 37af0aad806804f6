import { MAX_CALLS_PER_QUERY } from '../domain/diagnosis/next-step.js';
import type { Call, HttpCall } from '../domain/diagnosis/query.js';
import { findNamedWorkload, sortBySeverity } from '../domain/monitor/violation.js';
import type { HttpClassifier } from '../policy/classifier.js';
import type { HttpClientRules } from '../policy/classifiers/curl.js';
import { attach } from '../subject/attach.js';
import type { TicketFacts } from '../subject/failure-mode.js';
import type { ToolListing } from '../subject/queries.js';
import type { OpenSubject } from '../subject/type.js';
import { buildAlertQueries } from './alert-rules/query.js';
import { findSignals } from './signals.js';
import type { Tool } from './tool.js';

/** Makes external tools, such as Prometheus, available to queries as if they were the service's own APIs. */
export function attachTools(open: OpenSubject, tools: readonly Tool[]): OpenSubject {
  if (tools.length === 0) return open;
  const named = new Map(tools.map((tool) => [tool.name, tool]));
  const findTool = (call: Call): Tool | undefined => (call.kind === 'http' ? named.get(call.api) : undefined);
  const checkAlerts = tools.find((tool) => tool.checkAlerts)?.checkAlerts;
  return attach<unknown>(open, {
    contribution: {
      name: 'tools',
      rulesVersion: 'signs-1',
      httpClassifiers: tools.flatMap(buildToolClassifiers),
      tools: [...named.keys()],
      leadingQueries: (ticket) => [
        ...(checkAlerts ? buildAlertQueries(ticket.violations) : []),
        ...buildInitialQueries(tools, getTemplateValues(ticket)).slice(0, MAX_INITIAL_QUERIES),
      ],
      findFallback: (candidate, ticket) => findSignals(candidate, ticket, new Set(named.keys())),
      ownsCall: (call) => findTool(call) !== undefined,
      describeResponse: (call, body) => findTool(call)?.describe(call as HttpCall, body) ?? null,
      condenseResponse: (call, body) => findTool(call)?.condense?.(call as HttpCall, body) ?? null,
      promptContext: [TOOLS_PROMPT, ...tools.map((tool) => `- ${tool.usage()}`)].join('\n'),
      fetchToolListings: (secrets) => fetchListings(tools, secrets),
    },
    ...(checkAlerts && { checkAlerts }),
    endpoints: () => ({ ...mapToolEndpoints(tools), ...open.endpoints() }),
    getViewLink: (call) => findTool(call)?.getViewLink(call as HttpCall) ?? open.getViewLink?.(call) ?? null,
    answer: (call, ...rest) => (named.get(call.api) as Tool).request(call, ...rest),
    close: () => Promise.all(tools.map((tool) => tool.close?.())),
  });
}

const MAX_LISTING_CHARS = 12_000;
const MAX_TOTAL_LISTING_CHARS = 24_000;

function fetchListings(tools: readonly Tool[], secrets: readonly string[]): Promise<readonly ToolListing[]> {
  const count = tools.filter((tool) => tool.fetchListing).length;
  const maxChars = Math.min(MAX_LISTING_CHARS, MAX_TOTAL_LISTING_CHARS / count);
  return Promise.all(tools.flatMap((tool) => tool.fetchListing?.(maxChars, secrets) ?? []));
}

/** Adds external tools to the rules for classifying a service's commands, as `attachTools` does for an open service. */
export const withToolRules = <Rules extends HttpClientRules>(rules: Rules, tools: readonly Tool[]): Rules => ({
  ...rules,
  httpClassifiers: [...tools.flatMap(buildToolClassifiers), ...rules.httpClassifiers],
  endpoints: { ...mapToolEndpoints(tools), ...rules.endpoints },
  toolApis: tools.map(({ name }) => name),
});

const mapToolEndpoints = (tools: readonly Tool[]): Readonly<Record<string, string>> =>
  Object.fromEntries(tools.flatMap(({ name, endpoint }) => (endpoint ? [[endpoint, name]] : [])));

/** External tools get half of a ticket's first batch of queries. The rest is for the service itself. */
const MAX_INITIAL_QUERIES = MAX_CALLS_PER_QUERY / 2;

/** Returns the values for placeholders such as `{{target}}`, taken from the first failed check that has a target. */
function getTemplateValues({ service, violations, state }: TicketFacts<unknown>): Readonly<Record<string, string>> {
  const target = violations.find((violation) => violation.target !== null)?.target;
  const [named] = sortBySeverity(violations).flatMap((violation) => findNamedWorkload(violation) ?? []);
  const own = target ? { ...service.getParameters?.(state, target), target } : { target: service.name };
  return { ...(named && { namespace: named.namespace }), ...own };
}

/** Builds the tools' initial queries, skipping any with an unfilled placeholder. */
function buildInitialQueries(tools: readonly Tool[], values: Readonly<Record<string, string>>): readonly HttpCall[] {
  const fill = (path: string, defaults: Tool['defaults']) =>
    path.replaceAll(/(?:\{\{|%7B%7B)(\w+)(?:\}\}|%7D%7D)/g, (gap, name: string) => {
      const value = values[name] ?? defaults?.[name];
      return value === undefined ? gap : encodeURIComponent(value);
    });
  return tools.flatMap(({ name: api, first = [], defaults }) =>
    first
      .map((path) => fill(path, defaults))
      .filter((path) => !/%7B%7B/.test(path))
      .map((path) => ({ kind: 'http', api, method: 'GET', path }) as const),
  );
}

const TOOLS_PROMPT = `These APIs are the team's own tools. Do not escape spaces or other characters in their paths:`;

const METHODS = ['GET', 'POST', 'PUT', 'DELETE'] as const;

/** Any request that is not in the tool's `reads` list is forbidden, whatever the HTTP method. */
const buildToolClassifiers = ({ name: api, reads }: Tool): readonly HttpClassifier[] => [
  ...reads,
  ...METHODS.map((method) => ({
    api,
    method,
    path: /^\//,
    classify: () =>
      ({
        kind: 'forbidden',
        reason: `Medic only reads from ${api}, and the request is not on the list of read-only requests`,
      }) as const,
  })),
];
