import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:http';
import type { Registry } from 'prom-client';
import type { Instant } from '../domain/ids.js';
import type { Coverage } from '../domain/monitor/unknown-checks.js';
import { type ListeningServer, listen } from './listen.js';

/** Health of this process, not of a monitored service. `failing` includes a human-readable reason. */
export type Health = HealthyWorker | { readonly status: 'failing'; readonly reason: string };

export interface HealthyWorker {
  readonly status: 'ok';
  /** Describes how much this machine is slowed down. Set only while timing-sensitive health checks are paused. */
  readonly busy?: string;
  /** Says how late polling is. Set only while the worker has more to poll than it can handle. */
  readonly behind?: string;
  /** Time of each service's last observation, or `null` if there has been none. */
  readonly watched?: Readonly<Record<string, Instant | null>>;
  /**
   * For each service that this worker monitors, the health checks and data sources that had no data in the last poll.
   */
  readonly coverage?: Readonly<Record<string, Coverage>>;
}

export interface TelemetryServerOptions {
  readonly registry: Registry;
  /** The port to listen on. 0 selects any free port. */
  readonly port: number;
  /** The address to listen on. Defaults to loopback, because the metrics would reveal weak points to outsiders. */
  readonly host?: string;
  readonly health: () => Health | Promise<Health>;
}

export interface TelemetryServer extends ListeningServer {
  /** The server's base URL, such as `http://127.0.0.1:9464`. */
  readonly url: string;
}

/**
 * Serves `/metrics` for Prometheus and `/healthz` (200 or 503).
 *
 * @throws `MEDIC_PORT_TAKEN` if the port is in use.
 */
export async function startTelemetryServer(options: TelemetryServerOptions): Promise<TelemetryServer> {
  const server = createServer((request, response) => {
    handleRequest(request, options).then(
      (reply) => send(request, response, reply),
      (failure: Error) => send(request, response, buildTextReply(500, failure.message)),
    );
  });
  const { port, host = '127.0.0.1' } = options;
  const listening = await listen(server, { host, port, words: `port ${port} on ${host}` });
  return { ...listening, url: `http://127.0.0.1:${listening.port}` };
}

interface Reply {
  readonly status: number;
  readonly type: string;
  readonly body: string;
}

async function handleRequest(
  { method, url }: IncomingMessage,
  { registry, health }: TelemetryServerOptions,
): Promise<Reply> {
  if (method !== 'GET' && method !== 'HEAD') return buildTextReply(405, 'only GET and HEAD are supported');
  switch (url?.split('?')[0]) {
    case '/metrics':
      return { status: 200, type: registry.contentType, body: await registry.metrics() };
    case '/healthz': {
      const found = await health();
      return {
        status: found.status === 'ok' ? 200 : 503,
        type: 'application/json',
        body: `${JSON.stringify(found)}\n`,
      };
    }
    default:
      return buildTextReply(404, 'not found; use /metrics or /healthz');
  }
}

const buildTextReply = (status: number, text: string): Reply => ({
  status,
  type: 'text/plain; charset=utf-8',
  body: `${text}\n`,
});

function send({ method }: IncomingMessage, response: ServerResponse, { status, type, body }: Reply): void {
  response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(body) });
  response.end(method === 'HEAD' ? undefined : body);
}
