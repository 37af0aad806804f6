import { expect, it } from '@jest/globals';
import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import { createTidbServers } from '../../../../subjects/tikv/observe/tidb-servers.js';
import { refusingServer, serveHttp } from '../../../support/http-server.js';

/** Sets up TiDB server discovery against a mock PD, which lists the servers in `world.registered`. */
function start(configured?: string[]) {
  const world = { registered: [] as string[], hasGateway: true, nowMs: 0, calls: [] as HttpCall[] };
  const toEntry = (address: string, index: number) => ({
    key: btoa(`/topology/tidb/127.0.0.1:${4_000 + index}/info`),
    value: btoa(JSON.stringify({ status_port: Number(address.split(':')[1]) })),
  });
  const list = createTidbServers({
    configured,
    access: () => ({}),
    requestMs: 30_000,
    clock: () => world.nowMs,
    async http(call) {
      world.calls.push(call);
      const body =
        call.method === 'GET' ? { 'enable-grpc-gateway': world.hasGateway } : { kvs: world.registered.map(toEntry) };
      return { status: 200, body: JSON.stringify(body), node: null };
    },
  });
  async function read() {
    world.nowMs += 60_000;
    const { status, body } = await list();
    return status === null ? null : (JSON.parse(body) as unknown);
  }
  return { world, read };
}

it('reports a discovered server that stops responding, until it is removed from PD', async () => {
  let isHealthy = true;
  const server = await serveHttp((_, response) => response.writeHead(isHealthy ? 200 : 500).end());
  const stale = await refusingServer();
  const { world, read } = start();
  world.registered = [server.address, stale.address];
  try {
    expect(await read()).toEqual({
      up: [server.address],
      down: [],
      neverReached: [expect.stringContaining(stale.address)],
    });
    isHealthy = false;
    expect(await read()).toMatchObject({ up: [], down: [`${server.address}: status 500`] });
    world.registered = [];
    expect(await read()).toEqual({ up: [], down: [], neverReached: [] });
  } finally {
    await server.close();
  }
});

it('reports a configured server that has never responded, without asking PD', async () => {
  const { address } = await refusingServer();
  const { world, read } = start([address]);
  expect(await read()).toMatchObject({ down: [expect.stringContaining(address)] });
  expect(world.calls).toEqual([]);
});

it("has no result, and sends no POST, if PD's gateway to etcd is off", async () => {
  const { world, read } = start();
  world.hasGateway = false;
  expect(await read()).toBeNull();
  expect(world.calls.map(({ method }) => method)).toEqual(['GET']);
});

it('has no result if none of the discovered servers has ever responded', async () => {
  const { world, read } = start();
  world.registered = [(await refusingServer()).address];
  expect(await read()).toBeNull();
});
