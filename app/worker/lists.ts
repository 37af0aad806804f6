import { randomUUID } from 'node:crypto';
import { Hono } from 'hono';
import { writeAtomically } from '../../src/evidence/write-atomically.js';
import { type ListeningServer, serve } from '../../src/util/http-server.js';
import { hasBearerToken } from '../intake/signature.js';
import { type ListsAccess, listsFile, type WorkerLists } from './worker-client.js';

export type ListReaders = { readonly [Name in keyof WorkerLists]: () => Promise<WorkerLists[Name]> };

/**
 * Starts a loopback HTTP server that queries Temporal for this home directory's CLI commands, for example at `GET
 * /running,desks`. This speeds up the commands, because loading the Temporal client takes longer than the query itself.
 * Nothing is cached.
 */
export async function serveLists(home: string, readers: ListReaders): Promise<ListeningServer> {
  const token = randomUUID();
  const app = new Hono()
    .get('*', async (c) => {
      if (!hasBearerToken(c.req.header(), token)) return c.json({}, 401);
      const names = c.req.path.slice(1).split(',');
      const lists = Object.entries(readers).filter(([name]) => names.includes(name));
      return c.json(Object.fromEntries(await Promise.all(lists.map(async ([name, read]) => [name, await read()]))));
    })
    .onError((_, c) => c.json({}, 503));
  const listening = await serve(app, { host: '127.0.0.1', port: 0, description: "the worker's port for CLI requests" });
  const access: ListsAccess = { port: listening.port, token };
  // Ignore a failed write, such as on a full disk. Without the file, the CLI commands query Temporal directly.
  await writeAtomically(listsFile(home), JSON.stringify(access)).catch(() => undefined);
  return listening;
}
