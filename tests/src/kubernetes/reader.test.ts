import { expect, it } from '@jest/globals';
import { getSharedClient, type KubernetesClient } from '../../../src/kubernetes/client.js';
import { createObjectReader, type ReadOptions } from '../../../src/kubernetes/reader.js';

const PODS = '/api/v1/namespaces/shop/pods';

/** Each service has 10 pods, and has taken one sample. The next sample is due. */
async function openNamespace(services: number, podCount = 10 * services) {
  const server = { nowMs: 0, version: 1, listStatus: 200, requests: 0 };
  const client: KubernetesClient = {
    location: 'mock',
    async request({ path }) {
      server.requests += 1;
      const query = new URL(path, 'https://mock').searchParams;
      const [selector, from] = [query.get('labelSelector'), Number(query.get('continue'))];
      const to = from + Number(query.get('limit'));
      const all = Array.from({ length: podCount }, (_, at) => ({
        metadata: { name: `pod-${at}`, labels: { app: `${Math.floor(at / 10)}` } },
        version: server.version,
      })).filter(({ metadata }) => !selector || selector === `app=${metadata.labels.app}`);
      const body = JSON.stringify({
        items: all.slice(from, to),
        metadata: { continue: to < all.length ? `${to}` : '' },
      });
      return { status: selector ? 200 : server.listStatus, body, node: null };
    },
  };
  const open = () => createObjectReader(client, { now: () => server.nowMs, sampleMs: 5_000 });
  const readers = Array.from({ length: services }, open);
  const read = (at: number, options: ReadOptions) => readers[at]?.list(PODS, options, { app: `${at}` });
  const sample = () => Promise.all(readers.map((_, at) => read(at, { age: 'sample' })));
  await sample();
  Object.assign(server, { nowMs: 5_000, requests: 0 });
  return { server, open, read, sample };
}

it('samples 100 services with one paged list, and gives each its own pods', async () => {
  const { server, open, sample } = await openNamespace(100);
  const lists = await sample();
  expect(lists[99]).toMatchObject(Array(10).fill({ metadata: { labels: { app: '99' } } }));
  expect(await open().get(`${PODS}/pod-7`, { age: 'sample' })).toMatchObject({ metadata: { name: 'pod-7' } });
  await expect(open().get(`${PODS}/gone`, { age: 'sample' })).rejects.toMatchObject({ status: 404 });
  expect(server.requests).toBe(4);
});

it('dates a shared response, bypasses it for a fresh read, and does not return to it', async () => {
  const { server, read, sample } = await openNamespace(5);
  await sample();
  Object.assign(server, { nowMs: 6_000, version: 2 });
  const times: number[] = [];
  expect(await read(0, { age: 'sample', onShared: (atMs) => times.push(atMs) })).toHaveProperty('0.version', 1);
  expect(times).toEqual([5_000]);
  expect(await read(0, { age: 'fresh' })).toHaveProperty('0.version', 2);
  expect(await read(0, { age: 'sample' })).toHaveProperty('0.version', 2);
});

it.each([429, 503])('reports HTTP %i without an older list or further requests, and recovers', async (status) => {
  const { server, sample } = await openNamespace(5);
  server.listStatus = status;
  await expect(sample()).rejects.toMatchObject({ status });
  expect(server.requests).toBe(1);
  Object.assign(server, { nowMs: 10_000, listStatus: 200 });
  expect((await sample()).flat()).toHaveLength(50);
});

it('reads each service on its own if the role may not list the kind', async () => {
  const { server, sample } = await openNamespace(5);
  server.listStatus = 403;
  expect((await sample()).flat()).toHaveLength(50);
});

it.each([1, 5])('does not keep listing 10,000 pods for %i small services', async (services) => {
  const { server, sample } = await openNamespace(services, 10_000);
  await sample();
  expect(server.requests).toBe(services);
});

it('shares a client only between services with the same credentials', () => {
  const env = {};
  const connect = (context: string) => getSharedClient({ kubeconfig: { file: 'config', context } }, env);
  expect(connect('a')).toBe(connect('a'));
  expect(connect('a')).not.toBe(connect('b'));
});
