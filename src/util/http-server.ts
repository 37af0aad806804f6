import { createServer, type ServerOptions } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { MedicError } from '../domain/errors.js';

export interface ListeningServer {
  readonly port: number;
  /** Stops the server and closes its open connections. */
  close(): Promise<void>;
}

interface ServeOptions {
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** Describes the address in the error message. */
  readonly description: string;
  readonly timeouts?: ServerOptions;
}

/** The app gets the client's address as `c.env.address`. Throws `MEDIC_PORT_TAKEN` if the port is in use. */
export async function serve(
  app: { fetch(request: Request, env: { address: string }): Response | Promise<Response> },
  { host, port, description, timeouts = {} }: ServeOptions,
): Promise<ListeningServer> {
  const respond = getRequestListener(
    async (request, { incoming, outgoing }) => {
      const response = await app.fetch(toNativeIfStreamed(request), { address: incoming.socket.remoteAddress ?? '' });
      // Do not keep a connection on which the rest of a refused body is still arriving.
      if (!incoming.complete && response.status >= 400) outgoing.setHeader('connection', 'close');
      return response;
    },
    // `hostname` stands in for the Host header, which HTTP/1.0 health checks omit. The global `Request` and `Response`
    // classes must stay as they are, because the worker's HTTP clients use them.
    { hostname: 'unnamed.invalid', overrideGlobalObjects: false },
  );
  const server = createServer(timeouts, (incoming, outgoing) => void respond(incoming, outgoing));
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      reject(error.code === 'EADDRINUSE' ? new MedicError('MEDIC_PORT_TAKEN', `${description} is in use`) : error),
    );
    server.listen(port, host, resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/**
 * Hono's `bodyLimit` copies a request that has no Content-Length with `new Request(request)`, which throws for the
 * lookalike object that the Node adapter passes.
 */
function toNativeIfStreamed(request: Request): Request {
  const { url, method, headers } = request;
  if (headers.has('content-length') || !request.body) return request;
  return new Request(url, { method, headers, body: request.body, signal: request.signal, duplex: 'half' });
}
