import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { until } from '../until.js';

/**
 * Relay script that runs inside the isolated host. Its arguments are the Unix socket to listen on, and the address and
 * port to connect to.
 */
const RELAY = `const net = require('net');
const [socket, host, port] = process.argv.slice(1);
net.createServer((near) => {
  const far = net.connect({ host, port: Number(port), noDelay: true });
  for (const [from, to] of [[near, far], [far, near]]) from.on('error', () => to.destroy()).pipe(to);
}).listen(socket);`;

export interface ForwardOptions {
  /** A path for the Unix socket that joins the two network namespaces. */
  readonly socket: string;
  readonly address: string;
  readonly port: number;
  readonly startInside: (file: string, args: readonly string[]) => void;
}

/**
 * Listens on a loopback port in this process, and relays connections to an address inside an isolated host. Processes
 * in the host cannot use the relay to connect out.
 */
export async function forwardPort({ socket, address, port, startInside }: ForwardOptions) {
  startInside(process.execPath, ['-e', RELAY, socket, address, String(port)]);
  await until(`the relay to ${address}:${port} to listen`, () => existsSync(socket) || undefined);
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect(socket);
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => void server.close() };
}
