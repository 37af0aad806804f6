import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http';
import type { Decision } from './decider.js';
import type { LimiterStatus } from './status.js';

export interface ApiDeps {
  readonly decide: (key: string) => Promise<Decision>;
  readonly status: () => LimiterStatus;
  readonly clearCache: () => void;
}

/**
 * Creates a node's HTTP API.
 *
 * - `POST /decide?key=K` returns 200 to allow, 429 to refuse (`{"retryMs": N}`), or 503 if no decision is possible
 *   (`{"why": "..."}`).
 * - `GET /status` returns `LimiterStatus`.
 * - `POST /cache/clear` returns 204. Redis is then queried again for each key.
 */
export function createApi(deps: ApiDeps): RequestListener {
  return (request, response) => {
    void handleRequest(deps, request, response);
  };
}

async function handleRequest(
  { decide, status, clearCache }: ApiDeps,
  request: IncomingMessage,
  response: ServerResponse,
) {
  const url = new URL(request.url ?? '/', 'http://limiter');
  switch (`${request.method} ${url.pathname}`) {
    case 'POST /decide': {
      const { kind, ...rest } = await decide(url.searchParams.get('key') ?? '');
      return send(response, STATUS_BY_DECISION[kind], rest);
    }
    case 'GET /status':
      return send(response, 200, status());
    case 'POST /cache/clear':
      clearCache();
      return response.writeHead(204).end();
    default:
      return send(response, 404, { why: `unknown endpoint ${request.method} ${url.pathname}` });
  }
}

const STATUS_BY_DECISION: Readonly<Record<Decision['kind'], number>> = { allowed: 200, refused: 429, failed: 503 };

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}
