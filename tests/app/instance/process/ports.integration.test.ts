import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import { claimPort } from '../../../../app/instance/process/ports.js';

const option = '--temporal-port';

describe('claiming a port', () => {
  it('fails when the requested port is in use', async () => {
    const { port, close } = await startListener();
    await expect(claimPort({ option, preferred: 1, asked: port })).rejects.toMatchObject({
      code: 'MEDIC_PORT_TAKEN',
      message: `port ${port}, requested by --temporal-port, is in use`,
      next: 'Free the port, or omit the option to use the next free one.',
    });
    await close();
  });

  it('takes the next free port if none was requested', async () => {
    const { port, close } = await startListener();
    const claimed = await claimPort({ option, preferred: port });
    expect(claimed.port).toBeGreaterThan(port);
    await close();
  });

  it('never returns the same port twice, even before anything listens on it', async () => {
    const claims = await Promise.all([1, 2, 3, 4].map(() => claimPort({ option, preferred: 17_233 })));
    expect(new Set(claims.map(({ port }) => port)).size).toBe(4);
  });

  it('reuses a released port', async () => {
    const first = await claimPort({ option, preferred: 17_733 });
    first.release();
    const again = await claimPort({ option, preferred: 17_733 });
    expect(again.port).toBe(first.port);
  });
});

async function startListener(): Promise<{ port: number; close: () => Promise<void> }> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const close = () => new Promise<void>((resolve) => server.close(() => resolve()));
  return { port: (server.address() as AddressInfo).port, close };
}
