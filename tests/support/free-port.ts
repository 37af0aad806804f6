import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { isFree } from '../../app/instance/process/ports.js';

/**
 * Below the ports that Medic's tests claim, those of labs, and the kernel's ephemeral range. The kernel offers a port
 * again as soon as nothing listens on it, so two servers that are still starting could get the same one.
 */
const PORTS = { first: 12_000, end: 17_000 };
/** Medic locks its own ports on 127.0.0.1, and must be able to take one that a test has chosen for it. */
const LOCK_ADDRESS = '127.0.0.2';

/**
 * Finds a free local port. No test gets it again until this process exits, even while nothing listens on it.
 *
 * @param alsoAbove - If nonzero, `port + alsoAbove` must also be free.
 */
export async function findFreePort(alsoAbove = 0): Promise<number> {
  const count = PORTS.end - PORTS.first;
  const start = randomInt(count);
  for (let step = 0; step < count; step += 1) {
    const port = PORTS.first + ((start + step) % count);
    if ((await lock(port)) && (await isFree(port)) && (await isFree(port + alsoAbove))) return port;
  }
  throw new Error(`no port from ${PORTS.first} to ${PORTS.end - 1} is free`);
}

export const findFreePorts = (count: number): Promise<number[]> =>
  Promise.all(Array.from({ length: count }, () => findFreePort()));

/** Binds the UDP port of the same number, which the kernel releases when this process exits. */
function lock(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  return new Promise((resolve) => {
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind({ address: LOCK_ADDRESS, port, exclusive: true }, () => resolve(true));
  });
}
