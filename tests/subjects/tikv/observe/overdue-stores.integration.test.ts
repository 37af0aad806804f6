import { afterEach, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import { known } from '../../../../src/domain/monitor/reading.js';
import { createPortMemory } from '../../../../subjects/tikv/observe/port-memory.js';
import { observeStorePorts, recheckOverdueStores } from '../../../../subjects/tikv/observe/store-queries.js';
import { serveHttp } from '../../../support/http-server.js';

const HEARTBEAT_MS = 10_000;
/** PD's clock is an hour behind Medic's. */
const PD_NOW_MS = Date.parse('2026-11-30T11:00:00Z');
const servers = [];

afterEach(() => Promise.all(servers.splice(0).map((server) => server.close())));

/**
 * Polls mock stores twice, and returns the number of requests that each store's status port received. `silentMs` gives
 * the age of each store's last heartbeat.
 */
async function countRequests(silentMs, { goodForMs = 100_000 } = {}) {
  const requests = silentMs.map(() => 0);
  for (const index of silentMs.keys())
    servers.push(
      await serveHttp((_, response) => {
        requests[index] += 1;
        response.end();
      }),
    );
  const stores = servers.map(({ address }, index) => ({ name: `tikv${index}`, address, statusAddress: address }));
  const names = new Map(stores.map(({ name }, index) => [String(index), name]));
  const entries = silentMs.map((ms, index) => ({
    store: { id: String(index) },
    status: { last_heartbeat_ts: new Date(PD_NOW_MS - ms).toISOString() },
  }));
  let nowMs = PD_NOW_MS + 3_600_000;
  const clock = () => nowMs;
  const inventory = { subject: 'tikv', pd: [], stores };
  const options = { inventory, requestMs: 60_000, clock, ports: createPortMemory(clock), goodForMs };
  for (let sample = 0; sample < 2; sample++, nowMs += 5_000) {
    const sampledAt = instant(nowMs);
    const facts = {
      entries: known(entries, { at: sampledAt, source: 'pd' }),
      names,
      ports: await observeStorePorts(options),
    };
    const ports = await recheckOverdueStores({ ...options, heartbeatMs: HEARTBEAT_MS, sampledAt }, facts);
    expect([...ports.keys()]).toEqual([...names.values()]);
  }
  return requests;
}

it('checks a store out of turn, once per sample, while its heartbeat is overdue', async () => {
  expect(await countRequests([0, 9_000, 12_000])).toEqual([1, 1, 2]);
});

it('does not suspect any store when all heartbeats are equally old', async () => {
  expect(await countRequests([60_000, 61_000, 62_000])).toEqual([1, 1, 1]);
});

it('checks no store twice in a cluster that is too small for a rotation', async () => {
  expect(await countRequests([0, 9_000, 12_000], { goodForMs: 0 })).toEqual([2, 2, 2]);
});
