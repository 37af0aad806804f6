import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import { requestWebTool } from '../../../../src/tools/web.js';
import { sendHttpRequest } from '../../../../subjects/tikv/observe/http.js';

async function requestFrom(respond: RequestListener, deadlineMs = 20_000) {
  const server = createServer(respond).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return sendHttpRequest({ origin, method: 'GET', path: '/', deadlineMs }).finally(() => server.close());
}

it.each([
  ['small', 'zone=Zürich'],
  ['large', randomBytes(200_000).toString('hex')],
])('decodes a %s compressed response', async (_, body) => {
  const outcome = await requestFrom((_, response) =>
    response.setHeader('content-encoding', 'gzip').end(gzipSync(body)),
  );
  expect(outcome).toMatchObject({ kind: 'answered', body });
});

it('names the host and port, and asks the server to close the connection', async () => {
  const outcome = await requestFrom(({ headers }, response) => response.end(`${headers.host} ${headers.connection}`));
  expect(outcome).toMatchObject({ body: expect.stringMatching(/^127\.0\.0\.1:\d+ close$/) });
});

it('reports a response that is cut short as broken', async () => {
  expect(await requestFrom((_, response) => response.write('part', () => response.destroy()))).toMatchObject({
    kind: 'broken',
  });
});

it('times out if the response never ends', async () => {
  expect(await requestFrom((_, response) => response.write('part'), 300)).toMatchObject({
    kind: 'silent',
    connected: true,
  });
});

it('rejects a response that is too large', async () => {
  expect(await requestFrom((_, response) => response.end(Buffer.alloc(64 * 1024 ** 2 + 1)))).toMatchObject({
    kind: 'broken',
    why: expect.stringContaining('64 MiB'),
  });
});

it.each([
  ['reads a response that keeps arriving after the timeout', 1_250, 'answered', 200],
  ['gives up on a response that only drips', 1, 'silent', null],
])('%s', async (_, size, kind, status) => {
  const server = createServer(async (_, response) => {
    for (let sent = 0; sent < 20; sent++) await sleep(100, response.write('x'.repeat(size)));
    response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const outcomes = await Promise.all([
    sendHttpRequest({ origin, method: 'GET', path: '/', deadlineMs: 600 }),
    requestWebTool({ url: origin }, {}, { path: '/', timeoutMs: 600 }),
  ]).finally(() => server.close());
  expect(outcomes).toMatchObject([{ kind }, { status }]);
});
