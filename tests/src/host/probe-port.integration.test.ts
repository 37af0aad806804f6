import { getEventListeners } from 'node:events';
import { createServer, type Server } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { probePort } from '../../../src/host/probe-port.js';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function startListener(): Promise<{ address: { host: string; port: number }; server: Server }> {
  const server = createServer((socket) => socket.on('error', () => undefined));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const bound = server.address();
  if (bound === null || typeof bound === 'string') throw new Error('no TCP address');
  return { address: { host: '127.0.0.1', port: bound.port }, server };
}

describe('a TCP probe', () => {
  it('reports a port that accepts connections as open, even if it sends no data', async () => {
    const { address } = await startListener();
    expect(await probePort(address, { timeoutMs: 2_000 })).toEqual({ kind: 'open' });
  });

  it('reports a refused connection when nothing is listening', async () => {
    const { address, server } = await startListener();
    await new Promise((resolve) => server.close(resolve));
    expect(await probePort(address, { timeoutMs: 2_000 })).toEqual({ kind: 'refused' });
  });

  it('leaves no listener on the signal', async () => {
    const { address } = await startListener();
    const { signal } = new AbortController();
    await probePort(address, { timeoutMs: 2_000, signal });
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  it('ends when it is cancelled while connecting', async () => {
    const { address } = await startListener();
    const controller = new AbortController();
    const result = probePort(address, { timeoutMs: 2_000, signal: controller.signal });
    controller.abort();
    expect(await result).toMatchObject({ kind: 'broken' });
  });

  it('ends when it is cancelled', async () => {
    const { address } = await startListener();
    expect(await probePort(address, { timeoutMs: 2_000, signal: AbortSignal.abort() })).toMatchObject({
      kind: 'broken',
    });
  });
});
