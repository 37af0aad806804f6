import { connect } from 'node:net';
import { startTimeout } from '../../../src/host/responsive-clock.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { ClientPort } from '../state.js';

export interface PortProbeOptions {
  /** `host:port` */
  readonly address: string;
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

/** Opens a TCP connection and closes it without sending anything. Never throws. */
export function probeClientPort({ address, deadlineMs, signal }: PortProbeOptions): Promise<ClientPort> {
  const { host, port } = parseAddress(address);
  const socket = connect({ host, port: Number(port), signal });
  return new Promise((resolve) => {
    const end = (found: ClientPort) => {
      cancelTimeout();
      socket.destroy();
      resolve(found);
    };
    const cancelTimeout = startTimeout(() => end({ kind: 'silent', afterMs: deadlineMs }), deadlineMs);
    socket.once('connect', () => end({ kind: 'open' }));
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' ? { kind: 'refused' } : { kind: 'broken', why: message }),
    );
  });
}
