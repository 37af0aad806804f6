import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2';
import { connect as connectPlainly, isIP } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { startTimeout } from '../../../src/host/responsive-clock.js';
import { type Address, formatAddress } from '../../../src/subject/address.js';
import { USER_AGENT } from '../../../src/util/http-request.js';
import type { HttpAccess } from '../observe/http.js';

export type CallResult =
  | { readonly kind: 'response'; readonly message: Uint8Array }
  /** The server set up the connection, and then did not answer the call in time. */
  | { readonly kind: 'timeout' }
  /** The call failed in the network, in TLS or in gRPC, which says nothing about the store's regions. */
  | { readonly kind: 'unreached'; readonly why: string };

/** A gRPC connection to one store. */
export interface StoreConnection {
  /** Never rejects. */
  call(path: string, message: Uint8Array, timeoutMs: number): Promise<CallResult>;
  /** Also ends the calls that are under way. */
  close(): void;
}

/** One byte says whether the message is compressed, and four give its length. */
const PREFIX_BYTES = 5;
/** The largest expected response describes two regions, with their keys. */
const MAX_RESPONSE_BYTES = 256 * 1024;

/**
 * Connects with Node's own HTTP/2 client. The gRPC library would send the calls to any proxy that the environment
 * names, and does not say whether a call that timed out ever had a connection.
 */
export function connectToStore(address: Address, tls: HttpAccess['tls']): StoreConnection {
  const { host } = address;
  const port = Number(address.port);
  const servername = tls?.servername ?? (isIP(host) ? undefined : host);
  const origin = new URL(`${tls ? 'https' : 'http'}://${formatAddress(address)}`);
  const socket = tls
    ? connectSecurely({ host, port, ...tls, servername, ALPNProtocols: ['h2'] })
    : connectPlainly({ host, port });
  const session = connect(origin, { createConnection: () => socket });
  const state: SessionState = { isEstablished: false, error: null };
  session.once('remoteSettings', () => {
    state.isEstablished = true;
  });
  session.on('error', ({ message }: Error) => {
    state.error ??= message;
  });
  return {
    call: (path, message, timeoutMs) =>
      call(session, state, { path, message, timeoutMs }).catch((error: Error) => ({
        kind: 'unreached',
        why: state.error ?? error.message,
      })),
    close() {
      session.destroy();
      socket.destroy();
    },
  };
}

interface SessionState {
  /** The kernel accepts connections for a frozen process, but only a running one sends its HTTP/2 settings. */
  isEstablished: boolean;
  error: string | null;
}

interface Call {
  readonly path: string;
  readonly message: Uint8Array;
  readonly timeoutMs: number;
}

function call(session: ClientHttp2Session, state: SessionState, { path, message, timeoutMs }: Call) {
  return new Promise<CallResult>((resolve, reject) => {
    const stream = session.request({
      ...USER_AGENT,
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const cancelTimeout = startTimeout(() => {
      resolve(state.isEstablished ? { kind: 'timeout' } : { kind: 'unreached', why: 'no gRPC connection in time' });
      stream.close(constants.NGHTTP2_CANCEL);
    }, timeoutMs);
    let body = Buffer.alloc(0);
    let status: IncomingHttpHeaders[string];
    const noteStatus = (headers: IncomingHttpHeaders) => {
      status = headers['grpc-status'] ?? status;
    };
    stream.on('response', noteStatus).on('trailers', noteStatus).on('error', reject);
    stream.on('data', (chunk: Buffer) => {
      body = Buffer.concat([body, chunk]);
      if (body.length > MAX_RESPONSE_BYTES) stream.destroy(new Error('the response is larger than 256 KiB'));
    });
    stream.on('close', () => {
      cancelTimeout();
      if (status !== '0') return reject(new Error(status ? `gRPC status ${status}` : 'no gRPC response'));
      const isWhole = body.length >= PREFIX_BYTES && body.readUInt32BE(1) === body.length - PREFIX_BYTES;
      if (!isWhole || body[0] !== 0) return reject(new Error('the gRPC response is not one uncompressed message'));
      resolve({ kind: 'response', message: body.subarray(PREFIX_BYTES) });
    });
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(message.length, 1);
    stream.end(Buffer.concat([prefix, message]));
  });
}
