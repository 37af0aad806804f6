import { type ClientHttp2Session, connect, constants } from 'node:http2';
import { loadTikvService, type RegionContext, type RegionErrorMessage } from '../tikvpb.js';

/** A request to one store. It is a write if `value` is set, and otherwise a read. */
export interface RawRequest {
  readonly context: RegionContext;
  readonly key: Buffer;
  readonly value?: Buffer;
}

/**
 * Result of a request. `leader` is the ID of the store that leads the region. `why` is a short failure reason, such as
 * `refused`. `value` is set if a read found the key.
 */
export type RawResult =
  | { readonly kind: 'ok'; readonly value?: Buffer }
  | { readonly kind: 'moved'; readonly leader: string }
  | { readonly kind: 'failed'; readonly why: string };

/** A client for TiKV's native application protocol. It opens one connection per store on demand. */
export interface RawClient {
  request(address: string, ask: RawRequest, timeoutMs: number): Promise<RawResult>;
  close(): void;
}

interface RawReply {
  readonly region_error?: RegionErrorMessage | null;
  readonly error: string;
  readonly value?: Buffer;
}

/** A connection and the time of its last response. */
interface StoreConnection {
  readonly session: ClientHttp2Session;
  heardAt: number;
  lostBy: string | null;
}

/**
 * Creates a gRPC client on Node's built-in HTTP/2 instead of the gRPC library, which uses twice the CPU per request.
 * CPU usage matters because the load generator runs constantly on the same machine as the cluster.
 */
export function createRawClient(): RawClient {
  const { RawGet, RawPut } = loadTikvService();
  if (!RawGet || !RawPut) throw new Error('tikvpb.proto does not define RawGet or RawPut');
  const links = new Map<string, StoreConnection>();

  function linkTo(address: string): StoreConnection {
    const known = links.get(address);
    // Check the session's state directly, because a closed session stays in the map until its close event arrives
    // slightly later.
    if (known && !known.session.closed && !known.session.destroyed) return known;
    const session = connect(`http://${address}`);
    const link: StoreConnection = { session, heardAt: performance.now(), lostBy: null };
    links.set(address, link);
    session.on('error', ({ code }: NodeJS.ErrnoException) => {
      link.lostBy = code === 'ECONNREFUSED' ? 'refused' : 'closed';
    });
    session.on('close', () => {
      if (links.get(address) === link) links.delete(address);
    });
    return link;
  }

  return {
    request(address, rawRequest, timeoutMs) {
      const { path, requestSerialize, responseDeserialize } = rawRequest.value ? RawPut : RawGet;
      const link = linkTo(address);
      const startedAt = performance.now();
      return new Promise((resolve) => {
        const stream = link.session.request({ ...HEADERS, [constants.HTTP2_HEADER_PATH]: path });
        const parts: Buffer[] = [];
        const end = (answer: RawResult) => {
          clearTimeout(timer);
          resolve(answer);
        };
        const timer = setTimeout(() => {
          end({ kind: 'failed', why: 'timeout' });
          stream.close(constants.NGHTTP2_CANCEL);
          // If the connection was silent for the whole request, the store may be unreachable or dead. Drop the
          // connection so that the next request reconnects.
          if (link.heardAt < startedAt) link.session.destroy();
        }, timeoutMs);
        stream.on('data', (part: Buffer) => parts.push(part));
        stream.on('error', () => undefined);
        stream.on('close', () => {
          const body = Buffer.concat(parts);
          if (body.length < GRPC_PREFIX_BYTES) return end({ kind: 'failed', why: link.lostBy ?? 'closed' });
          link.heardAt = performance.now();
          end(toRawResult(responseDeserialize(body.subarray(GRPC_PREFIX_BYTES)) as RawReply));
        });
        stream.end(encodeGrpcFrame(requestSerialize(rawRequest)));
      });
    },
    close() {
      for (const { session } of links.values()) session.destroy();
      links.clear();
    },
  };
}

const HEADERS = {
  [constants.HTTP2_HEADER_METHOD]: 'POST',
  [constants.HTTP2_HEADER_CONTENT_TYPE]: 'application/grpc',
  [constants.HTTP2_HEADER_TE]: 'trailers',
};

/** Length of the gRPC message prefix, which has one compression byte and four length bytes. */
const GRPC_PREFIX_BYTES = 5;

function encodeGrpcFrame(message: Buffer): Buffer {
  const frame = Buffer.alloc(GRPC_PREFIX_BYTES + message.length);
  frame.writeUInt32BE(message.length, 1);
  message.copy(frame, GRPC_PREFIX_BYTES);
  return frame;
}

function toRawResult(reply: RawReply): RawResult {
  const error = reply.region_error;
  if (!error && reply.error) return { kind: 'failed', why: 'error' };
  if (!error) return { kind: 'ok', ...(reply.value?.length ? { value: reply.value } : {}) };
  const leader = error.not_leader?.leader?.store_id;
  if (leader && leader !== '0') return { kind: 'moved', leader };
  if (error.not_leader) return { kind: 'failed', why: 'no-leader' };
  if (error.server_is_busy) return { kind: 'failed', why: 'busy' };
  return { kind: 'failed', why: 'stale' };
}
