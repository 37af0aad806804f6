import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { writeAtomically } from '../../src/evidence/write-atomically.js';
import { type Listening, listen } from '../../src/telemetry/listen.js';
import type { TicketRow } from '../../workflows/contract.js';
import type { NamedDesk } from '../client/desk-states.js';
import type { Watcher } from '../client/watchers.js';
import { bearsToken } from '../intake/signature.js';

/** What `medic tickets` and `medic status` need of Temporal. */
export interface Lists {
  readonly running: readonly TicketRow[];
  /** Where somebody holds something back. */
  readonly desks: readonly NamedDesk[];
  /** `null`: there is one worker, which tells what it watches. */
  readonly watchers: readonly Watcher[] | null;
}

export type ListReaders = { readonly [Name in keyof Lists]: () => Promise<Lists[Name]> };

/** How they are had, by whoever may read the home. */
export interface ListsAccess {
  readonly port: number;
  readonly token: string;
}

export const listsFile = (home: string): string => join(home, 'lists.json');

/**
 * Asks Temporal for the verbs of this home, at `GET /running,desks` on loopback: they would take longer to load its client than the
 * answer does. Nothing is remembered.
 */
export async function serveLists(home: string, readers: ListReaders): Promise<Listening> {
  const token = randomUUID();
  async function answer({ headers, url = '' }: IncomingMessage): Promise<readonly [status: number, body: object]> {
    if (!bearsToken(headers, token)) return [401, {}];
    const names = url.slice(1).split(',');
    const asked = Object.entries(readers).filter(([name]) => names.includes(name));
    return [
      200,
      Object.fromEntries(await Promise.all(asked.map(async ([name, read]) => [name, await read()] as const))),
    ];
  }
  const server = createServer((request, response) => {
    void answer(request)
      .catch(() => [503, {}] as const)
      .then(([status, body]) =>
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
      );
  });
  const listening = await listen(server, { host: '127.0.0.1', port: 0, words: 'the port for lists' });
  const access: ListsAccess = { port: listening.port, token };
  // With a full disk the verbs ask Temporal themselves.
  await writeAtomically(listsFile(home), JSON.stringify(access)).catch(() => undefined);
  return listening;
}
