import type { ClientStatsByStore, RequestStats, StoreClientStats, TikvState } from '../state.js';

const MIN_REQUESTS = 20;
/** The failures that a normal leader transfer causes stay below this fraction of requests. */
const FAILING_RATIO = 0.1;
/** Median latency below which a store never counts as slow, because clients would not be affected. */
const SLOW_P50_MS = 30;
/** One lost packet delays a request by TCP's least retransmission timeout, which is 200 ms on Linux. */
const SLOW_P99_MS = 200;
const SLOW_FACTOR = 5;

/** Compares a store's client metrics with their usual values. Returns `null` if they are normal, or too few to judge. */
export function describeClientProblem({ now, usual, servedWhileSlow = 0 }: StoreClientStats): string | null {
  const totalRequests = now.served + now.failed;
  if (Math.max(totalRequests, servedWhileSlow) < MIN_REQUESTS || usual === null) return null;
  if (isFailing(now)) return `${now.failed} of ${totalRequests} requests failed`;
  return describeSlowness({ now, usual });
}

/** Judges one report, however few requests it has. */
export function describeSlowness({ now, usual }: StoreClientStats): string | null {
  if (usual === null) return null;
  if (isSlow(now.p50Ms, usual.p50Ms, SLOW_P50_MS)) return `median latency is ${now.p50Ms} ms`;
  if (isSlow(now.p99Ms, usual.p99Ms, SLOW_P99_MS)) return `p99 latency is ${now.p99Ms} ms`;
  return null;
}

/** Reports that are closer together than this cover mostly the same requests. */
const MIN_REPORT_GAP_MS = 4_500;
/** Allows one normal report between slow ones, because packet loss can spare all of a few requests. */
const MAX_REPORT_GAP_MS = 12_500;

/** A quiet store never has enough requests in one report, so those of a series of slow reports are added up. */
export function createSlownessCounter(): (stores: ClientStatsByStore, nowMs: number) => ClientStatsByStore {
  const series = new Map<string, { readonly served: number; readonly atMs: number }>();
  return (stores, nowMs) => {
    for (const [name, { atMs }] of series) if (nowMs - atMs > MAX_REPORT_GAP_MS) series.delete(name);
    const counted = { ...stores };
    for (const [name, stats] of Object.entries(stores)) {
      if (!describeSlowness(stats)) continue;
      const { served = 0, atMs = Number.NEGATIVE_INFINITY } = series.get(name) ?? {};
      if (nowMs - atMs >= MIN_REPORT_GAP_MS) series.set(name, { served: served + stats.now.served, atMs: nowMs });
      counted[name] = { ...stats, servedWhileSlow: series.get(name)?.served };
    }
    return counted;
  };
}

export const isFailing = ({ served, failed }: RequestStats): boolean =>
  failed > 0 && failed >= FAILING_RATIO * (served + failed);

export const sumRequests = (stores: readonly StoreClientStats[]): Pick<RequestStats, 'served' | 'failed'> => ({
  served: stores.reduce((sum, { now }) => sum + now.served, 0),
  failed: stores.reduce((sum, { now }) => sum + now.failed, 0),
});

const isSlow = (now: number | null, usual: number | null, fromMs: number): boolean =>
  now !== null && now >= fromMs && now >= SLOW_FACTOR * (usual ?? now);

const MAX_STORES_SHOWN = 6;

/**
 * Summarizes the client metrics, for example `clients: tikv-2 4 of 50 fail, p99 900 ms (usually 0, 14 ms); other stores
 * 0 fail, p99 15 ms`. Returns `null` if there is no source of client metrics.
 */
export function summarizeClients({ health: { clients } }: TikvState): string | null {
  if (!clients) return null;
  if (!clients.known) return clients.reason;
  const stores = Object.entries(clients.value);
  const troubled = stores.filter(([, served]) => describeClientProblem(served));
  const others = stores.filter((store) => !troubled.includes(store));
  const p99 = Math.max(...others.flatMap(([, { now }]) => now.p99Ms ?? []), 0);
  const failed = others.reduce((sum, [, { now }]) => sum + now.failed, 0);
  const rest =
    others.length === 0
      ? []
      : [`${troubled.length > 0 ? 'other' : 'all'} stores: ${failed} requests failed, p99 ${p99} ms`];
  return `clients: ${[...troubled.slice(0, MAX_STORES_SHOWN).map(([name, served]) => describeStoreClients(name, served)), ...rest].join('; ')}`;
}

function describeStoreClients(name: string, { now, usual }: StoreClientStats): string {
  const before = usual ? ` (usually ${usual.failed} failed, p99 ${usual.p99Ms ?? '-'} ms)` : '';
  return `${name}: ${now.failed} of ${now.served + now.failed} requests failed, p99 ${now.p99Ms ?? '-'} ms${before}`;
}
