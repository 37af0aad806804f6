import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';

/** Data sources of the status port. Each is evaluated per request. */
export interface StatusSources {
  readonly metricsText: () => Promise<string>;
  readonly config: () => object;
  /** Returns the response body for a region, or `null` if the region has no peer on this store. */
  readonly region: (regionId: number) => object | null;
}

export interface StatusPortOptions extends StatusSources {
  readonly host: string;
  readonly port: number;
}

/** Opens the read-only HTTP status port, equivalent to TiKV's port 20180. */
export async function openStatusPort({ host, port, ...sources }: StatusPortOptions): Promise<Server> {
  const server = createServer((request, response) => void handleStatusRequest(request, response, sources));
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, resolve);
  });
  return server;
}

async function handleStatusRequest(
  request: IncomingMessage,
  response: ServerResponse,
  sources: StatusSources,
): Promise<void> {
  const path = new URL(request.url ?? '/', 'http://store').pathname;
  const region = /^\/region\/(\d+)$/.exec(path);
  if (region) return sendRegionResponse(response, sources.region(Number(region[1])));
  switch (path) {
    case '/status':
      return send(response, { status: 200, type: null, body: '' });
    case '/metrics':
      return send(response, { status: 200, type: 'text/plain; version=0.0.4', body: await sources.metricsText() });
    case '/config':
      return send(response, buildJsonResponse(sources.config()));
    case '/engine_type':
      return send(response, { status: 200, type: 'text/plain', body: 'raft-kv' });
    default:
      return send(response, { status: 404, type: null, body: 'path not found' });
  }
}

interface StatusResponse {
  readonly status: number;
  /** The content type, or `null` where TiKV sends plain text without one. */
  readonly type: string | null;
  readonly body: string;
}

function sendRegionResponse(response: ServerResponse, region: object | null): void {
  send(response, region === null ? { status: 404, type: null, body: 'region not found' } : buildJsonResponse(region));
}

function buildJsonResponse(body: object): StatusResponse {
  return { status: 200, type: 'application/json', body: JSON.stringify(body) };
}

function send(response: ServerResponse, { status, type, body }: StatusResponse): void {
  const headers = { 'content-length': Buffer.byteLength(body), ...(type === null ? {} : { 'content-type': type }) };
  response.writeHead(status, headers).end(body);
}
