import { responsiveNow } from '../../../src/host/responsive-clock.js';
import type { Address } from '../../../src/subject/address.js';
import type { HttpAccess } from '../observe/http.js';
import { type CallResult, connectToStore, type StoreConnection } from './connection.js';
import { type Attempt, type RegionRead, readRegion } from './read-region.js';
import { decodeReadResponse, encodeRead, type Peer, READ_PATH, type Route } from './request.js';

/** A store of the watched cluster. Medic connects to no other, whatever a response names. */
export interface ReadTarget {
  readonly name: string;
  readonly address: Address;
  /** Set if Medic has just failed to connect to the store's client port, so a read would only wait. */
  readonly whyClosed?: string;
}

/** What Medic knows about its own access to each store, by store ID. */
export interface StoreAccess {
  /** The stores that have ever answered a test read, even with an error. */
  readonly reached: Set<string>;
  /** The stores that did not answer the last one. */
  readonly silent: Map<string, { readonly why: string; readonly atMs: number }>;
}

export interface RoundOptions {
  readonly targets: ReadonlyMap<string, ReadTarget>;
  readonly access: StoreAccess;
  readonly tls: HttpAccess['tls'];
  readonly clusterId: string | undefined;
  /** For the whole round, with all its retries. */
  readonly timeoutMs: number;
  readonly clock: () => number;
}

/** A store logs every failed TLS handshake, so one that has never answered is tried less often. */
const NEVER_REACHED_RETRY_MS = 30_000;

/** Reads from all the regions at once, over one new connection to each store, and updates `options.access`. */
export async function readRound(routes: readonly Route[], options: RoundOptions): Promise<readonly RegionRead[]> {
  const { targets, access, tls, clusterId, timeoutMs, clock } = options;
  const deadline = responsiveNow() + timeoutMs;
  const connections = new Map<string, StoreConnection>();
  let isOver = false;

  async function call(route: Route, peer: Peer): Promise<CallResult> {
    const target = targets.get(peer.storeId);
    if (!target) return { kind: 'unreached', why: 'it is not among the stores that Medic knows' };
    if (target.whyClosed) return { kind: 'unreached', why: target.whyClosed };
    const connection = connections.get(peer.storeId) ?? connectToStore(target.address, tls);
    connections.set(peer.storeId, connection);
    return connection.call(READ_PATH, encodeRead(route, peer, clusterId), Math.max(1, deadline - responsiveNow()));
  }

  async function send(route: Route, peer: Peer): Promise<Attempt> {
    const { storeId } = peer;
    const isKnown = () => access.reached.has(storeId);
    const sinceFailureMs = clock() - (access.silent.get(storeId)?.atMs ?? Number.NEGATIVE_INFINITY);
    if (isOver || (!isKnown() && sinceFailureMs < NEVER_REACHED_RETRY_MS)) return { kind: 'unreached' };
    try {
      const result = await call(route, peer);
      if (result.kind === 'unreached') throw new Error(result.why);
      // Only an answer shows that it is a store, and not a proxy, that keeps Medic waiting.
      if (result.kind === 'timeout' && !isKnown()) throw new Error('no answer in time');
      const response = result.kind === 'timeout' ? TIMEOUT : decodeReadResponse(result.message, route.regionId);
      access.reached.add(storeId);
      access.silent.delete(storeId);
      return response;
    } catch (error) {
      if (!isOver) access.silent.set(storeId, { why: (error as Error).message, atMs: clock() });
      return { kind: 'unreached' };
    }
  }

  const wasEverReached = (storeId: string) => access.reached.has(storeId);
  const reads = await Promise.all(
    routes.map((route) => readRegion(route, { send, hedgeMs: timeoutMs / 3, wasEverReached })),
  );
  isOver = true;
  for (const connection of connections.values()) connection.close();
  return reads;
}

const TIMEOUT: Attempt = { kind: 'error', error: 'timeout' };
