import { quantile } from '../../src/util/statistics.js';

/** The result of one request. */
export interface RequestResult {
  /** Address of the store that the result is attributed to. */
  readonly store: string;
  readonly region: string;
  /** Latency measured from the request's scheduled time, so that it includes queueing. */
  readonly ms: number;
  /** Failure reason, or `null` on success. */
  readonly failure: string | null;
}

/**
 * One store's results in one time window. Latencies cover successful requests only, and are `null` if there were none.
 */
export interface StoreWindowStats {
  readonly served: number;
  readonly failed: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

/** The report that the load generator serves. */
export interface ClientsReport {
  /** Report time in epoch milliseconds. */
  readonly at: number;
  readonly windowMs: number;
  /** Region counts by the outcome of each region's last request. */
  readonly regions: { readonly served: number; readonly failed: number };
  /** Failed requests in the window, by reason. */
  readonly errors: Readonly<Record<string, number>>;
  /**
   * Results keyed by store address. `now` is the latest window, and `usual` is the median over the last ten minutes.
   */
  readonly stores: Readonly<
    Record<string, { readonly now: StoreWindowStats; readonly usual: StoreWindowStats | null }>
  >;
}

/** Counts requests in time windows. Memory use is bounded by the request rate. */
export interface Tally {
  add(ended: RequestResult): void;
  report(): ClientsReport;
}

const WINDOW_MS = 5_000;
/**
 * Number of time windows retained, which covers ten minutes. The baseline is their median, so a fault must last five
 * minutes before it becomes the baseline.
 */
const RETAINED_WINDOWS = 120;

export function createTally(clock: () => number): Tally {
  let recent: (RequestResult & { readonly at: number })[] = [];
  let closedAt = clock();
  const past = new Map<string, StoreWindowStats[]>();

  function closeWindow(now: number): void {
    recent = recent.filter(({ at }) => now - at <= WINDOW_MS);
    if (now - closedAt < WINDOW_MS) return;
    closedAt = now;
    for (const [store, served] of summariseByStore(recent))
      past.set(store, [...(past.get(store) ?? []), served].slice(-RETAINED_WINDOWS));
  }

  return {
    add(ended) {
      const at = clock();
      recent.push({ ...ended, at });
      if (at - closedAt >= WINDOW_MS) closeWindow(at);
    },
    report() {
      const at = clock();
      closeWindow(at);
      const now = summariseByStore(recent);
      const failures = recent.flatMap(({ failure }) => failure ?? []);
      // Later entries overwrite earlier ones, which leaves each region's last outcome.
      const regions = new Map(recent.map(({ region, failure }) => [region, failure]));
      const failed = [...regions.values()].filter((failure) => failure !== null).length;
      return {
        at,
        windowMs: WINDOW_MS,
        regions: { served: regions.size - failed, failed },
        errors: Object.fromEntries(
          [...new Set(failures)].map((why) => [why, failures.filter((one) => one === why).length]),
        ),
        stores: Object.fromEntries(
          [...new Set([...now.keys(), ...past.keys()])]
            .sort()
            .map((store) => [
              store,
              { now: now.get(store) ?? EMPTY_STATS, usual: computeBaseline(past.get(store) ?? []) },
            ]),
        ),
      };
    },
  };
}

const EMPTY_STATS: StoreWindowStats = { served: 0, failed: 0, p50Ms: null, p99Ms: null };

function summariseByStore(ended: readonly RequestResult[]): ReadonlyMap<string, StoreWindowStats> {
  const stores = new Map<string, RequestResult[]>();
  for (const one of ended) {
    const all = stores.get(one.store);
    if (all) all.push(one);
    else stores.set(one.store, [one]);
  }
  return new Map([...stores].map(([store, all]) => [store, summariseResults(all)]));
}

function summariseResults(all: readonly RequestResult[]): StoreWindowStats {
  const times = all.flatMap(({ failure, ms }) => (failure === null ? [ms] : []));
  return {
    served: times.length,
    failed: all.length - times.length,
    p50Ms: getPercentile(times, 0.5),
    p99Ms: getPercentile(times, 0.99),
  };
}

/**
 * Computes a store's baseline from past time windows. Takes the median of each field separately, so the result may not
 * match any actual window.
 */
function computeBaseline(windows: readonly StoreWindowStats[]): StoreWindowStats | null {
  if (windows.length === 0) return null;
  const middle = (pick: (one: StoreWindowStats) => number | null) =>
    getPercentile(
      windows.flatMap((one) => pick(one) ?? []),
      0.5,
    );
  return {
    served: middle(({ served }) => served) ?? 0,
    failed: middle(({ failed }) => failed) ?? 0,
    p50Ms: middle(({ p50Ms }) => p50Ms),
    p99Ms: middle(({ p99Ms }) => p99Ms),
  };
}

function getPercentile(values: readonly number[], share: number): number | null {
  const found = quantile(values, share);
  return found === null ? null : Math.round(found * 10) / 10;
}
