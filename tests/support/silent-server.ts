import { type AddressInfo, createServer, type Socket } from 'node:net';

/**
 * Accepts connections and never responds, like a process stopped by SIGSTOP, for which the kernel still accepts
 * connections.
 */
export async function startSilentServer(): Promise<{ address: string; close: () => void }> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const close = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}
