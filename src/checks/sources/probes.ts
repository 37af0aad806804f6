import { connect, isIP, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { TlsTexts } from '../../config/tls-files.js';
import { startTimeout } from '../../host/responsive-clock.js';
import { parseAddress } from '../../subject/address.js';
import { failed, type SourceResult } from './reading.js';

export interface ProbeOptions {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Errors that mean that the port is closed or cannot be reached. Any other error says nothing about the port. */
const CLOSED_PORT_CODES = ['ECONNREFUSED', 'ECONNRESET', 'EHOSTUNREACH', 'ETIMEDOUT'];

export async function probeTcp(address: string, options: ProbeOptions): Promise<SourceResult> {
  const { host, port } = parseAddress(address);
  const socket = connect({ host, port: Number(port) });
  const error = await waitForConnection(socket, 'connect', options);
  socket.destroy();
  if (error && !CLOSED_PORT_CODES.includes(error.code ?? '')) return failed(describeError(error));
  return { kind: 'response', value: { open: error === null, error: error ? describeError(error) : '' } };
}

export interface TlsProbeOptions extends ProbeOptions, TlsTexts {
  readonly serverName?: string;
  readonly nowMs: number;
}

/**
 * Reads a server's certificate. The handshake accepts any certificate, so that an expired or untrusted one can be
 * reported.
 */
export async function probeTls(address: string, options: TlsProbeOptions): Promise<SourceResult> {
  const { host, port } = parseAddress(address);
  const { ca, cert, key, serverName: servername = isIP(host) ? undefined : host } = options;
  const socket = connectTls({ host, port: Number(port), ca, cert, key, servername, rejectUnauthorized: false });
  try {
    const error = await waitForConnection(socket, 'secureConnect', options);
    return error ? failed(describeError(error)) : describeCertificate(socket, options.nowMs);
  } finally {
    socket.destroy();
  }
}

const DAY_MS = 86_400_000;

function describeCertificate(socket: TLSSocket, nowMs: number): SourceResult {
  const certificate = socket.getPeerX509Certificate();
  if (!certificate) return failed('the server sent no certificate');
  const expiresAt = new Date(certificate.validTo);
  const value = {
    daysLeft: (expiresAt.getTime() - nowMs) / DAY_MS,
    expiresAt: expiresAt.toISOString(),
    trusted: socket.authorized,
    error: socket.authorized ? '' : String(socket.authorizationError),
    // A certificate that uses only Subject Alternative Names may have no Subject field.
    subject: (certificate.subject as string | undefined)?.replaceAll('\n', ', ') ?? '',
    issuer: certificate.issuer.replaceAll('\n', ', '),
    fingerprint: certificate.fingerprint256,
    protocol: socket.getProtocol(),
  };
  return { kind: 'response', value };
}

/** Resolves to `null` once the socket is connected, or to the error. */
function waitForConnection(
  socket: Socket,
  event: 'connect' | 'secureConnect',
  { timeoutMs, signal }: ProbeOptions,
): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    const timeout = Object.assign(new Error(`no connection within ${timeoutMs / 1000} s`), { code: 'ETIMEDOUT' });
    const cancelTimeout = startTimeout(() => finish(timeout), timeoutMs);
    const abort = () => finish(new Error('the probe was cancelled'));
    function finish(error: NodeJS.ErrnoException | null): void {
      cancelTimeout();
      signal.removeEventListener('abort', abort);
      resolve(error);
    }
    signal.addEventListener('abort', abort);
    socket.on('error', finish);
    socket.once(event, () => finish(null));
  });
}

function describeError({ code, message }: NodeJS.ErrnoException): string {
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER') return 'the port does not use TLS';
  return code === 'ECONNREFUSED' ? 'connection refused' : message || (code ?? 'the connection failed');
}
