import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createApiClient } from '../../../../subjects/tikv/observe/api-client.js';
import { type HttpAccess, sendHttpRequest } from '../../../../subjects/tikv/observe/http.js';
import { createPdClient } from '../../../../subjects/tikv/observe/pd-client.js';
import { EVERY_PORT_IS_OPEN } from '../../../../subjects/tikv/observe/port-memory.js';
import { observeStorePorts } from '../../../../subjects/tikv/observe/store-queries.js';

const pem = (name: string) => readFileSync(`tests/fixtures/tls/${name}`, 'utf8');
const CA = pem('ca.pem');
const CLIENT_CERTIFICATE = { cert: pem('client.pem'), key: pem('client.key') };

let port = 0;
const receivedRequests: { path: string; peer: string; authorization: string | undefined }[] = [];
const server = createServer(
  { cert: pem('server.pem'), key: pem('server.key'), ca: CA, requestCert: true, rejectUnauthorized: true },
  (request, response) => {
    const { subject } = (request.socket as import('node:tls').TLSSocket).getPeerCertificate();
    receivedRequests.push({
      path: request.url ?? '',
      peer: String(subject.CN),
      authorization: request.headers.authorization,
    });
    response.end('{"ok":true}');
  },
);
beforeAll(() => new Promise<void>((up) => server.listen(0, '127.0.0.1', up)));
beforeAll(() => {
  port = (server.address() as AddressInfo).port;
});
afterAll(
  () =>
    new Promise<void>((down) => {
      server.close(() => down());
      server.closeAllConnections();
    }),
);

const requestHealth = (access: HttpAccess | undefined, host = '127.0.0.1') =>
  sendHttpRequest({ origin: `https://${host}:${port}`, method: 'GET', path: '/health', deadlineMs: 3_000, access });

describe('a PD that requires mutual TLS', () => {
  it('responds to a client with a certificate from its CA, and receives the token', async () => {
    expect(await requestHealth({ tls: { ca: CA, ...CLIENT_CERTIFICATE }, token: 's3' })).toMatchObject({
      kind: 'answered',
      status: 200,
    });
    expect(receivedRequests.at(-1)).toEqual({ path: '/health', peer: 'Medic test client', authorization: 'Bearer s3' });
  });

  it('is verified against the configured server name instead of its address', async () => {
    const tls = { ca: CA, ...CLIENT_CERTIFICATE };
    expect(await requestHealth({ tls }, 'localhost')).toMatchObject({
      kind: 'broken',
      why: expect.stringContaining("Hostname/IP does not match certificate's altnames"),
    });
    expect(await requestHealth({ tls: { ...tls, servername: 'pd.medic.test' } }, 'localhost')).toMatchObject({
      kind: 'answered',
    });
  });

  it.each([
    ['no CA', { tls: CLIENT_CERTIFICATE }, /self-signed certificate in certificate chain|unable to/],
    [
      'the wrong CA',
      { tls: { ca: pem('other-ca.pem'), ...CLIENT_CERTIFICATE } },
      /self-signed certificate in certificate chain|unable to/,
    ],
    ['no client certificate', { tls: { ca: CA } }, /certificate required|alert|ECONNRESET|other side closed/i],
  ])('receives no request with %s, and the error gives the reason', async (_, access, why) => {
    const before = receivedRequests.length;
    expect(await requestHealth(access)).toMatchObject({ kind: 'broken', why: expect.stringMatching(why) });
    expect(receivedRequests).toHaveLength(before);
  });

  it('is reached over TLS by the PD client, while stores are queried without the PD token', async () => {
    const access = () => ({ tls: { ca: CA, ...CLIENT_CERTIFICATE }, token: 's3' });
    const pd = createPdClient({
      endpoints: [{ name: 'pd-0', clientUrl: `https://127.0.0.1:${port}` }],
      requestMs: 30_000,
      access,
    });
    expect(await pd.request({ method: 'GET', path: '/pd/api/v1/members' })).toMatchObject({ kind: 'answered' });
    expect(receivedRequests.at(-1)).toMatchObject({ path: '/pd/api/v1/members', authorization: 'Bearer s3' });

    const inventory = {
      subject: 'tikv',
      pd: [],
      stores: [{ name: 'kv', address: `127.0.0.1:${port}`, statusAddress: `127.0.0.1:${port}` }],
    } as const;
    const ports = await observeStorePorts({
      inventory,
      requestMs: 30_000,
      clock: Date.now,
      access,
      ports: EVERY_PORT_IS_OPEN,
    });
    expect(ports.get('kv')?.reach).toMatchObject({ known: true, value: { kind: 'answers', status: 200 } });
    const http = createApiClient({ inventory, pd, requestMs: 30_000, access });
    const call = { kind: 'http', api: 'tikv-status', node: 'kv', method: 'GET', path: '/config' } as const;
    expect(await http(call)).toMatchObject({ status: 200, node: 'kv' });
    expect(receivedRequests.slice(-2).map(({ authorization }) => authorization)).toEqual([undefined, undefined]);
  });
});
