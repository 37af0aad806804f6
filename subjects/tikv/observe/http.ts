import { isAscii } from 'node:buffer';
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type RequestOptions,
  request as requestPlainly,
} from 'node:http';
import { request as requestSecurely } from 'node:https';
import { connect } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import { promisify } from 'node:util';
import { gunzip, gunzipSync } from 'node:zlib';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { startTransferTimeout } from '../../../src/host/link.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import { USER_AGENT } from '../../../src/util/http-request.js';

/** Certificates and keys are PEM text. By default, the system CAs are trusted and no credentials are sent. */
export interface HttpAccess {
  readonly tls?: {
    readonly ca?: string;
    readonly cert?: string;
    readonly key?: string;
    /** Name to expect in the server certificate instead of the address's host. */
    readonly servername?: string;
  };
  /** Sent as `Authorization: Bearer`, and never over an unencrypted network connection. */
  readonly token?: string;
}

export interface HttpRequest {
  /** The origin to send the request to, such as `http://127.0.0.1:2379`. */
  readonly origin: string;
  readonly access?: HttpAccess;
  readonly method: HttpCall['method'];
  readonly path: string;
  readonly body?: string;
  /** Timeout for the whole exchange, including connecting. A response that keeps arriving extends it. */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

export type HttpOutcome =
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly body: string;
      readonly ms: number;
      /** The response's `Date` header, which has a resolution of one second. Omitted if the server sent none. */
      readonly date?: string;
    }
  | { readonly kind: 'refused'; readonly why: string }
  /** `connected` is true if a process (or its kernel) accepted the connection and then sent nothing. */
  | { readonly kind: 'silent'; readonly why: string; readonly afterMs: number; readonly connected: boolean }
  | { readonly kind: 'broken'; readonly why: string };

/** Maximum response size. The largest response that Medic requests is the metrics of a large PD. */
const MAX_BODY_BYTES = 64 * 1024 * 1024;
const MAX_CHUNK_BYTES = 4 * 1024 * 1024;
/** A compressed body up to this size takes less CPU to decompress directly than through Node's thread pool. */
const MAX_SYNC_GZIP_BYTES = 64 * 1024;
const gunzipAsync = promisify(gunzip);

/**
 * Sends one request over a new connection. Never throws. A reused connection could mislead in two ways: it can keep
 * working while the port refuses new connections, and it can fail just because a healthy server closed it.
 */
export async function sendHttpRequest(httpRequest: HttpRequest): Promise<HttpOutcome> {
  const startedAt = responsiveNow();
  const wire: ConnectionState = { connected: false, timedOut: false };
  try {
    const { status, headers, bytes } = await exchange(httpRequest, wire);
    const date = headers.date === undefined ? {} : { date: headers.date };
    const body = decode(headers['content-encoding'] === 'gzip' ? await decompress(bytes) : bytes);
    return { kind: 'answered', status, body, ms: getElapsedMs(startedAt), ...date };
  } catch (error) {
    return toFailureOutcome(error, { ...wire, afterMs: getElapsedMs(startedAt) });
  }
}

/** Nearly every response is plain ASCII, in which case the bytes are simply copied. */
const decode = (bytes: Buffer): string => bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');

/** A gzip stream ends with its unpacked size. As the chunk size, it saves dozens of thread pool round trips. */
function decompress(packed: Buffer): Buffer | Promise<Buffer> {
  const size = packed.length >= 4 ? packed.readUInt32LE(packed.length - 4) : 0;
  const chunkSize = Math.min(size, MAX_CHUNK_BYTES) + 1024;
  const options = { chunkSize, maxOutputLength: MAX_BODY_BYTES };
  return packed.length <= MAX_SYNC_GZIP_BYTES ? gunzipSync(packed, options) : gunzipAsync(packed, options);
}

interface ConnectionState {
  connected: boolean;
  timedOut: boolean;
}

interface RawResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
}

/**
 * Sends the request and reads the whole response. Uses Node's built-in HTTP client, which takes half the time of a
 * fuller-featured one. This matters when hundreds of clusters each get several requests per second.
 */
function exchange(httpRequest: HttpRequest, wire: ConnectionState): Promise<RawResponse> {
  const { origin, path, method, body, deadlineMs, signal, access } = httpRequest;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const { protocol, hostname, port, auth } = urlToHttpOptions(new URL(origin));
    const isSecure = protocol === 'https:';
    const options = { protocol, hostname, port, auth, path, method, headers: buildHeaders(httpRequest) };
    const request = isSecure
      ? requestSecurely({ agent: false, ...options, ...access?.tls })
      : requestPlainly({ createConnection, defaultPort: 80, ...options });
    const abort = () => request.destroy(new Error('the request was cancelled'));
    const timeout = startTransferTimeout(() => {
      wire.timedOut = true;
      abort();
    }, deadlineMs);
    signal?.addEventListener('abort', abort, { once: true });
    const settled =
      <T>(settle: (value: T) => void) =>
      (value: T) => {
        timeout.cancel();
        signal?.removeEventListener('abort', abort);
        settle(value);
      };
    const [answered, failed] = [settled(resolve), settled(reject)];
    request.once('socket', (socket) =>
      socket.once(isSecure ? 'secureConnect' : 'connect', () => {
        wire.connected = true;
      }),
    );
    // A request can emit several errors. Only the first counts.
    request.on('error', failed);
    request.once('response', (response) => {
      response.on('data', (chunk: Buffer) => timeout.noteBytes(chunk.length));
      readAll(response, answered, failed);
    });
    request.end(body);
  });
}

/** Opens a TCP connection directly. The alternative, `agent: false`, makes Node create a pool for every request. */
const createConnection = ({ host, port }: RequestOptions) =>
  connect({ host: host ?? undefined, port: Number(port), noDelay: true });

function readAll(
  response: IncomingMessage,
  onEnd: (whole: RawResponse) => void,
  onError: (error: Error) => void,
): void {
  const chunks: Buffer[] = [];
  let length = 0;
  response.on('data', (chunk: Buffer) => {
    length += chunk.length;
    if (length <= MAX_BODY_BYTES) chunks.push(chunk);
    else response.destroy(new Error(`the response is larger than ${MAX_BODY_BYTES / 1024 ** 2} MiB`));
  });
  response.on('error', onError);
  response.on('end', () =>
    onEnd({ status: response.statusCode ?? 0, headers: response.headers, bytes: Buffer.concat(chunks) }),
  );
}

const LOOPBACK = ['127.0.0.1', 'localhost', '[::1]'];

/** The token needs HTTPS or loopback. The origin may be one that PD advertised rather than a configured one. */
function isSecureOrigin(origin: string): boolean {
  const { protocol, hostname } = new URL(origin);
  return protocol === 'https:' || LOOPBACK.includes(hostname);
}

function buildHeaders({ origin, body, access }: HttpRequest): OutgoingHttpHeaders {
  const isSent = access?.token !== undefined && isSecureOrigin(origin);
  return {
    ...USER_AGENT,
    ...(isSent && { authorization: `Bearer ${access.token}` }),
    ...(body === undefined ? { 'accept-encoding': 'gzip' } : { 'content-type': 'application/json' }),
  };
}

interface FailureContext extends Readonly<ConnectionState> {
  readonly afterMs: number;
}

function toFailureOutcome(error: unknown, { connected, afterMs, timedOut }: FailureContext): HttpOutcome {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'ECONNREFUSED') return { kind: 'refused', why: 'connection refused' };
  if (!timedOut) return { kind: 'broken', why: message };
  const failureText = connected ? 'connected, but no answer' : 'no connection';
  return { kind: 'silent', why: `${failureText} within ${afterMs} ms`, afterMs, connected };
}

function getElapsedMs(start: number): number {
  return Math.round(responsiveNow() - start);
}

/**
 * Returns the origin and credentials for a store's status port. If the cluster has certificates, TiKV uses them to
 * serve the status port over TLS. The bearer token is meant for a proxy in front of PD and is not sent to stores.
 */
export const getStatusEndpoint = (address: string, access: HttpAccess = {}): Pick<HttpRequest, 'origin' | 'access'> =>
  access.tls ? { origin: `https://${address}`, access: { tls: access.tls } } : { origin: `http://${address}` };
