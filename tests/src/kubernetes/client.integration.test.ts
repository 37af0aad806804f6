import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createKubernetesClient, type KubernetesClient } from '../../../src/kubernetes/client.js';
import { createCredentialSource, withInClusterDefaults } from '../../../src/kubernetes/credentials.js';
import { listObjects } from '../../../src/kubernetes/objects.js';
import { getThrottle } from '../../../src/kubernetes/throttle.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { serveHttp } from '../../support/http-server.js';

const TLS = join(packageRoot(), 'tests/fixtures/tls');
const folder = mkdtempSync(join(tmpdir(), 'medic-kubeconfig-'));
const [cert, key] = ['server.pem', 'server.key'].map((name) => readFileSync(join(TLS, name)));

/** The `Retry-After` of each of the next responses, which are 429s. */
const refusals: string[] = [];

/** A mock API server that echoes the bearer token and serves a paginated list of 600 numbers. */
const server = createServer({ cert, key }, ({ url = '', headers: { authorization = '' } }, response) => {
  if (refusals.length > 0) return void response.writeHead(429, { 'retry-after': refusals.shift() }).end();
  const query = new URL(url, 'https://mock').searchParams;
  const [from, limit] = [Number(query.get('continue')), Number(query.get('limit'))];
  if (!limit) return void response.writeHead(authorization.endsWith('revoked') ? 401 : 200).end(authorization);
  if (url.startsWith('/expiring') && from > 0) return void response.writeHead(410).end('{"message":"too old"}');
  const items = Array.from({ length: Math.min(limit, 600 - from) }, (_, at) => from + at);
  response.end(JSON.stringify({ items, metadata: { continue: from + limit < 600 ? `${from + limit}` : '' } }));
});
let port: number;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  port = (server.address() as AddressInfo).port;
});
afterAll(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text, { mode: 0o700 });
  return join(folder, name);
}

function connectAs(user: object, context = 'test'): KubernetesClient {
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': join(TLS, 'ca.pem') };
  const config = {
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  };
  return createKubernetesClient({ kubeconfig: { file: write('config', JSON.stringify(config)), context } }, {});
}

const getToken = async (client: KubernetesClient) => (await client.request({ path: '/' })).body;

it('runs an exec plugin next to the kubeconfig once for concurrent requests, and again after a 401', async () => {
  const credential = (token: string) =>
    JSON.stringify({ status: { token, expirationTimestamp: '2999-01-01T00:00:00Z' } });
  write('credential', credential('revoked'));
  write('plugin', `#!/bin/sh\necho >> ${folder}/runs\ncat ${folder}/credential\n`);
  const client = connectAs({ exec: { command: './plugin' } });
  expect(await Promise.all([getToken(client), getToken(client)])).toEqual(['Bearer revoked', 'Bearer revoked']);
  write('credential', credential('fresh'));
  expect([await getToken(client), await getToken(client)]).toEqual(['Bearer fresh', 'Bearer fresh']);
  expect(readFileSync(join(folder, 'runs'), 'utf8')).toBe('\n\n');
}, 60_000);

it("uses a pod's service account, and its token as soon as it rotates", async () => {
  const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: `${port}` };
  const defaults = withInClusterDefaults({}, env);
  expect(defaults.token).toEqual({ file: '/var/run/secrets/kubernetes.io/serviceaccount/token' });
  const files = { token: { file: write('token', 'first\n') }, tls: { ca: { file: join(TLS, 'ca.pem') } } };
  const client = createKubernetesClient({ ...defaults, ...files }, env);
  expect(await getToken(client)).toBe('Bearer first');
  write('token', 'second\n');
  expect(await getToken(client)).toBe('Bearer second');
}, 60_000);

it("reads a kubeconfig's tokenFile again when it rotates", async () => {
  write('token', 'first\n');
  const client = connectAs({ tokenFile: 'token' });
  expect(await getToken(client)).toBe('Bearer first');
  write('token', 'second\n');
  expect(await getToken(client)).toBe('Bearer second');
}, 60_000);

it('finds a tokenFile that a user takes from a YAML merge key', async () => {
  write('token', 'merged\n');
  const config = `
clusters: [{ name: test, cluster: { server: 'https://127.0.0.1:${port}', certificate-authority: ${join(TLS, 'ca.pem')} } }]
users: [{ name: base, user: &base { tokenFile: token } }, { name: test, user: { <<: *base } }]
contexts: [{ name: test, context: { cluster: test, user: test } }]`;
  const client = createKubernetesClient({ kubeconfig: { file: write('config', config), context: 'test' } }, {});
  expect(await getToken(client)).toBe('Bearer merged');
}, 60_000);

it.each([
  [
    'a plugin that fails',
    { exec: { command: 'sh', args: ['-c', 'echo log in first >&2; exit 1'] } },
    'test',
    /log in first$/,
  ],
  [
    'a plugin that prints a bare token',
    { exec: { command: 'echo', args: ['s3cret'] } },
    'test',
    /ExecCredential in JSON$/,
  ],
  ['an unknown context', { token: 'a' }, 'prod', /no context `prod`.*one of: test$/],
])(
  'explains %s, and sends nothing',
  async (_, user, context, failure) => {
    const result = await connectAs(user, context).request({ path: '/' });
    expect(result).toMatchObject({ status: null, sent: false, failure: expect.stringMatching(failure) });
  },
  60_000,
);

it('does not trust a server with another CA', async () => {
  const tls = { ca: { file: join(TLS, 'other-ca.pem') } };
  const result = await createKubernetesClient({ url: `https://127.0.0.1:${port}`, tls }, {}).request({ path: '/' });
  expect(result).toMatchObject({ status: null, failure: expect.stringContaining('certificate') });
}, 60_000);

it('reads all pages of a list, and never returns part of one', async () => {
  const client = connectAs({ token: 'a' });
  expect(await listObjects(client, '/pods?labelSelector=a')).toEqual(Array.from({ length: 600 }, (_, at) => at));
  await expect(listObjects(client, '/expiring')).rejects.toMatchObject({ status: 410, message: 'HTTP 410: too old' });
}, 60_000);

it('repeats a read after a 429, but not a write', async () => {
  const client = connectAs({ token: 'a' });
  refusals.push('1', '1');
  expect(await client.request({ method: 'POST', path: '/', body: {} })).toMatchObject({ status: 429 });
  expect(await client.request({ path: '/' })).toMatchObject({ status: 200 });
});

it('sends no read before `Retry-After` has passed', async () => {
  const client = connectAs({ token: 'a' });
  refusals.push('60');
  expect(await client.request({ path: '/' })).toMatchObject({ status: 429 });
  expect(await client.request({ path: '/other' })).toMatchObject({ status: 429 });
});

it('does not count the wait for a turn as the server being slow', async () => {
  const client = connectAs({ token: 'a' });
  const { server: url } = await createCredentialSource(
    { kubeconfig: { file: client.location, context: 'test' } },
    {},
  ).get();
  for (let turn = 0; turn < 250; turn++) void getThrottle(url)();
  const canceled = client.request({ method: 'POST', path: '/', signal: AbortSignal.timeout(200) });
  expect(await client.request({ path: '/', timeoutMs: 2_000 })).toMatchObject({ status: 200 });
  expect(await canceled).toMatchObject({ status: null, sent: false });
});

it('delivers the body of a DELETE, which says that it is a dry run', async () => {
  const echo = await serveHttp((request, response) => void request.pipe(response));
  try {
    const body = { dryRun: ['All'] };
    const answer = await createKubernetesClient({ url: echo.origin }, {}).request({
      method: 'DELETE',
      path: '/',
      body,
    });
    expect([answer.status, answer.body]).toEqual([200, JSON.stringify(body)]);
  } finally {
    await echo.close();
  }
});
