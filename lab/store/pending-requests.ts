import type { RegionError } from './client-protocol.js';

/** Result of one request to a region. A successful write has the value `null`. */
export type RegionResult<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly error: LocalError };

/** Reason why a region did not serve a request. Unlike {@link RegionError}, it names the leader by peer ID. */
export type LocalError =
  | Exclude<RegionError, { kind: 'NotLeader' }>
  | { readonly kind: 'NotLeader'; readonly leaderPeer: number | null };

interface PendingWrite {
  readonly term: number;
  readonly done: (result: RegionResult<null>) => void;
}

interface PendingRead {
  readonly index: number;
  readonly key: string;
  readonly done: (result: RegionResult<string | null>) => void;
}

/** Requests to one region that are waiting for log entries to be applied. */
export interface PendingRequests {
  /** Number of in-flight writes. */
  readonly writes: number;
  /** Waits until the entry at `index` is applied. The write succeeds only if that entry has the given `term`. */
  write(at: { readonly index: number; readonly term: number }): Promise<RegionResult<null>>;
  /** Waits until `index` is applied, and then reads the key. */
  read(at: { readonly index: number; readonly key: string }): Promise<RegionResult<string | null>>;
  /** Completes the write that was waiting for this applied entry. */
  completeWrite(entry: { readonly index: number; readonly term: number }): void;
  /** Completes the reads that were waiting for indexes up to `index`, which must be applied. */
  serveReads(index: number, get: (key: string) => string | null): void;
  /** Fails all pending requests after leadership is lost. The outcome of the pending writes is unknown. */
  failAll(): void;
}

const STALE_COMMAND_RESULT = { ok: false, error: { kind: 'StaleCommand' } } as const;

/** Creates an empty set of pending requests. */
export function createPendingRequests(): PendingRequests {
  const writes = new Map<number, PendingWrite>();
  let reads: PendingRead[] = [];
  return {
    get writes() {
      return writes.size;
    },
    write: ({ index, term }) => new Promise((done) => void writes.set(index, { term, done })),
    read: ({ index, key }) => new Promise((done) => void reads.push({ index, key, done })),
    completeWrite({ index, term }) {
      const waiting = writes.get(index);
      writes.delete(index);
      waiting?.done(waiting.term === term ? { ok: true, value: null } : STALE_COMMAND_RESULT);
    },
    serveReads(applied, get) {
      const ready = reads.filter(({ index }) => index <= applied);
      reads = reads.filter(({ index }) => index > applied);
      for (const { key, done } of ready) done({ ok: true, value: get(key) });
    },
    failAll() {
      for (const { done } of [...writes.values(), ...reads]) done(STALE_COMMAND_RESULT);
      writes.clear();
      reads = [];
    },
  };
}
