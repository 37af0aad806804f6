import { type AddressInfo, createServer } from 'node:net';

/**
 * Finds a free local port.
 *
 * @param alsoAbove - If nonzero, `port + alsoAbove` must also be free.
 */
export async function findFreePort(alsoAbove = 0): Promise<number> {
  for (;;) {
    const port = await tryPort(0);
    if (port !== null && (alsoAbove === 0 || (await tryPort(port + alsoAbove)) !== null)) return port;
  }
}

/** Returns the port if it is free, or `null` if it is in use or out of range. Pass 0 for any free port. */
async function tryPort(wanted: number): Promise<number | null> {
  if (wanted > 65_535) return null;
  const server = createServer();
  const isFree = new Promise<boolean>((resolve) => {
    server.once('listening', () => resolve(true)).once('error', () => resolve(false));
  });
  server.listen(wanted, '127.0.0.1');
  if (!(await isFree)) return null;
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}
