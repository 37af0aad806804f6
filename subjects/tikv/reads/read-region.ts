import { startTimeout } from '../../../src/host/responsive-clock.js';
import type { Peer, ReadResponse, Route } from './request.js';

export type Attempt = ReadResponse | { readonly kind: 'unreached' };

/** Sends one request. It never rejects, and ends by the deadline of the whole read. */
export type SendRead = (route: Route, peer: Peer) => Promise<Attempt>;

export type RegionRead =
  /** `route` has the peer that served, and the epoch that it accepted. */
  | { readonly kind: 'served'; readonly route: Route }
  /** The stores answered, and none served. If they doubt the route, the region may only have moved or merged. */
  | {
      readonly kind: 'failed';
      readonly error: string;
      readonly isRouteDoubted: boolean;
      /** The store that gave the error, unless all of them only said that they are not the leader. */
      readonly storeId?: string;
    }
  /** The region may be serving on one of these stores, from which Medic got no answer. */
  | { readonly kind: 'unreached'; readonly storeIds: readonly string[] };

export interface ReadOptions {
  readonly send: SendRead;
  /** How long the leader may take before the other voters are asked too. */
  readonly hedgeMs: number;
  readonly wasEverReached: (storeId: string) => boolean;
}

/** Enough to ask five voters, and to follow a new leader and a new epoch. */
export const MAX_ATTEMPTS = 8;

const ROUTE_ERRORS = ['region_not_found', 'epoch_not_match', 'store_not_match', 'mismatch_peer_id'];

/**
 * Reads from a region as a client does: from the last known leader, then from the other voters, following what they say
 * about the leader and the epoch. Asking a follower also wakes it, so a hibernated region replaces a dead leader.
 */
export async function readRegion(route: Route, options: ReadOptions): Promise<RegionRead> {
  const asked = new Set<string>();
  const attempts = new Map<string, Attempt>();

  async function ask(known: Route, peer: Peer): Promise<Route | null> {
    const key = `${peer.storeId} ${known.epoch.version}`;
    if (asked.has(key) || asked.size >= MAX_ATTEMPTS) return null;
    asked.add(key);
    const attempt = await options.send(known, peer);
    attempts.set(peer.storeId, attempt);
    if (attempt.kind === 'served') return { ...known, leader: peer };
    if (attempt.kind === 'unreached') return null;
    if (attempt.current) return ask({ ...known, ...attempt.current }, peer);
    return attempt.leader ? ask(known, attempt.leader) : null;
  }

  const first = ask(route, route.leader);
  const served =
    (await waitAtMost(first, options.hedgeMs)) ??
    (await findFirst([first, ...route.voters.map((peer) => ask(route, peer))]));
  return served ? { kind: 'served', route: served } : judgeFailure(attempts, options);
}

function waitAtMost<T>(work: Promise<T | null>, waitMs: number): Promise<T | null> {
  return new Promise((resolve) => {
    const cancel = startTimeout(() => resolve(null), waitMs);
    void work.then(resolve).finally(cancel);
  });
}

const findFirst = <T>(all: readonly Promise<T | null>[]): Promise<T | null> =>
  Promise.any(all.map(async (one) => (await one) ?? Promise.reject(new Error('not served')))).catch(() => null);

/** Only the stores' own answers show that a region fails. Silence alone may be Medic's network. */
function judgeFailure(attempts: ReadonlyMap<string, Attempt>, { wasEverReached }: ReadOptions): RegionRead {
  const errors = [...attempts].flatMap(([storeId, attempt]) =>
    attempt.kind === 'error' ? { ...attempt, storeId } : [],
  );
  const silent = [...attempts].flatMap(([storeId, { kind }]) => (kind === 'unreached' ? storeId : []));
  const silentLeaders = silent.filter((storeId) => errors.some(({ leader }) => leader?.storeId === storeId));
  if (silentLeaders.length > 0) return { kind: 'unreached', storeIds: silentLeaders };
  if (errors.length === 0) return { kind: 'unreached', storeIds: silent };
  // A store that is cut off knows no leader, while a majority that Medic has no access to may have one.
  const hidden = silent.filter((storeId) => !wasEverReached(storeId));
  if (hidden.length > 0 && errors.length <= silent.length) return { kind: 'unreached', storeIds: hidden };
  const { error, storeId } = errors.find((one) => one.error !== 'not_leader') ?? { error: 'not_leader' };
  return { kind: 'failed', error, storeId, isRouteDoubted: errors.some((one) => ROUTE_ERRORS.includes(one.error)) };
}
