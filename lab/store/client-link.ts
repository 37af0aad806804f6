import { connectLink, type Link } from '../peer-link.js';
import type { ClientReply, ClientRequest, RegionError } from './client-protocol.js';

/** A client request without its ID, which is assigned when the request is sent. */
export type ClientRequestBody =
  | Omit<Extract<ClientRequest, { kind: 'get' }>, 'id'>
  | Omit<Extract<ClientRequest, { kind: 'put' }>, 'id'>;

/**
 * Result of one attempt against one store. `refused` means that nothing is listening. After `timeout` or `closed`, a
 * write may have been applied.
 */
export type Attempt =
  | { readonly kind: 'ok'; readonly value: string | null }
  | RegionError
  | { readonly kind: 'refused' }
  | { readonly kind: 'closed' }
  | { readonly kind: 'timeout' };

/** A client's connections, one per store address, opened on demand. */
export interface ClientLinks {
  request(address: string, request: ClientRequestBody, timeoutMs: number): Promise<Attempt>;
  /** Closes all connections permanently. No new ones are opened afterwards. */
  close(): void;
  isClosed(): boolean;
}

type AttemptResolver = (attempt: Attempt) => void;

interface OpenLink {
  readonly link: Link;
  readonly waiting: Map<number, AttemptResolver>;
}

/** Creates the connection pool. Nothing connects until the first request. */
export function createClientLinks(): ClientLinks {
  const links = new Map<string, OpenLink>();
  let lastId = 0;
  let isClosed = false;

  function linkTo(address: string): OpenLink {
    const known = links.get(address);
    if (known !== undefined) return known;
    const { hostname: host, port } = new URL(`tcp://${address}`);
    const waiting = new Map<number, AttemptResolver>();
    const onFrame = (message: unknown) => resolvePendingRequest(waiting, message as ClientReply);
    const link = connectLink({
      host,
      port: Number(port),
      onFrame,
      onDown: (reason) => {
        links.delete(address);
        for (const done of [...waiting.values()]) done({ kind: reason === 'refused' ? 'refused' : 'closed' });
      },
    });
    const fresh = { link, waiting };
    links.set(address, fresh);
    return fresh;
  }

  return {
    async request(address, request, timeoutMs) {
      if (isClosed) return { kind: 'closed' };
      const { link, waiting } = linkTo(address);
      const id = ++lastId;
      return new Promise((resolve) => {
        const done: AttemptResolver = (attempt) => {
          clearTimeout(timer);
          waiting.delete(id);
          resolve(attempt);
        };
        const timer = setTimeout(() => done({ kind: 'timeout' }), timeoutMs);
        waiting.set(id, done);
        if (link.send({ ...request, id }) === 'dropped') done({ kind: 'closed' });
      });
    },
    close() {
      isClosed = true;
      for (const { link, waiting } of links.values()) {
        link.close();
        for (const done of [...waiting.values()]) done({ kind: 'closed' });
      }
      links.clear();
    },
    isClosed: () => isClosed,
  };
}

function resolvePendingRequest(waiting: ReadonlyMap<number, AttemptResolver>, reply: ClientReply): void {
  waiting.get(reply.id)?.(replyToAttempt(reply));
}

function replyToAttempt(reply: ClientReply): Attempt {
  switch (reply.kind) {
    case 'value':
      return { kind: 'ok', value: reply.value };
    case 'done':
      return { kind: 'ok', value: null };
    case 'error':
      return reply.error;
  }
}
