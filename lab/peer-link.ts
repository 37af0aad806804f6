import { connect, createServer, type Server, type Socket } from 'node:net';
import { routeByFirstBytes } from './first-bytes.js';
import { createFrameDecoder, encodeFrame } from './frames.js';

/** Result of sending a message. The message is either queued, with no guarantee of delivery, or dropped immediately. */
export type SendResult = 'queued' | 'dropped';

/** One side of an open connection. */
export interface Connection {
  /** Remote `address:port`, for logging. */
  readonly remote: string;
  /** Queues a message. All messages queued in one event loop turn are sent in a single write. */
  send(message: unknown): SendResult;
  /** Closes the connection. Queued messages may be lost. */
  close(): void;
}

/** Options for a listener. Callbacks receive parsed JSON and must validate its shape themselves. */
export interface ListenOptions {
  readonly host: string;
  /** Use 0 to pick a free port, then read it from {@link LinkServer.port}. */
  readonly port: number;
  /** Called for each incoming message. Reply through `connection`. */
  readonly onFrame: (message: unknown, connection: Connection) => void;
  readonly onOpen?: (connection: Connection) => void;
  readonly onClose?: (connection: Connection) => void;
  /**
   * Receives gRPC connections to the same port, with their data still unread. If omitted, the port does not serve gRPC.
   */
  readonly onGrpc?: (socket: Socket) => void;
  /** Maximum size of the send queue in bytes. Defaults to {@link MAX_QUEUED_BYTES}. */
  readonly maxQueuedBytes?: number;
}

/** A listening socket. */
export interface LinkServer {
  readonly port: number;
  /** Stops listening and closes every open connection. */
  close(): Promise<void>;
}

/**
 * Reason why a link is down. `refused` means that nothing is listening, the strongest indication that the process is
 * gone.
 */
export type DownReason = 'refused' | 'closed' | 'error';

export interface LinkOptions {
  readonly host: string;
  readonly port: number;
  readonly onFrame: (message: unknown) => void;
  readonly onUp?: () => void;
  /** Called when the connection breaks or a connection attempt fails. */
  readonly onDown?: (reason: DownReason) => void;
  /** Called when a connection attempt is refused, so that the peer can be reported to Raft as unreachable. */
  readonly reportUnreachable?: () => void;
  /** Called when messages are dropped because the queue was full or the connection broke. */
  readonly onDropped?: (count: number) => void;
  /**
   * Returns the delay before reconnecting, given the number of failures since the link was last up (starting at 1). If
   * omitted, the link connects once and does not retry.
   */
  readonly retryMs?: (failures: number) => number;
  /** Maximum size of the send queue in bytes. Defaults to {@link MAX_QUEUED_BYTES}. */
  readonly maxQueuedBytes?: number;
}

/** The client side of a link, which persists across reconnects. */
export interface Link {
  readonly up: boolean;
  /** Queues a message, even during the first connection attempt. Returns `dropped` while the link is down. */
  send(message: unknown): SendResult;
  /** Closes the connection and stops reconnecting. No further callbacks are called. */
  close(): void;
}

/**
 * Maximum size of the send queue, beyond which messages are dropped. A longer queue means that the peer is not reading,
 * because it is paused or partitioned.
 */
export const MAX_QUEUED_BYTES = 8 * 1024 * 1024;

/**
 * Listens for framed JSON messages.
 *
 * @throws The error from `listen(2)`, usually EADDRINUSE.
 */
export async function listen(options: ListenOptions): Promise<LinkServer> {
  const open = new Set<Socket>();
  const server = createServer((socket) => {
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    if (options.onGrpc === undefined) return accept(socket, options);
    socket.setNoDelay(true);
    // The socket has no other error handler until it is passed to the gRPC or JSON handler.
    socket.on('error', () => socket.destroy());
    routeByFirstBytes(socket, { grpc: options.onGrpc, other: (plain) => accept(plain, options) });
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port, options.host, resolve);
  });
  return { port: getBoundPort(server), close: () => closeServer(server, open) };
}

/** Opens a link and reconnects according to {@link LinkOptions.retryMs}. Callers must tolerate lost messages. */
export function connectLink(options: LinkOptions): Link {
  let failures = 0;
  let closed = false;
  let up = false;
  let timer: NodeJS.Timeout | undefined;
  let outbox = open();

  function open(): Outbox {
    const socket = connect({ host: options.host, port: options.port, noDelay: true });
    const box = createOutbox(socket, options.maxQueuedBytes ?? MAX_QUEUED_BYTES);
    let reason: DownReason = 'closed';
    socket.on('connect', () => {
      up = true;
      failures = 0;
      options.onUp?.();
    });
    readFrames(socket, options.onFrame);
    socket.on('error', (error: NodeJS.ErrnoException) => {
      reason = error.code === 'ECONNREFUSED' ? 'refused' : 'error';
    });
    socket.on('close', () => down(box, reason));
    return box;
  }

  function down(box: Outbox, reason: DownReason): void {
    up = false;
    if (closed) return;
    failures += 1;
    const lost = box.discardPending();
    if (lost > 0) options.onDropped?.(lost);
    if (reason === 'refused') options.reportUnreachable?.();
    options.onDown?.(reason);
    if (options.retryMs === undefined || closed) return;
    timer = setTimeout(() => {
      outbox = open();
    }, options.retryMs(failures));
  }

  return {
    get up() {
      return up;
    },
    send(message) {
      const result = outbox.send(message);
      if (result === 'dropped') options.onDropped?.(1);
      return result;
    },
    close() {
      closed = true;
      clearTimeout(timer);
      outbox.socket.destroy();
    },
  };
}

function accept(socket: Socket, options: ListenOptions): void {
  socket.setNoDelay(true);
  const outbox = createOutbox(socket, options.maxQueuedBytes ?? MAX_QUEUED_BYTES);
  const connection: Connection = {
    remote: `${socket.remoteAddress}:${socket.remotePort}`,
    send: outbox.send,
    close: () => socket.destroy(),
  };
  readFrames(socket, (message) => options.onFrame(message, connection));
  socket.on('error', () => socket.destroy());
  socket.on('close', () => options.onClose?.(connection));
  options.onOpen?.(connection);
}

interface Outbox {
  readonly socket: Socket;
  send(message: unknown): SendResult;
  /** Discards unwritten messages and returns their count. */
  discardPending(): number;
}

function createOutbox(socket: Socket, maxQueuedBytes: number): Outbox {
  let queue: Buffer[] = [];
  let queuedBytes = 0;
  let scheduled: NodeJS.Immediate | undefined;
  const flush = () => {
    scheduled = undefined;
    // While there is no connection, keep messages in the queue instead of writing them to the socket. If they are never
    // sent, the queue then shows how many were lost.
    if (socket.connecting || socket.destroyed) return;
    if (queue.length > 0) socket.write(Buffer.concat(queue));
    queue = [];
    queuedBytes = 0;
  };
  socket.once('connect', flush);
  return {
    socket,
    send(message) {
      if (socket.destroyed || queuedBytes + socket.writableLength > maxQueuedBytes) return 'dropped';
      const frame = encodeFrame(message);
      queue.push(frame);
      queuedBytes += frame.length;
      scheduled ??= setImmediate(flush);
      return 'queued';
    },
    discardPending() {
      if (scheduled !== undefined) clearImmediate(scheduled);
      scheduled = undefined;
      const lost = queue.length;
      queue = [];
      queuedBytes = 0;
      return lost;
    },
  };
}

function readFrames(socket: Socket, onFrame: (message: unknown) => void): void {
  const decode = createFrameDecoder();
  socket.on('data', (chunk) => {
    const messages = decodeOrClose(socket, () => decode(chunk));
    for (const message of messages) onFrame(message);
  });
}

/**
 * Decodes frames, and closes the connection on invalid data. Such data comes from an unrelated client and must not
 * crash the process.
 */
function decodeOrClose(socket: Socket, decode: () => unknown[]): unknown[] {
  try {
    return decode();
  } catch (error) {
    socket.destroy(error instanceof Error ? error : new Error(String(error)));
    return [];
  }
}

function getBoundPort(server: Server): number {
  const address = server.address();
  if (address === null || typeof address === 'string')
    throw new Error('expected the TCP server to have an address with a port');
  return address.port;
}

function closeServer(server: Server, open: ReadonlySet<Socket>): Promise<void> {
  for (const socket of open) socket.destroy();
  return new Promise((resolve) => server.close(() => resolve()));
}
