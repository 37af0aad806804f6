import { existsSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from '@jest/globals';
import { LATEST_PROTOCOL_VERSION } from '@modelcontextprotocol/sdk/types.js';
import { Tools } from '../../../src/config/tools.js';
import { createMcpTool } from '../../../src/tools/mcp.js';
import type { McpWaits } from '../../../src/tools/mcp-session.js';
import { serveHttp } from '../../support/http-server.js';
import { until } from '../../support/until.js';
import { serveMcp } from './mcp-http-server.js';

let cleanups: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of cleanups.reverse()) await end();
  cleanups = [];
});

function openTool(server: object, env: Record<string, string> = {}, waits?: McpWaits) {
  const { mcp = [] } = Tools.parse({ mcp: [{ name: 'boards', reads: ['search'], ...server }] });
  const tool = createMcpTool(mcp[0]!, env, waits);
  cleanups.push(tool.close);
  return {
    tool,
    call: (path = '/search?query=pd') => tool.request({ kind: 'http', api: tool.name, method: 'GET', path }),
    list: () => tool.fetchListing!(12_000, []),
  };
}

async function startServer(more: object = {}, waits?: McpWaits) {
  const { state, origin, close } = await serveMcp();
  cleanups.push(close);
  const env = { TOKEN: 'first', KEY: 'Key canary-51f2a' };
  const settings = { url: origin, token: { env: 'TOKEN' }, ...more };
  return { state, env, settings, ...openTool(settings, env, waits) };
}

const FOUND = { status: 200, body: '2 dashboards about pd' };

describe('an MCP server over HTTP', () => {
  it.each([404, 400])('gets one new session after a restart, if it rejects the old one with %i', async (status) => {
    const { state, call } = await startServer();
    state.unknownSessionStatus = status;
    expect(await call()).toMatchObject(FOUND);
    state.restart();
    expect(await Promise.all([call(), call(), call()])).toMatchObject([FOUND, FOUND, FOUND]);
    expect(state.started).toBe(2);
  });

  it('gets a rotated token at once, and its refusal of an old one is reported', async () => {
    const { state, env, call } = await startServer();
    await call();
    state.token = env.TOKEN = 'second';
    expect(await call()).toMatchObject(FOUND);
    expect(state.started).toBe(1);
    state.token = 'third';
    expect(await call()).toMatchObject({ status: null, failure: expect.stringContaining('bad token') });
    env.TOKEN = 'third';
    expect(await call()).toMatchObject(FOUND);
  });

  it('keeps its session when a tool returns an error', async () => {
    const { state, call } = await startServer();
    expect(await call('/search?query=nothing')).toMatchObject({ status: null });
    expect(state.started).toBe(1);
  });

  it('may respond with only structured content', async () => {
    const { call } = await startServer();
    expect(await call('/count')).toMatchObject({ status: 200, body: '{"deploys":3}' });
  });

  it('causes a specific error if it needs a later protocol version than the documented one', async () => {
    const { origin, close } = await serveHttp(async (request, answer) => {
      const { id } = JSON.parse(await text(request));
      const error = { code: -32602, message: 'Unsupported protocol version', data: { supported: ['2099-01-01'] } };
      answer.writeHead(400, { 'content-type': 'application/json' }).end(JSON.stringify({ jsonrpc: '2.0', id, error }));
    });
    cleanups.push(close);
    const statement = `Medic supports MCP up to version ${LATEST_PROTOCOL_VERSION}`;
    expect((await openTool({ url: origin }).call()).failure).toContain(statement);
    expect(readFileSync('src/tools/README.md', 'utf8')).toContain(statement);
  });
});

describe("an MCP server's headers", () => {
  const headers = { 'X-Api-Key': { env: 'KEY' }, 'X-Tenant': 'shop' };

  it('are sent with every request, and a secret is masked wherever the server repeats it', async () => {
    const { state, call, list } = await startServer({ headers });
    expect(await call('/search?query=canary-51f2a')).toMatchObject({ body: '2 dashboards about [redacted]' });
    expect([...new Set(state.headers.map((one) => `${one['x-api-key']} ${one['x-tenant']}`))]).toEqual([
      'Key canary-51f2a shop',
    ]);
    state.intercept = (_, answer) => answer.writeHead(500).end(`${'.'.repeat(985)}canary-51f2a`);
    expect(JSON.stringify([await call(), await list()])).not.toContain('can');
  });

  it('follow a redirect within the origin, and never reach another', async () => {
    const other = await serveMcp();
    cleanups.push(other.close);
    const { state, call } = await startServer({ headers });
    state.intercept = ({ url }, answer) => url === '/' && answer.writeHead(307, { location: '/mcp/' }).end();
    expect(await call()).toMatchObject(FOUND);
    for (const status of [301, 302, 303, 307, 308]) {
      state.intercept = (_, answer) => answer.writeHead(status, { location: other.origin }).end();
      expect((await call()).failure).toContain(`redirects to another origin, ${other.origin}`);
    }
    expect(other.state.headers).toEqual([]);
  });

  it('are not sent if a secret is missing or has two lines', async () => {
    const { state, env, call } = await startServer({ headers });
    env.KEY = 'canary\nHost: other';
    expect((await call()).failure).toMatch(/: the header X-Api-Key must be one line of at most 8192 ASCII characters$/);
    env.KEY = '';
    expect((await call()).failure).toContain('the variable KEY');
    expect(state.headers).toEqual([]);
  });
});

describe("an MCP server's list of tools", () => {
  const LISTED = { kind: 'listed', text: expect.stringContaining('query (required; string)') };
  const SHORT_WAITS = { startMs: 50, briefMs: 50 };
  const PATIENT = { startMs: 20_000, briefMs: 20_000 };

  it('is unavailable while the server is down, also after it was listed, and returns with the server', async () => {
    const { state, list, call } = await startServer({}, PATIENT);
    for (let outage = 0; outage < 2; outage++) {
      state.intercept = (_, answer) => answer.writeHead(503).end('starting');
      expect(await list()).toMatchObject({ kind: 'unavailable', reason: expect.stringContaining('starting') });
      expect((await call()).failure).toBe('the server is unavailable: HTTP 503: starting');
      state.intercept = null;
      expect(await list()).toMatchObject(LISTED);
    }
  });

  it('does not wait for a slow start, which goes on', async () => {
    const { state, list, call } = await startServer({}, SHORT_WAITS);
    const release = state.hold();
    expect(await list()).toMatchObject({ kind: 'unavailable', reason: 'it did not respond within 0.05 s' });
    expect((await call()).failure).toBe('the server is unavailable: it did not respond within 0.05 s');
    release();
    await until('the tools are listed', async () => (await list()).kind === 'listed' || undefined);
    state.hold();
    expect(await list()).toMatchObject(LISTED);
    expect(state.started).toBe(1);
  });

  it('comes from one session for all services, which lasts until the last has closed it', async () => {
    const { state, env, settings, tool, list } = await startServer({}, PATIENT);
    const other = openTool({ ...settings, reads: ['count'] }, env);
    expect(await Promise.all([list(), other.list()])).toMatchObject([LISTED, { text: '/count' }]);
    await tool.close?.();
    expect(await other.call('/count')).toMatchObject({ status: 200 });
    expect(state.started).toBe(1);
  });

  it('leaves no process behind if a command never responds', async () => {
    const { origin, state, close } = await serveMcp();
    cleanups.push(close);
    const script = `fetch('${origin}', { headers: { pid: process.pid } }); setInterval(() => {}, 1000)`;
    const { tool, list } = openTool({ command: [process.execPath, '-e', script] }, {}, SHORT_WAITS);
    expect(await list()).toMatchObject({ kind: 'unavailable' });
    const pid = Number(await until('the command has started', async () => state.headers[0]?.pid));
    await tool.close?.();
    await until('the command has ended', async () => !existsSync(`/proc/${pid}`) || undefined);
  });
});
