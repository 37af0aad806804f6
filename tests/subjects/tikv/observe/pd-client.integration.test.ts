import type { IncomingMessage, ServerResponse } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import { createPdClient, type PdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import { refusingServer, serveHttp, serveUnresponsive, type TestServer } from '../../../support/http-server.js';

const REQUEST_MS = 1_500;
const openServers: TestServer[] = [];

afterEach(async () => {
  await Promise.all(openServers.splice(0).map((server) => server.close()));
});

type RequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

async function startServer(answer: RequestHandler): Promise<TestServer> {
  const server = await serveHttp(answer);
  openServers.push(server);
  return server;
}

async function startUnresponsiveServer(): Promise<TestServer> {
  const server = await serveUnresponsive();
  openServers.push(server);
  return server;
}

const replyWith =
  (status: number, body: string): RequestHandler =>
  (_, response) =>
    response.writeHead(status).end(body);

function client(...servers: readonly TestServer[]): PdClient {
  const endpoints = servers.map(({ origin }, index) => ({ name: `pd-${index}`, clientUrl: origin }));
  return createPdClient({ endpoints, requestMs: REQUEST_MS, changeMs: REQUEST_MS });
}

const GET = { method: 'GET', path: '/pd/api/v1/stores' } as const;

describe('a PD read request', () => {
  it('tries the next member when one refuses the connection', async () => {
    const pd = client(await refusingServer(), await startServer(replyWith(200, '{}')));
    expect(await pd.request(GET)).toEqual({ kind: 'answered', node: 'pd-1', status: 200, body: '{}' });
  });

  it('tries the next member when one cannot forward to a leader', async () => {
    const pd = client(
      await startServer(replyWith(500, '[PD:apiutil:ErrRedirect]redirect failed\n')),
      await startServer(replyWith(503, '[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader\n')),
      await startServer(replyWith(200, '[]')),
    );
    expect(await pd.request(GET)).toMatchObject({ node: 'pd-2', body: '[]' });
  });

  it('accepts a 404 as final, because the leader knows that there is no such store', async () => {
    const pd = client(
      await startServer(replyWith(404, '"store 99 not found"')),
      await startServer(replyWith(200, 'wrong')),
    );
    expect(await pd.request(GET)).toMatchObject({ node: 'pd-0', status: 404 });
  });

  it('queries the next member in parallel when one accepts the connection but does not respond', async () => {
    const pd = client(await startUnresponsiveServer(), await startServer(replyWith(200, '{}')));
    const result = await pd.request(GET);
    expect(result).toMatchObject({ kind: 'answered', node: 'pd-1' });
  });

  it('queries the next member in parallel when one stalls in the middle of its response', async () => {
    const stalls = await startServer((_, response) => response.writeHead(200).write('{"count":'));
    const pd = client(stalls, await startServer(replyWith(200, '{}')));
    expect(await pd.request(GET)).toMatchObject({ kind: 'answered', node: 'pd-1' });
  });

  it('starts with the member that responded last', async () => {
    let requestCount = 0;
    const first = await startServer((_, response) => {
      requestCount += 1;
      response.writeHead(500).end('redirect failed');
    });
    const pd = client(first, await startServer(replyWith(200, '{}')));
    await pd.request(GET);
    await pd.request(GET);
    await pd.request(GET);
    expect(requestCount).toBe(1);
  });

  it("reports each member's failure within a single deadline when none responds", async () => {
    const failsLate: RequestHandler = (request, response) =>
      void setTimeout(replyWith(500, 'redirect failed\n'), 100, request, response);
    const pd = client(await refusingServer(), await startServer(failsLate), await startUnresponsiveServer());
    const result = await pd.request(GET);
    expect(result).toMatchObject({
      kind: 'unanswered',
      reason: expect.stringMatching(
        /^pd-0: connection refused; pd-1: 500 redirect failed; pd-2: connected, but no answer within \d+ ms$/,
      ),
    });
    // The PD members share one overall timeout, so the last member to be tried gets only the time that is left.
    const [, lastTimeoutMs] = /within (\d+) ms/.exec(JSON.stringify(result)) ?? [];
    expect(Number(lastTimeoutMs)).toBeLessThan(REQUEST_MS);
  });

  it('ends when the caller aborts', async () => {
    const endpoints = [{ name: 'pd-0', clientUrl: (await startUnresponsiveServer()).origin }];
    const pd = createPdClient({ endpoints, requestMs: 3_600_000 });
    const giveUp = new AbortController();
    const pendingRequest = pd.request({ ...GET, signal: giveUp.signal });
    giveUp.abort();
    expect(await pendingRequest).toMatchObject({ kind: 'unanswered' });
  });
});

describe('a PD write request', () => {
  const POST = { method: 'POST', path: '/pd/api/v1/leader/resign' } as const;

  it('is retried on another member after a refused connection', async () => {
    const pd = client(await refusingServer(), await startServer(replyWith(200, '"ok"')));
    expect(await pd.request(POST)).toMatchObject({ kind: 'answered', node: 'pd-1' });
  });

  it('is never sent to a second member if the first may have received it', async () => {
    let seen = 0;
    const second = await startServer((_, response) => {
      seen += 1;
      response.end('"ok"');
    });
    expect(await client(await startUnresponsiveServer(), second).request(POST)).toMatchObject({ kind: 'unanswered' });
    const refuses = await startServer(replyWith(500, 'redirect failed'));
    expect(await client(refuses, second).request(POST)).toMatchObject({ kind: 'unanswered' });
    expect(seen).toBe(0);
  });
});
