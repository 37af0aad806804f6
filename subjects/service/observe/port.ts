import { connect } from 'node:net';
import type { Connection } from '../state.js';

/** Opens a TCP connection and closes it again without sending anything. */
export const probePort = (host: string, port: number, timeoutMs: number): Promise<Connection> =>
  new Promise((resolve) => {
    const socket = connect({ host, port });
    const finish = (result: Connection) => {
      clearTimeout(timer);
      socket.destroy();
      resolve(result);
    };
    // If this process was stalled, the timer can fire before the `connect` event of a completed connection is
    // delivered. Waiting one more event loop iteration lets that event arrive first.
    const timer = setTimeout(
      () => setImmediate(() => finish({ kind: 'failed', reason: `no response within ${timeoutMs} ms` })),
      timeoutMs,
    );
    socket.once('connect', () => finish({ kind: 'open' }));
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      finish(
        code === 'ECONNREFUSED'
          ? { kind: 'refused', reason: 'connection refused' }
          : { kind: 'failed', reason: code ?? message },
      ),
    );
  });
