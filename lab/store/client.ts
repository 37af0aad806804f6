import { setTimeout as sleep } from 'node:timers/promises';
import { type Attempt, type ClientLinks, type ClientRequestBody, createClientLinks } from './client-link.js';
import { createPdDirectory, type PdEndpoints } from './pd-http.js';
import { type CachedRegion, createRegionCache, type RegionCache } from './region-cache.js';

export interface StoreClientOptions {
  readonly pd: PdEndpoints;
  /** Timeout of one attempt against one store. */
  readonly attemptMs: number;
  /** Overall timeout of a request, including retries. */
  readonly giveUpMs: number;
}

/** Reason why an attempt failed. `no-region` means that PD listed no store to send the request to. */
export type FailureKind = Exclude<Attempt['kind'], 'ok'> | 'no-region';

/** Failure counts by kind. Kinds that never occurred are omitted. */
export type FailureCounts = Readonly<Partial<Record<FailureKind, number>>>;

/** One failed attempt. */
export interface Failure {
  readonly kind: FailureKind;
  /** Address of the store that was contacted, or `null` if none was. */
  readonly address: string | null;
}

/**
 * Result of a request, including its failed attempts. A write may have been applied even if the result is `gave-up`.
 * Because of retries, a write may also be applied more than once.
 */
export type RequestResult<T> =
  /** A successful request. `address` is the store that served it. */
  | { readonly ok: true; readonly value: T; readonly address: string | null; readonly failures: readonly Failure[] }
  | { readonly ok: false; readonly reason: 'gave-up'; readonly failures: readonly Failure[] };

/** Reads and writes keys in the lab's stores, as a TiKV application would. */
export interface StoreClient {
  get(key: string): Promise<RequestResult<string | null>>;
  put(key: string, value: string): Promise<RequestResult<null>>;
  /** Returns the failed attempts of all requests so far, including requests still in flight. */
  failedAttempts(): FailureCounts;
  /** Aborts in-flight requests and fails all later ones. */
  close(): void;
}

/** Initial delay between retries of a request. It doubles each time, up to the maximum. */
const INITIAL_RETRY_DELAY_MS = 20;
const MAX_RETRY_DELAY_MS = 320;
/** Minimum interval between refreshes of the region cache from PD, regardless of how many requests fail. */
const MIN_REFRESH_MS = 500;
/** Maximum number of failures listed in a request's result. Later failures are only counted. */
const MAX_RECORDED_FAILURES = 64;

/**
 * Creates a client that finds leaders through PD's HTTP API, caches them, follows NotLeader hints, and retries until
 * the request times out.
 *
 * @example
 * const client = createStoreClient({ pd: ['http://127.0.0.1:2379'], attemptMs: 2_000, giveUpMs: 15_000 });
 * const result = await client.get(regionKey(7, '-probe'));
 */
export function createStoreClient({ pd, attemptMs, giveUpMs }: StoreClientOptions): StoreClient {
  const links = createClientLinks();
  const directory = createPdDirectory(pd, attemptMs);
  const cache = createRegionCache({ directory, minRefreshMs: MIN_REFRESH_MS, monotonicMs: () => performance.now() });

  const failedAttempts: Partial<Record<FailureKind, number>> = {};

  async function request(key: string, draft: UnroutedRequest): Promise<RequestResult<string | null>> {
    const deadline = performance.now() + giveUpMs;
    const failures: Failure[] = [];
    for (let wait = INITIAL_RETRY_DELAY_MS; ; wait = Math.min(2 * wait, MAX_RETRY_DELAY_MS)) {
      const leftMs = deadline - performance.now();
      if (leftMs <= 0 || links.isClosed()) return { ok: false, reason: 'gave-up', failures };
      const { attempt, address } = await tryOnce({
        key,
        ask: draft,
        cache,
        links,
        timeoutMs: Math.min(attemptMs, leftMs),
      });
      if (attempt.kind === 'ok') return { ok: true, value: attempt.value, address, failures };
      failedAttempts[attempt.kind] = (failedAttempts[attempt.kind] ?? 0) + 1;
      if (failures.length < MAX_RECORDED_FAILURES) failures.push({ kind: attempt.kind, address });
      if (attempt.kind === 'NotLeader' && attempt.hint !== null && wait === INITIAL_RETRY_DELAY_MS) continue;
      await sleep(Math.min(wait, Math.max(0, deadline - performance.now())));
    }
  }

  return {
    get: (key) => request(key, { kind: 'get', key }),
    put: async (key, value) => {
      const result = await request(key, { kind: 'put', key, value });
      return result.ok ? { ...result, value: null } : result;
    },
    failedAttempts: () => ({ ...failedAttempts }),
    close: links.close,
  };
}

/** A request before its region is known. */
type UnroutedRequest =
  | { readonly kind: 'get'; readonly key: string }
  | { readonly kind: 'put'; readonly key: string; readonly value: string };

interface AttemptOptions {
  readonly key: string;
  readonly ask: UnroutedRequest;
  readonly cache: RegionCache;
  readonly links: ClientLinks;
  readonly timeoutMs: number;
}

interface AttemptResult {
  readonly attempt: Attempt | { readonly kind: 'no-region' };
  readonly address: string | null;
}

async function tryOnce({ key, ask, cache, links, timeoutMs }: AttemptOptions): Promise<AttemptResult> {
  const region = await cache.find(key);
  const address = region === null ? undefined : (region.leader ?? pickRandomAddress(region));
  if (region === null || address === undefined) return { attempt: { kind: 'no-region' }, address: null };
  const attempt = await links.request(address, { ...ask, regionId: region.id } satisfies ClientRequestBody, timeoutMs);
  await updateRegionCache({ attempt, region, address, cache });
  return { attempt, address };
}

interface CacheUpdate {
  readonly attempt: Attempt;
  readonly region: CachedRegion;
  readonly address: string;
  readonly cache: RegionCache;
}

async function updateRegionCache({ attempt, region, address, cache }: CacheUpdate): Promise<void> {
  switch (attempt.kind) {
    case 'ok':
      return cache.setLeader(region.id, address);
    case 'ServerIsBusy':
      return;
    case 'NotLeader':
      return cache.setLeader(region.id, attempt.hint?.address ?? null);
    default:
      cache.setLeader(region.id, null);
      await cache.refresh();
  }
}

/** Picks a random store that has a peer of the region, for use when the leader is unknown. */
function pickRandomAddress({ addresses }: CachedRegion): string | undefined {
  return addresses[Math.floor(Math.random() * addresses.length)];
}
