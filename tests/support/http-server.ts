import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Socket, type Server as TcpServer } from 'node:net';

/** A real server on loopback. */
export interface TestServer {
  /** The server's host and port, such as `127.0.0.1:40123`. */
  readonly address: string;
  readonly origin: string;
  close(): Promise<void>;
}

/** Serves HTTP on a free port. */
export async function serveHttp(listener: RequestListener): Promise<TestServer> {
  const server = createServer(listener);
  return listenOnLoopback(server, () => server.closeAllConnections());
}

/** Accepts connections and never responds, like a stopped process. */
export async function serveUnresponsive(): Promise<TestServer> {
  const sockets = new Set<Socket>();
  const server = createTcpServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
  });
  return listenOnLoopback(server, () => {
    for (const socket of sockets) socket.destroy();
  });
}

/** Returns an address that refuses connections, because its port was just released. */
export async function refusingServer(): Promise<TestServer> {
  const server = await serveUnresponsive();
  await server.close();
  return { ...server, close: async () => undefined };
}

async function listenOnLoopback(server: Server | TcpServer, hangUp: () => void): Promise<TestServer> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    address,
    origin: `http://${address}`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        hangUp();
      }),
  };
}
