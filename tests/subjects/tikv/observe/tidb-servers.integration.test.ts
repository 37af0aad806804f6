import { expect, it } from '@jest/globals';
import { parseSubject } from '../../../../app/config/subject.js';
import { listReportedNodes } from '../../../../app/worker/reported-nodes.js';
import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import type { OpenTicket } from '../../../../src/domain/dispatch/correlation.js';
import type { OpenDeps } from '../../../../src/subject/type.js';
import { createTidbServers } from '../../../../subjects/tikv/observe/tidb-servers.js';
import { refusingServer, serveHttp } from '../../../support/http-server.js';

/** Sets up TiDB server discovery against a mock PD, which lists the servers in `world.registered`. */
function start(configured?: string[], listReportedNodes?: OpenDeps['listReportedNodes']) {
  const world = { registered: [] as string[], hasGateway: true, nowMs: 0, calls: [] as HttpCall[] };
  const toEntry = (address: string, index: number) => ({
    key: btoa(`/topology/tidb/127.0.0.1:${4_000 + index}/info`),
    value: btoa(JSON.stringify({ status_port: Number(address.split(':')[1]) })),
  });
  const list = createTidbServers({
    configured,
    listReportedNodes,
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

it.each([
  ['its own service has a ticket', {}, 0],
  ['the ticket is about another node', { target: 'other' }, 1],
  ['the ticket is about another program', { unit: 'tidb-dashboard-12333' }, 1],
  ['the ticket is less severe', { severity: 'medium' }, 1],
  ['the ticket is about another host', { address: '127.0.0.2' }, 1],
  ['the tickets cannot be read', { isReadable: false }, 1],
  ['only one of two servers on the host has a ticket', { servers: 2 }, 2],
])('opens no second ticket, and loses no first one, if %s', async (_, change, expected) => {
  const usual = {
    target: 'sql-1',
    unit: 'tidb-4000',
    severity: 'high',
    address: '127.0.0.1',
    isReadable: true,
    servers: 1,
  };
  const { target, unit, severity, address, isReadable, servers } = { ...usual, ...change };
  const service = parseSubject({ name: 'sql', type: 'service', unit, port: 4000, hosts: [{ name: 'sql-1', address }] });
  const tickets = [{ active: [{ invariant: 'port-open', target, severity }] }] as unknown as OpenTicket[];
  const listTickets = () => (isReadable ? Promise.resolve(tickets) : Promise.reject(new Error('no answer')));
  const configured = await Promise.all(Array.from({ length: servers }, async () => (await refusingServer()).address));
  const { read } = start(configured, (hostname) => listReportedNodes([service], hostname, listTickets));
  expect(await read()).toHaveProperty('down.length', expected);
});
