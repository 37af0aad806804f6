import { describe, expect, it } from '@jest/globals';
import { probePort } from '../../src/host/probe-port.js';
import { parseAddress } from '../../src/subject/address.js';
import { observeNode } from '../../subjects/rate-limiter/observe/responses.js';
import { hasClockSkew } from '../../subjects/rate-limiter/state/lookup.js';
import type { NodeStatus } from '../../subjects/rate-limiter/state.js';
import { latencyCheck } from '../../subjects/redis/modes/slow-commands.js';
import { createRedisConnection } from '../../subjects/redis/observe/connection.js';
import { sendHttpRequest } from '../../subjects/tikv/observe/http.js';
import { serveHttp, serveUnresponsive } from '../support/http-server.js';
import { withServers } from './redis/servers.js';

const TIMEOUT_MS = 500;
const STALL_MS = 1_200;

/** Blocks the event loop for longer than the timeout while `request` is in flight. */
async function duringStall<T>(request: Promise<T>): Promise<T> {
  await Promise.resolve();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, STALL_MS);
  return request;
}

describe("a stall of Medic's own event loop", () => {
  it('is not reported as the latency of a Redis server', () =>
    withServers(async (servers) => {
      const observer = servers.createObserver([(await servers.start()).address], { profile: 'real' });
      await observer.observe('vitals');
      await observer.observe('vitals');
      const state = await duringStall(observer.observe('vitals'));
      expect(latencyCheck.check(state)).toMatchObject({ known: true, broken: [] });
    }));

  it('does not time out a Redis connection or command', () =>
    withServers(async (servers) => {
      const { address } = await servers.start();
      const connection = createRedisConnection({ address, getCredentials: () => [{}], timeoutMs: TIMEOUT_MS });
      const replies = [await duringStall(connection.send(['PING'])), await duringStall(connection.send(['PING']))];
      connection.close();
      expect(replies).toMatchObject([{ kind: 'value' }, { kind: 'value' }]);
    }));

  it('does not time out a request to PD or to a store', async () => {
    const server = await serveHttp((_, response) => response.end('ok'));
    const { address } = server;
    const outcomes = await duringStall(
      Promise.all([
        sendHttpRequest({ origin: `http://${address}`, method: 'GET', path: '/', deadlineMs: TIMEOUT_MS }),
        probePort(parseAddress(address), { timeoutMs: TIMEOUT_MS }),
      ]),
    );
    await server.close();
    expect(outcomes).toMatchObject([{ kind: 'answered' }, { kind: 'open' }]);
  });

  it('is not reported as a timeout or as clock skew of a rate limiter node', async () => {
    const status = {
      revision: 'a',
      lately: { allowed: 0, refused: 0, failed: 0, redisCalls: 0 },
      cache: { entries: 0, capacity: 1 },
      changedLimits: [],
    };
    const server = await serveHttp((_, response) => response.end(JSON.stringify({ ...status, clock: Date.now() })));
    const reading = await duringStall(
      observeNode({ name: 'limiter-0', address: server.address, requestMs: TIMEOUT_MS, clock: Date.now }),
    );
    await server.close();
    expect(reading).toMatchObject({ known: true, value: { revision: 'a' } });
    expect(reading.known && hasClockSkew(reading.value as NodeStatus)).toBe(false);
  });

  it('does not hide a server that never responds', async () => {
    const server = await serveUnresponsive();
    const { address } = server;
    const connection = createRedisConnection({
      address,
      getCredentials: () => [{ password: 'x' }],
      timeoutMs: TIMEOUT_MS,
    });
    const outcomes = await duringStall(
      Promise.all([
        sendHttpRequest({ origin: `http://${address}`, method: 'GET', path: '/', deadlineMs: TIMEOUT_MS }),
        connection.send(['PING']),
      ]),
    );
    connection.close();
    await server.close();
    expect(outcomes).toMatchObject([{ kind: 'silent' }, { kind: 'silence', why: 'no response within 500 ms' }]);
  });
});
