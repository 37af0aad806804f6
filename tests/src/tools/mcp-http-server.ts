import { randomUUID } from 'node:crypto';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { StreamableHTTPServerTransport } from '@modelcontextprotocol/sdk/server/streamableHttp.js';
import { serveHttp } from '../../support/http-server.js';
import { createServer } from '../../support/mcp-server.mjs';

/** Returns a truthy value if it has answered the request. */
type Intercept = (request: IncomingMessage, answer: ServerResponse) => unknown;

/** Runs the MCP SDK's own server over HTTP, with a session for each client. */
export async function serveMcp(countDescription?: string) {
  const sessions = new Map<unknown, StreamableHTTPServerTransport>();
  let held: Promise<void> | undefined;
  const state = {
    token: 'first',
    unknownSessionStatus: 404,
    started: 0,
    headers: [] as IncomingHttpHeaders[],
    intercept: null as Intercept | null,
    restart: () => sessions.clear(),
    /** Leaves requests unanswered until the returned function is called. */
    hold() {
      let release = () => {};
      held = new Promise((resolve) => {
        release = resolve;
      });
      return release;
    },
  };
  const startSession = async () => {
    const id = randomUUID();
    const transport = new StreamableHTTPServerTransport({ sessionIdGenerator: () => id });
    const server = createServer();
    const count = async () => ({ content: [], structuredContent: { deploys: 3 } });
    server.registerTool('count', { description: countDescription }, count);
    await server.connect(transport);
    sessions.set(id, transport);
    state.started += 1;
    return transport;
  };
  const server = await serveHttp(async (request, answer) => {
    state.headers.push(request.headers);
    await held;
    if (state.intercept?.(request, answer)) return;
    if (request.headers.authorization !== `Bearer ${state.token}`) return void answer.writeHead(401).end('bad token');
    const id = request.headers['mcp-session-id'];
    const transport = id ? sessions.get(id) : await startSession();
    if (transport) await transport.handleRequest(request, answer);
    else answer.writeHead(state.unknownSessionStatus).end('Session not found');
  });
  return { ...server, state };
}
