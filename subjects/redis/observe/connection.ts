import { ErrorReply, RedisClient } from '@redis/client';
import { responsiveNow, startTimeout, withTimeout } from '../../../src/host/responsive-clock.js';
import { addressOf } from '../../../src/subject/address.js';

/** How a server is talked to; absent parts: without. */
export interface RedisAccess {
  readonly username?: string;
  readonly password?: string;
  /** PEM texts; `{}`: TLS with the authorities of the system. */
  readonly tls?: { readonly ca?: string; readonly cert?: string; readonly key?: string; readonly servername?: string };
}

export type Reply =
  | { readonly kind: 'value'; readonly value: unknown; readonly ms: number }
  /** It answers, and says no: `NOPERM User medic has no permissions to run the 'config|get' command`. */
  | { readonly kind: 'error'; readonly text: string; readonly ms: number }
  /** `sent`: it may have got the command all the same. */
  | { readonly kind: 'silence'; readonly why: string; readonly sent: boolean };

/** One server or Sentinel, on one connection that is made anew after it broke. */
export interface Connection {
  /** Never throws. Questions that are asked together travel together. */
  ask(words: readonly string[], options?: AskOptions): Promise<Reply>;
  close(): void;
}

export interface AskOptions {
  /** Absent: that of the connection. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface ConnectionOptions {
  /** `host:port` */
  readonly address: string;
  /** Ways to talk to it, of which the first that it takes is used. Read at each new connection: passwords and certificates change. */
  readonly access: () => readonly RedisAccess[];
  readonly timeoutMs: number;
}

export function connectionTo(options: ConnectionOptions): Connection {
  let opening: Promise<Client> | null = null;
  let client: Client | null = null;

  /** Everybody who asks meanwhile waits for the same connection. */
  function opened(): Promise<Client> {
    if (client?.isReady) return Promise.resolve(client);
    opening ??= open(options)
      .then((fresh) => {
        client = fresh;
        return fresh;
      })
      .finally(() => {
        opening = null;
      });
    return opening;
  }

  function drop(): void {
    if (client?.isOpen) client.destroy();
    client = null;
  }

  return {
    close: drop,
    async ask(words, { timeoutMs = options.timeoutMs, signal } = {}) {
      let sentAt = responsiveNow();
      const ms = () => Math.round(responsiveNow() - sentAt);
      let sent = false;
      let cancelTimeout = () => {};
      try {
        const ready = await opened();
        sent = true;
        sentAt = responsiveNow();
        cancelTimeout = startTimeout(() => ready.destroy(), timeoutMs);
        const inTime = { timeout: undefined, rejectInFlight: true, ...(signal ? { abortSignal: signal } : {}) };
        return { kind: 'value', value: await ready.sendCommand<unknown>(words, inTime), ms: ms() };
      } catch (error) {
        if (error instanceof ErrorReply) return { kind: 'error', text: error.message, ms: ms() };
        // A server that is frozen would keep all later questions waiting behind this one.
        drop();
        return { kind: 'silence', why: signal?.aborted ? 'canceled' : whyOf(error, timeoutMs), sent };
      } finally {
        cancelTimeout();
      }
    },
  };
}

const DEFAULT_PORT = 6379;

type Client = ReturnType<typeof clientFor>;

/** The library's `createClient` builds a new class for each address, which blocks the event loop for 50 ms or more. */
const createClient = RedisClient.factory({ RESP: 2 });

/** `name` and `CLIENT SETINFO` would need rights that a user who only reads has no use for. */
function clientFor(address: string, { tls, ...credentials }: RedisAccess, signal: AbortSignal) {
  const { host, port } = addressOf(address);
  return createClient({
    ...credentials,
    // The factory's type omits `RESP`, but the client reads it from these options.
    ...{ RESP: 2 },
    disableClientInfo: true,
    disableOfflineQueue: true,
    maintNotifications: 'disabled',
    socket: {
      host,
      port: Number(port || DEFAULT_PORT),
      connectTimeout: 0,
      signal,
      reconnectStrategy: false,
      ...(tls ? { ...tls, tls: true } : {}),
    },
  });
}

/** A Sentinel often has another login than the servers, or none. */
async function open(options: ConnectionOptions): Promise<Client> {
  const [first = {}, ...others] = options.access();
  let refusal: unknown;
  for (const access of [first, ...others])
    try {
      return await openAs(options, access);
    } catch (error) {
      if (!(error instanceof ErrorReply)) throw error;
      refusal ??= error;
    }
  throw refusal;
}

function openAs({ address, timeoutMs }: ConnectionOptions, access: RedisAccess): Promise<Client> {
  return withTimeout(timeoutMs, async (timeout) => {
    const client = clientFor(address, access, timeout);
    // Whoever asks hears of it.
    client.on('error', () => {});
    await client.connect().catch((error: unknown) => {
      throw timeout.aborted ? timeout.reason : error;
    });
    return client;
  });
}

function whyOf(error: unknown, timeoutMs: number): string {
  const { name, message, code } = error as NodeJS.ErrnoException;
  if (code === 'ECONNREFUSED') return 'connection refused';
  if (/Timeout|ClientClosed|DisconnectsClient/.test(`${name} ${(error as object).constructor.name}`))
    return `no answer within ${timeoutMs} ms`;
  return message || (code ?? 'the connection broke');
}
