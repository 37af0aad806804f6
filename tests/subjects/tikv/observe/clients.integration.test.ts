import { afterEach, describe, expect, it } from '@jest/globals';
import { getValueOrNull } from '../../../../src/domain/monitor/reading.js';
import { clientsServedCheck } from '../../../../subjects/tikv/checks/service.js';
import { type ClientsWatch, watchClients } from '../../../../subjects/tikv/observe/clients.js';
import { summarizeClients } from '../../../../subjects/tikv/state/clients.js';
import { serveHttp } from '../../../support/http-server.js';
import { until } from '../../../support/until.js';
import { fact, healthy } from '../states.js';

const buildStoreStats = (failed: number, p99Ms: number) => ({ served: 250 - failed, failed, p50Ms: 4, p99Ms });
const REPORT = {
  regions: { served: 20, failed: 4 },
  errors: { refused: 60 },
  stores: {
    '10.0.0.1:20160': { now: buildStoreStats(0, 14), usual: buildStoreStats(0, 12) },
    '10.0.0.2:20160': { now: buildStoreStats(60, 900), usual: buildStoreStats(0, 13) },
    '10.0.0.9:20160': { now: buildStoreStats(0, 10), usual: null },
  },
};
const NAMES: Readonly<Record<string, string>> = { '10.0.0.1:20160': 'tikv-1', '10.0.0.2:20160': 'tikv-2' };
const storeAt = (address: string) => NAMES[address] ?? null;

describe('client-reported service metrics', () => {
  let watch: ClientsWatch | undefined;
  afterEach(() => watch?.close());
  const watching = (url: string) => {
    watch = watchClients({ url, everyMs: 50, requestMs: 1_000, clock: Date.now });
    return watch;
  };

  it('name the store whose clients see more failures than usual', async () => {
    const server = await serveHttp((_, response) => response.end(JSON.stringify(REPORT)));
    const clientWatch = watching(server.origin);
    const clients = await until('an answer', () => getValueOrNull(clientWatch.reading(storeAt).clients) ?? undefined);
    expect(Object.keys(clients)).toEqual(['tikv-1', 'tikv-2']);
    expect(getValueOrNull(clientWatch.reading(storeAt).probe)).toMatchObject({
      regionsOk: 20,
      regionsFailed: 4,
      p99Ms: 900,
    });
    const state = healthy(clientWatch.reading(storeAt));
    expect(clientsServedCheck.check(state).broken).toEqual([
      { target: 'tikv-2', severity: 'high', message: 'clients of tikv-2: 60 of 250 requests failed' },
    ]);
    expect(summarizeClients(state)).toBe(
      'clients: tikv-2: 60 of 250 requests failed, p99 900 ms (usually 0 failed, p99 13 ms); other stores: 0 requests failed, p99 14 ms',
    );
    await server.close();
  });

  it('are read more often while requests fail', async () => {
    const reads = { failing: 0, served: 0 };
    const start = async (kind: keyof typeof reads, failed: number) => {
      const server = await serveHttp((_, response) => {
        reads[kind] += 1;
        response.end(JSON.stringify({ ...REPORT, regions: { served: 20, failed } }));
      });
      return [watchClients({ url: server.origin, everyMs: 500, requestMs: 1_000, clock: Date.now }), server];
    };
    const opened = [...(await start('served', 0)), ...(await start('failing', 4))];
    await until('more reads of the failing clients', () => reads.failing > reads.served + 2 || undefined).finally(() =>
      Promise.all(opened.map(async (one) => one.close())),
    );
  });

  it('flag a single slow store, but not all stores when they are slow at once', () => {
    const summarizeStores = (...now: readonly ReturnType<typeof buildStoreStats>[]) => {
      const stores = now.map((one, index) => [`tikv-${index}`, { now: one, usual: buildStoreStats(0, 12) }]);
      return clientsServedCheck.check(healthy({ clients: fact(Object.fromEntries(stores)) })).broken;
    };
    expect(summarizeStores(buildStoreStats(0, 900), buildStoreStats(0, 13), buildStoreStats(0, 12))).toMatchObject([
      { target: 'tikv-0' },
    ]);
    expect(summarizeStores(buildStoreStats(0, 900), buildStoreStats(0, 900), buildStoreStats(0, 900))).toEqual([]);
    expect(summarizeStores(buildStoreStats(0, 900), buildStoreStats(0, 900), buildStoreStats(90, 900))).toMatchObject([
      { target: 'tikv-2' },
    ]);
    expect(summarizeStores(buildStoreStats(90, 12), buildStoreStats(90, 12), buildStoreStats(0, 12))).toMatchObject([
      { target: null },
    ]);
  });

  it('are unknown when the endpoint does not respond or its response is not understood', async () => {
    const server = await serveHttp((_, response) => response.end('hello'));
    const clientWatch = watching(server.origin);
    const reason = () => {
      const { clients } = clientWatch.reading(storeAt);
      return clients.known ? '' : clients.reason;
    };
    await until('the wrong answer', () => (reason().includes('could not be parsed') ? true : undefined));
    await server.close();
    await until('no answer', () => (reason().includes('client metrics are unavailable') ? true : undefined));
    expect(clientsServedCheck.check(healthy(clientWatch.reading(storeAt)))).toMatchObject({ known: false, broken: [] });
  });
});
