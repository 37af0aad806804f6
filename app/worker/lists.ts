import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { writeAtomically } from '../../src/evidence/write-atomically.js';
import { type ListeningServer, listen } from '../../src/telemetry/listen.js';
import type { TicketRow } from '../../workflows/contract.js';
import type { NamedDispatcher } from '../client/dispatcher-states.js';
import type { Watcher } from '../client/watchers.js';
import { hasBearerToken } from '../intake/signature.js';

/** The data that `medic tickets` and `medic status` need from Temporal. */
export interface WorkerLists {
  readonly running: readonly TicketRow[];
  /** The status of each service that has a freeze or a maintenance window. */
  readonly desks: readonly NamedDispatcher[];
  /**
   * The worker that monitors each service. `null` if there is only one worker, which reports its monitored services
   * itself.
   */
  readonly watchers: readonly Watcher[] | null;
}

export type ListReaders = { readonly [Name in keyof WorkerLists]: () => Promise<WorkerLists[Name]> };

/**
 * Port and token of the worker's list server, which CLI commands query instead of Temporal. Anyone who can read the
 * home directory can read the port and token.
 */
export interface ListsAccess {
  readonly port: number;
  readonly token: string;
}

export const listsFile = (home: string): string => join(home, 'lists.json');

/**
 * Starts a loopback HTTP server that queries Temporal for this home directory's CLI commands, for example at `GET
 * /running,desks`. This speeds up the commands, because loading the Temporal client takes longer than the query itself.
 * Nothing is cached.
 */
export async function serveLists(home: string, readers: ListReaders): Promise<ListeningServer> {
  const token = randomUUID();
  async function answer({ headers, url = '' }: IncomingMessage): Promise<readonly [status: number, body: object]> {
    if (!hasBearerToken(headers, token)) return [401, {}];
    const names = url.slice(1).split(',');
    const selectedReaders = Object.entries(readers).filter(([name]) => names.includes(name));
    return [
      200,
      Object.fromEntries(await Promise.all(selectedReaders.map(async ([name, read]) => [name, await read()] as const))),
    ];
  }
  const server = createServer((request, response) => {
    void answer(request)
      .catch(() => [503, {}] as const)
      .then(([status, body]) =>
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
      );
  });
  const listening = await listen(server, { host: '127.0.0.1', port: 0, words: "the worker's port for CLI requests" });
  const access: ListsAccess = { port: listening.port, token };
  // Ignore a failed write, such as on a full disk. Without the file, the CLI commands query Temporal directly.
  await writeAtomically(listsFile(home), JSON.stringify(access)).catch(() => undefined);
  return listening;
}
