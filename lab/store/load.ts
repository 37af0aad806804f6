import type { FailureCounts, FailureKind, RequestResult, StoreClient } from './client.js';
import { regionKey } from './layout.js';

export interface LoadOptions {
  readonly client: StoreClient;
  /**
   * Requests started per second, regardless of whether earlier ones have finished (open loop). Half of them are writes.
   */
  readonly opsPerSecond: number;
  /** Number of regions that the cluster was created with. Requests are spread across them round-robin. */
  readonly regions: number;
}

/** Request outcomes since the load started. */
export interface LoadCounters {
  readonly started: number;
  readonly ok: number;
  /** Failed requests, by the kind of their last failed attempt. */
  readonly failed: FailureCounts;
  /**
   * Failed attempts as counted by the client, including those of requests that later succeeded or are still in flight.
   */
  readonly failedAttempts: FailureCounts;
  readonly inFlight: number;
  /** Median latency of the last {@link MAX_LATENCY_SAMPLES} successful requests, or `null` before the first one. */
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
}

export interface Load {
  counters(): LoadCounters;
  /** Stops starting requests and waits for those in flight. */
  stop(): Promise<LoadCounters>;
}

/** Number of latency samples retained for the percentiles. */
export const MAX_LATENCY_SAMPLES = 10_000;
/** Number of distinct keys per region, so that a long-running load does not grow the data. */
const KEYS_PER_REGION = 16;
/** Maximum number of in-flight requests. Any more would let the load generator itself overload the cluster. */
const MAX_IN_FLIGHT = 2_000;
const VALUE = 'x'.repeat(128);

/** Starts generating load immediately. */
export function startLoad({ client, opsPerSecond, regions }: LoadOptions): Load {
  const failed: Partial<Record<FailureKind, number>> = {};
  const latencies: number[] = [];
  const inFlight = new Set<Promise<void>>();
  const startedAt = performance.now();
  let started = 0;
  let ok = 0;

  function startDue(): void {
    const due = Math.floor(((performance.now() - startedAt) / 1000) * opsPerSecond);
    for (; started < due; started += 1) {
      if (inFlight.size < MAX_IN_FLIGHT) startOne(started);
      else countFailure(failed, 'ServerIsBusy');
    }
  }

  function startOne(number: number): void {
    const at = performance.now();
    const done = sendRequest(client, number, regions).then((result) => record(result, performance.now() - at));
    inFlight.add(done);
    void done.finally(() => inFlight.delete(done));
  }

  function record({ ok: served, failures }: RequestResult<unknown>, tookMs: number): void {
    if (served) {
      latencies[ok % MAX_LATENCY_SAMPLES] = tookMs;
      ok += 1;
    } else {
      countFailure(failed, failures.at(-1)?.kind ?? 'timeout');
    }
  }

  function counters(): LoadCounters {
    const sorted = latencies.toSorted((a, b) => a - b);
    const at = (share: number) => sorted[Math.ceil(share * sorted.length) - 1] ?? null;
    const failures = { failed: { ...failed }, failedAttempts: client.failedAttempts() };
    return { started, ok, ...failures, inFlight: inFlight.size, p50Ms: at(0.5), p99Ms: at(0.99) };
  }

  const timer = setInterval(startDue, Math.max(5, 1000 / opsPerSecond / 2));
  return {
    counters,
    async stop() {
      clearInterval(timer);
      await Promise.all(inFlight);
      return counters();
    },
  };
}

/**
 * Sends one request of the generated load. The load alternates between writing a key in every region and reading those
 * keys back.
 */
function sendRequest(client: StoreClient, number: number, regions: number): Promise<RequestResult<unknown>> {
  const round = Math.floor(number / regions);
  const key = regionKey(number % regions, `-load-${Math.floor(round / 2) % KEYS_PER_REGION}`);
  return round % 2 === 0 ? client.put(key, `${number}-${VALUE}`) : client.get(key);
}

function countFailure(counts: Partial<Record<FailureKind, number>>, kind: FailureKind): void {
  counts[kind] = (counts[kind] ?? 0) + 1;
}
