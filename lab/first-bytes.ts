import type { Socket } from 'node:net';

/** Start of the HTTP/2 connection preface. It is unique, so three bytes distinguish gRPC from other protocols. */
const HTTP2_PREFACE_START = Buffer.from('PRI');

export interface ProtocolHandlers {
  /** Handles a gRPC connection, with no bytes consumed. */
  readonly grpc: (socket: Socket) => void;
  /** Handles any other connection, with no bytes consumed. */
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
