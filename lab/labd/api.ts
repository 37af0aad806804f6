import { timingSafeEqual } from 'node:crypto';
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import { MedicError } from '../../src/domain/errors.js';
import { getLabPaths } from './files.js';
import { readNodeLog } from './node-log.js';
import type { LabIdentity } from './report.js';
import type { Supervisor } from './supervisor.js';

/** Default time between SIGTERM and SIGKILL when stopping a node. Matches `docker stop`. */
export const STOP_GRACE_MS = 10_000;

/** Dependencies of the lab daemon's (labd's) API. */
export interface ApiDeps {
  readonly identity: LabIdentity;
  readonly token: string;
  readonly supervisor: Supervisor;
}

interface ApiResponse {
  readonly status: number;
  readonly body: unknown;
}

/**
 * Creates labd's JSON HTTP API. Every request needs `Authorization: Bearer <token from lab.json>`.
 *
 * - `GET /v1/lab` returns `LabIdentity`
 * - `GET /v1/nodes` returns `NodeReport[]`
 * - `GET /v1/nodes/<name>` returns `NodeReport`
 * - `GET /v1/nodes/<name>/logs?tail=N&since=ISO` returns `string[]`
 * - `POST /v1/nodes/<name>/start` returns `NodeStartResult`
 * - `POST /v1/nodes/<name>/stop?graceMs=N` returns `NodeStopResult`
 * - `POST /v1/nodes/<name>/unpause` returns `NodeUnpauseResult`
 *
 * Rejected requests get `{code, message}` with status 400, 401 or 404.
 */
export function createApi(deps: ApiDeps): RequestListener {
  return (request, response) => {
    handleRequest(deps, request).then(
      (sent) => send(response, sent),
      (error: unknown) => send(response, buildErrorResponse(error)),
    );
  };
}

async function handleRequest(deps: ApiDeps, request: IncomingMessage): Promise<ApiResponse> {
  if (!isAuthorised(request, deps.token))
    return buildUsageResponse(401, 'the token is missing or is not valid for this lab daemon (labd)');
  const url = new URL(request.url ?? '/', 'http://labd');
  const [version, kind, name, verb] = url.pathname.slice(1).split('/');
  const route = `${request.method} ${[version, kind, name && '*', verb].filter(Boolean).join('/')}`;
  const node = () => deps.supervisor.node(decodeURIComponent(name ?? ''));
  switch (route) {
    case 'GET v1/lab':
      return ok(deps.identity);
    case 'GET v1/nodes':
      return ok(deps.supervisor.nodes.map((each) => each.report()));
    case 'GET v1/nodes/*':
      return ok(node().report());
    case 'GET v1/nodes/*/logs':
      return ok(
        readNodeLog({ file: getLabPaths(deps.identity.dir).log(node().name), ...parseLogQuery(url.searchParams) }),
      );
    case 'POST v1/nodes/*/start':
      return ok(await node().start());
    case 'POST v1/nodes/*/stop':
      return ok(await node().stop({ graceMs: parseCountParam(url.searchParams, 'graceMs') ?? STOP_GRACE_MS }));
    case 'POST v1/nodes/*/unpause':
      return ok(await node().unpause());
    default:
      return buildUsageResponse(404, `the lab daemon (labd) has no endpoint ${request.method} ${url.pathname}`);
  }
}

function isAuthorised({ headers }: IncomingMessage, token: string): boolean {
  const [given, wanted] = [Buffer.from(headers.authorization ?? ''), Buffer.from(`Bearer ${token}`)];
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}

function parseLogQuery(search: URLSearchParams): { tail?: number; since?: Date } {
  const since = search.get('since');
  if (since !== null && Number.isNaN(Date.parse(since)))
    throw new MedicError('MEDIC_USAGE', `since=${since} is not an ISO 8601 timestamp`);
  return { tail: parseCountParam(search, 'tail'), since: since === null ? undefined : new Date(since) };
}

function parseCountParam(search: URLSearchParams, name: string): number | undefined {
  const text = search.get(name);
  if (text === null) return undefined;
  if (!/^\d{1,9}$/.test(text))
    throw new MedicError('MEDIC_USAGE', `${name}=${text} is not a whole number of at most 9 digits`);
  return Number(text);
}

function ok(body: unknown): ApiResponse {
  return { status: 200, body };
}

function buildUsageResponse(status: number, message: string): ApiResponse {
  return { status, body: { code: 'MEDIC_USAGE', message } };
}

function buildErrorResponse(error: unknown): ApiResponse {
  if (!(error instanceof MedicError))
    return { status: 500, body: { code: 'MEDIC_LAB_FAILED', message: String(error) } };
  const status = error.code === 'MEDIC_LAB_UNKNOWN_NODE' ? 404 : 400;
  return { status, body: { code: error.code, message: error.message } };
}

function send(response: ServerResponse, { status, body }: ApiResponse): void {
  response.writeHead(status, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(body));
}
