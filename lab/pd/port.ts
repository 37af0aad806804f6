import type { Server as HttpServer } from 'node:http';
import { createServer, type Socket } from 'node:net';
import { routeByFirstBytes } from '../first-bytes.js';

export interface PortOptions {
  readonly host: string;
  readonly port: number;
  readonly http: HttpServer;
  /** Receives a gRPC connection with its data still unread. */
  readonly grpc: (socket: Socket) => void;
  /**
   * Until this resolves, connections are accepted but not served. etcd behaves the same way before it has joined its
   * cluster.
   */
  readonly opens: Promise<void>;
}

/** PD's single client port, which serves both HTTP and gRPC. */
export interface ClientPort {
  close(): void;
}

/**
 * Starts listening on the client port.
 *
 * @throws The error from `listen(2)`, usually EADDRINUSE.
 */
export async function openClientPort({ host, port, http, grpc, opens }: PortOptions): Promise<ClientPort> {
  const open = new Set<Socket>();
  const server = createServer({ pauseOnConnect: true }, (socket) => {
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    socket.on('error', () => socket.destroy());
    void opens.then(() => {
      socket.setNoDelay(true);
      routeByFirstBytes(socket, { grpc, other: (plain) => http.emit('connection', plain) });
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, resolve);
  });
  return {
    close: () => {
      server.close();
      for (const socket of open) socket.destroy();
    },
  };
}
