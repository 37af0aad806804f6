import type { McpServerConfig } from '../config/mcp-server.js';
import type { Env } from '../util/env.js';
import type { McpConnection } from './mcp-connection.js';

export interface McpWaits {
  /** How long a ticket waits for a server that is starting, counted from its start. The server may take longer. */
  readonly startMs: number;
  /** How long a model's turn waits for a server that has just failed, or for one whose tools are known. */
  readonly briefMs: number;
}

export const MCP_WAITS: McpWaits = { startMs: 10_000, briefMs: 2_000 };

const RECENT_FAILURE_MS = 5 * 60_000;
/** The SDK ends a command within 4 s, but never reports that if a child of the command keeps its pipes open. */
const CLOSE_TIMEOUT_MS = 5_000;

/** Keeps one connection to a server, and opens a new one whenever it is needed and there is none. */
export interface McpSession {
  /** Waits for as long as the server may take to start. */
  connect(): Promise<McpConnection>;
  /** Runs `work` once more if the connection was lost. That is safe, because only read-only tools are called. */
  use<T>(work: (connection: McpConnection) => Promise<T>): Promise<T>;
  /** Returns the current tools, or the last known ones if the server is busy. */
  listTools(): Promise<ReturnType<McpConnection['getTools']>>;
  close(): Promise<void>;
}

/** The error of a query or a listing for which there was no connection. */
export class McpUnavailable extends Error {}

interface Attempt {
  readonly connection: Promise<McpConnection>;
  readonly startedMs: number;
}

function createSession(settings: McpServerConfig, env: Env, waits: McpWaits): McpSession {
  let current: (Attempt & { readonly stop: AbortController }) | null = null;
  let failedMs = Number.NEGATIVE_INFINITY;
  let isClosed = false;

  function open(): Attempt {
    if (isClosed) throw new McpUnavailable('Medic has closed the connection');
    if (current) return current;
    const stop = new AbortController();
    // A connection may report closing again after a new one has replaced it.
    const onClose = () => {
      if (current?.stop === stop) current = null;
    };
    // Load the MCP client lazily, so that setups without an MCP server do not wait for it.
    const connection = import('./mcp-connection.js').then(({ connectMcp }) =>
      connectMcp(settings, env, { signal: stop.signal, onClose }),
    );
    connection.then(
      () => (failedMs = Number.NEGATIVE_INFINITY),
      () => {
        failedMs = performance.now();
        onClose();
      },
    );
    current = { connection, stop, startedMs: performance.now() };
    return current;
  }

  async function connectWithin(waitMs: number): Promise<McpConnection> {
    const { connection, startedMs } = open();
    const ready = await waitAtMost(connection, startedMs + waitMs - performance.now()).catch((error: Error) => {
      throw new McpUnavailable(error.message, { cause: error });
    });
    if (ready) return ready;
    throw new McpUnavailable(`it did not respond within ${waitMs / 1000} s`);
  }

  async function use<T>(work: (connection: McpConnection) => Promise<T>, waitMs = waits.startMs): Promise<T> {
    const connection = await connectWithin(waitMs);
    try {
      return await work(connection);
    } catch (error) {
      if (!connection.isLost(error)) throw error;
      await connection.close();
      return work(await connectWithin(waitMs));
    }
  }

  async function refreshTools(connection: McpConnection) {
    // A server that cannot list its tools is dropped, even if nobody is waiting any more. The next use starts afresh.
    const refreshed = connection.refresh().catch(async (error: unknown) => {
      if (!connection.isLost(error)) failedMs = performance.now();
      await connection.close();
      throw error;
    });
    await waitAtMost(refreshed, waits.briefMs);
    return connection.getTools();
  }

  return {
    connect: () => open().connection,
    use,
    listTools: () =>
      use(refreshTools, performance.now() - failedMs < RECENT_FAILURE_MS ? waits.briefMs : waits.startMs),
    async close() {
      isClosed = true;
      if (!current) return;
      const { connection, stop } = current;
      const closed = connection.then((one) => one.close()).catch(() => {});
      // An open connection is closed first, so that this waits for its command to end.
      await waitAtMost(connection, 0).catch(() => {});
      stop.abort();
      await waitAtMost(closed, CLOSE_TIMEOUT_MS);
    },
  };
}

/** Returns `null` if the time is up first. The work goes on. */
function waitAtMost<T>(work: Promise<T>, timeoutMs: number): Promise<T | null> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.max(timeoutMs, 0), null);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

interface SharedSession {
  readonly session: McpSession;
  users: number;
}

const sharedByEnv = new WeakMap<Env, Map<string, SharedSession>>();

/**
 * Joins the session of every service that names the same server, so that one fault on a hundred services starts one
 * process. The session ends when its last user closes it.
 */
export function joinSession(settings: McpServerConfig, env: Env, waits: McpWaits): McpSession {
  const sessions = sharedByEnv.get(env) ?? new Map<string, SharedSession>();
  sharedByEnv.set(env, sessions);
  const key = JSON.stringify([settings.command, settings.env, settings.url, settings.token, settings.headers]);
  const shared = sessions.get(key) ?? { session: createSession(settings, env, waits), users: 0 };
  sessions.set(key, shared);
  shared.users += 1;
  return {
    ...shared.session,
    async close() {
      shared.users -= 1;
      if (shared.users > 0) return;
      sessions.delete(key);
      await shared.session.close();
    },
  };
}
