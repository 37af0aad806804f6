import { DATABASE_NAME } from '../../domain/changes/change.js';
import { notAvailable } from '../../domain/diagnosis/evidence.js';
import { type HttpCall, QUERIES_API } from '../../domain/diagnosis/query.js';
import { attach } from '../../subject/attach.js';
import type { Contribution } from '../../subject/contribution.js';
import type { SubjectNode } from '../../subject/members.js';
import { type HttpResult, noResponse } from '../../subject/observer.js';
import type { OpenSubject } from '../../subject/type.js';
import { readConsole } from '../console/open.js';
import { type CheckSet, coversNode, FREE_SQL, type Query } from '../definition.js';
import { createRedactor } from '../redactor.js';
import { EVERYTHING } from '../sources/parse-body.js';
import { type ReadDeps, readSource } from '../sources/read.js';
import { failed, type SourceResult } from '../sources/reading.js';
import { FreeSql, MAX_SHOWN_ROWS, QUERY_TIMEOUT_MS } from './free-sql.js';
import { checkArguments } from './parameters.js';
import { listRelatedQueries } from './related.js';
import { MAX_STATEMENT_LENGTH } from './schema.js';

/** How often, and on how many nodes, Medic finds out whether to offer free SQL. */
const OFFER_CHECK = { everyMs: 300_000, maxNodes: 3 };

const FREE_SQL_USAGE = `/${FREE_SQL}?statement=SELECT ...: one statement of your own, unescaped, under a read-only role. EXPLAIN without ANALYZE gives a plan without running the query. At most ${MAX_SHOWN_ROWS} rows and ${QUERY_TIMEOUT_MS / 1_000} s.`;

const DATABASE_USAGE = ` Use /${FREE_SQL}?database=NAME&statement=... for an application's tables and their statistics.`;

/** Lets an investigation run declared queries, free SQL and console reads. Returns `open` itself if there are none. */
export function openQueries(
  open: OpenSubject,
  { queries, sql, console }: Pick<CheckSet, 'queries' | 'sql' | 'console'>,
  settings: Omit<ReadDeps, 'open'> & { readonly isOnDemand?: true },
): OpenSubject {
  if (queries.size === 0 && !sql?.free && !console?.read) return open;
  const deps = { ...settings, open };
  const free = sql?.free && new FreeSql({ ...sql, ...sql.free }, deps);
  const redactor = createRedactor(queries.values(), deps.env, deps.now);
  const listUsage = () => [
    ...[...queries.values()].map(describeUsage),
    ...(free?.isOffered ? [FREE_SQL_USAGE + (free.canChooseDatabase ? DATABASE_USAGE : '')] : []),
    ...(console?.read ? [`/console?statement=...: one statement that matches ${console.read.allow.join(' or ')}`] : []),
  ];
  const builtIn = new Map([
    [FREE_SQL, free && runFree.bind(null, free)],
    ['console', console?.read && readConsole.bind(null, console, deps)],
  ]);
  let nodes: readonly SubjectNode[] | undefined;

  async function answer(call: HttpCall, signal = new AbortController().signal): Promise<HttpResult> {
    const [name = '', ...search] = call.path.slice(1).split('?');
    const given = Object.fromEntries(new URLSearchParams(search.join('?')));
    const query = queries.get(name);
    const run = query ? runDeclared.bind(null, query, deps) : builtIn.get(name);
    if (!run) return noResponse(`there is no such query; the declared ones are: ${[...queries.keys()].join(', ')}`);
    nodes ??= open.subject.nodes?.(await open.observer.observe('vitals', signal)) ?? [];
    const covered = nodes.filter((one) => coversNode(query?.variants[0] ?? {}, one));
    const node = covered.find((one) => query?.scope === 'cluster' || one.name === (call.node ?? one.name));
    if (!node) return noResponse(`the query runs only on these nodes: ${covered.map((one) => one.name).join(', ')}`);
    const [result] = await Promise.all([run(given, node, signal), redactor.refresh()]);
    return { ...toResponse(result, redactor.redact), node: query?.scope === 'cluster' ? null : node.name };
  }

  return attach(open, {
    contribution: contributeQueries([...queries.values()], listUsage),
    queryNames: [...queries.keys()],
    async observe(...args) {
      const state = await open.observer.observe(...args);
      nodes = open.subject.nodes?.(state) ?? [];
      const checks = nodes.slice(0, OFFER_CHECK.maxNodes).map((node) => free?.checkRole(node, OFFER_CHECK.everyMs));
      if (settings.isOnDemand) await Promise.all(checks);
      return state;
    },
    answer,
    close: async () => free?.close(),
  });
}

const PROMPT = `The API \`${QUERIES_API}\` runs the service's own read-only queries on \`node\`. Use it instead of a database client in the shell, which is refused. Its paths:`;

const contributeQueries = (queries: readonly Query[], listUsage: () => readonly string[]): Contribution<unknown> => ({
  name: 'declared-queries',
  tools: [QUERIES_API],
  httpClassifiers: (['POST', 'PUT', 'DELETE'] as const).map((method) => ({
    api: QUERIES_API,
    method,
    path: /^\//,
    classify: () => ({ kind: 'forbidden', reason: 'declared queries accept only GET requests' }),
  })),
  // The best match is always run, and the next only if there is room.
  leadingQueries: (ticket) => listRelatedQueries(queries, ticket).slice(0, 1),
  initialQueries: (ticket) => listRelatedQueries(queries, ticket).slice(1, 2),
  ownsCall: (call) => call.kind === 'http' && call.api === QUERIES_API,
  describeResponse: () => null,
  condenseResponse: () => null,
  maskResponse: (_, body) => body,
  get promptContext() {
    const usage = listUsage();
    return usage.length === 0 ? undefined : [PROMPT, ...usage.map((line) => `- ${line}`)].join('\n');
  },
});

type Arguments = Readonly<Record<string, string>>;

async function runDeclared(query: Query, deps: ReadDeps, given: Arguments, node: SubjectNode, signal: AbortSignal) {
  const { parameters, variants, scope, timeoutMs = QUERY_TIMEOUT_MS } = query;
  const values = checkArguments(parameters, given);
  if (!values.ok) return failed(values.why);
  const variant = { ...variants[0], arguments: values.value };
  const limits = { timeoutMs, maxShownRows: MAX_SHOWN_ROWS };
  return readSource({ variant, node: scope === 'node' ? node : null, needs: EVERYTHING, signal, ...limits }, deps);
}

async function runFree(
  free: FreeSql,
  { statement = '', database, ...others }: Arguments,
  node: SubjectNode,
  signal: AbortSignal,
) {
  if (statement.trim() === '' || Object.keys(others).length > 0)
    return failed('free SQL takes `statement`, and optionally `database`');
  if (database && !DATABASE_NAME.test(database)) return failed('`database` must be the name of a database');
  if (statement.length > MAX_STATEMENT_LENGTH || statement.includes('\0'))
    return failed(`a statement must be text of at most ${MAX_STATEMENT_LENGTH} characters`);
  return free.run(statement, node, signal, database);
}

/** The status of a command or statement that ran and failed. */
const QUERY_FAILED = 500;

function toResponse(result: SourceResult, redact: (text: string) => string): Omit<HttpResult, 'node'> {
  if (result.kind === 'unavailable') return { status: null, body: '', ...notAvailable(redact(result.reason)) };
  if (result.kind !== 'response') return noResponse(redact(result.reason));
  const { status = 0, problem, text = '' } = result;
  if (problem === undefined) return { status: 200, body: redact(text) };
  return { status: status >= 300 ? status : QUERY_FAILED, body: redact(text.trim() || problem) };
}

function describeUsage({ name, description, parameters, variants: [{ roles }] }: Query): string {
  const search = Object.entries(parameters).map(
    ([key, type]) => `${key}=${typeof type === 'string' ? type.toUpperCase() : type.join('|')}`,
  );
  return `/${name}${search.length > 0 ? `?${search.join('&')}` : ''}${roles ? ` (${roles.join(', ')})` : ''}: ${description}`;
}
