import type { Socket } from 'node:net';

/**
 * Start of the HTTP/2 connection preface. These three bytes are enough to distinguish gRPC from the other protocols.
 */
const HTTP2_PREFACE_START = Buffer.from('PRI');

export interface ProtocolHandlers {
  /** Handles a gRPC connection. No bytes have been consumed from the socket. */
  readonly grpc: (socket: Socket) => void;
  /** Handles a connection that is not gRPC. No bytes have been consumed from the socket. */
  readonly other: (socket: Socket) => void;
}

/**
 * Routes a connection on a port that serves both gRPC and another protocol. Peeks at the first bytes and hands over the
 * socket in paused mode.
 */
export function routeByFirstBytes(socket: Socket, { grpc, other }: ProtocolHandlers): void {
  if (socket.destroyed) return;
  socket.once('readable', () => {
    const first: Buffer | null = socket.read();
    if (first === null) return;
    socket.unshift(first);
    (first.subarray(0, HTTP2_PREFACE_START.length).equals(HTTP2_PREFACE_START) ? grpc : other)(socket);
  });
}
