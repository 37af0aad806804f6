import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { MedicError } from '../domain/errors.js';

/** A server that is accepting connections. */
export interface ListeningServer {
  readonly port: number;
  /** Stops the server and closes its open connections. */
  close(): Promise<void>;
}

/**
 * Starts listening. Port 0 selects any free port, and `words` describes the address in the error message.
 *
 * @throws MedicError `MEDIC_PORT_TAKEN` if the port is in use.
 */
export async function listen(
  server: Server,
  { host, port, words }: { readonly host: string; readonly port: number; readonly words: string },
): Promise<ListeningServer> {
  const refusal = (failure: NodeJS.ErrnoException): Error =>
    failure.code === 'EADDRINUSE' ? new MedicError('MEDIC_PORT_TAKEN', `${words} is in use`) : failure;
  await new Promise<void>((resolve, reject) => {
    server.once('error', (failure: NodeJS.ErrnoException) => reject(refusal(failure)));
    server.listen(port, host, resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
