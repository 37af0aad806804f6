import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { findFreePort } from '../../../tests/support/free-port.js';
import { until } from '../../../tests/support/until.js';
import { type LinkServer, listen } from '../../peer-link.js';
import { createStoreClient, type StoreClient } from '../../store/client.js';
import type { ClientReply, ClientRequest, RegionError } from '../../store/client-protocol.js';
import { startLoad } from '../../store/load.js';

/** A mock PD that lists two stores and one region, with store 1 as leader. The test controls each store's responses. */
let pd: Server;
let pdUrl: string;
let servers: LinkServer[];
let addresses: [string, string];
/** A client with timeouts long enough for a busy machine. */
let client: StoreClient;
/** A client with short timeouts. */
let shortTimeoutClient: StoreClient;
const requestedStores: string[] = [];
const answers: Record<string, (request: ClientRequest) => ClientReply | null> = {};

const replyWithValue = (text: string | null) => (request: ClientRequest) =>
  ({ kind: 'value', id: request.id, value: text }) as const;
const replyWithError = (error: RegionError) => (request: ClientRequest) =>
  ({ kind: 'error', id: request.id, error }) as const;

beforeEach(async () => {
  requestedStores.length = 0;
  for (const name of ['one', 'two']) answers[name] = () => null;
  servers = await Promise.all(['one', 'two'].map(startStore));
  addresses = servers.map(({ port }) => `127.0.0.1:${port}`) as [string, string];
  pd = createServer((request, response) =>
    response.end(JSON.stringify(request.url?.endsWith('stores') ? stores() : regions())),
  );
  await new Promise<void>((resolve) => pd.listen(0, '127.0.0.1', resolve));
  pdUrl = `http://127.0.0.1:${(pd.address() as AddressInfo).port}`;
  client = createStoreClient({ pd: [pdUrl], attemptMs: 10_000, giveUpMs: 30_000 });
  shortTimeoutClient = createStoreClient({ pd: [pdUrl], attemptMs: 300, giveUpMs: 2_000 });
});

afterEach(async () => {
  jest.restoreAllMocks();
  client.close();
  shortTimeoutClient.close();
  await Promise.all(servers.map((server) => server.close()));
  pd.closeAllConnections();
  await new Promise((resolve) => pd.close(resolve));
});

function startStore(name: string): Promise<LinkServer> {
  return listen({
    host: '127.0.0.1',
    port: 0,
    onFrame: (message, connection) => {
      requestedStores.push(name);
      const reply = answers[name]?.(message as ClientRequest);
      if (reply) connection.send(reply);
    },
  });
}

const stores = () => ({ stores: addresses.map((address, index) => ({ store: { id: index + 1, address } })) });
const regions = () => ({
  regions: [{ id: 10, start_key: '', end_key: '', leader: { store_id: 1 }, peers: [{ store_id: 1 }, { store_id: 2 }] }],
});

describe('a store client', () => {
  it('contacts the leader that PD reports, and remembers which store responded', async () => {
    answers.one = replyWithValue('1');
    expect(await client.get('a')).toEqual({ ok: true, value: '1', address: addresses[0], failures: [] });
    expect(await client.get('b')).toMatchObject({ ok: true });
    expect(requestedStores).toEqual(['one', 'one']);
  });

  it("follows a follower's leader hint, and uses the new leader from then on", async () => {
    answers.one = replyWithError({ kind: 'NotLeader', hint: { storeId: 2, address: addresses[1] } });
    answers.two = replyWithValue('2');
    expect(await client.get('a')).toEqual({
      ok: true,
      value: '2',
      address: addresses[1],
      failures: [{ kind: 'NotLeader', address: addresses[0] }],
    });
    expect(await client.get('a')).toMatchObject({ ok: true, failures: [] });
    expect(requestedStores).toEqual(['one', 'two', 'two']);
  });

  it('finds another peer when the leader is gone', async () => {
    answers.two = replyWithValue('2');
    await servers[0]!.close();
    const result = await client.get('a');
    expect(result).toMatchObject({ ok: true, value: '2' });
    expect(result.failures[0]).toEqual({ kind: 'refused', address: addresses[0] });
  });

  it('gives up at its deadline and returns every failed attempt instead of throwing', async () => {
    const [attemptMs, giveUpMs] = [10_000, 3_600_000];
    // The clock advances only when the store responds. The fourth response leaves time for exactly one more attempt.
    const responseTimesMs = [1, 2, 3, giveUpMs - attemptMs, giveUpMs];
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    answers.one = (request) => {
      now.mockReturnValue(responseTimesMs[requestedStores.length - 1] ?? Number.POSITIVE_INFINITY);
      return replyWithError({ kind: 'ServerIsBusy', reason: 'no lease' })(request);
    };
    const longTimeoutClient = createStoreClient({ pd: [pdUrl], attemptMs, giveUpMs });
    const result = await longTimeoutClient.put('a', '1');
    longTimeoutClient.close();
    const failures = responseTimesMs.map(() => ({ kind: 'ServerIsBusy', address: addresses[0] }));
    expect(result).toEqual({ ok: false, reason: 'gave-up', failures });
  });

  it('reports no response as a timeout', async () => {
    answers.one = () => null;
    answers.two = replyWithValue('2');
    const result = await shortTimeoutClient.get('a');
    expect(result.failures).toContainEqual({ kind: 'timeout', address: addresses[0] });
  });

  it('gives up when closed and never reconnects, because an open connection would keep its process alive', async () => {
    const pendingGet = client.get('k');
    await until('the store to be asked', () => requestedStores.length > 0 || undefined);
    client.close();
    expect(await pendingGet).toMatchObject({ ok: false, reason: 'gave-up', failures: [{ kind: 'closed' }] });
    expect(await client.get('k')).toEqual({ ok: false, reason: 'gave-up', failures: [] });
    expect(requestedStores).toHaveLength(1);
  });

  it('reports no-region when PD is not responding', async () => {
    const port = await findFreePort();
    const clientWithoutPd = createStoreClient({ pd: [`http://127.0.0.1:${port}`], attemptMs: 100, giveUpMs: 300 });
    const result = await clientWithoutPd.get('a');
    expect(result).toMatchObject({ ok: false });
    expect(result.failures[0]).toEqual({ kind: 'no-region', address: null });
    clientWithoutPd.close();
  });
});

describe('the load generator', () => {
  it('starts requests on schedule regardless of earlier ones, and counts each once', async () => {
    answers.one = (request) => (request.kind === 'put' ? { kind: 'done', id: request.id } : null);
    answers.two = answers.one;
    const load = startLoad({ client: shortTimeoutClient, opsPerSecond: 50, regions: 10 });
    await until('forty requests', () => load.counters().started >= 40 || undefined, { deadlineMs: 10_000 });
    const after = await load.stop();
    const failed = Object.values(after.failed).reduce((sum, count) => sum + count, 0);
    expect(after.ok + failed).toBe(after.started);
    expect(after.ok).toBeGreaterThanOrEqual(20);
    expect(after.failed.timeout).toBeGreaterThan(0);
    expect(after.failedAttempts.timeout).toBeGreaterThan(after.failed.timeout!);
    expect(after.p50Ms).toBeGreaterThan(0);
    expect(after.p99Ms).toBeGreaterThanOrEqual(after.p50Ms!);
  });
});
