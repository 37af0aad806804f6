import pTimeout from 'p-timeout';
import { type Gap, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';

export interface PortQuery<T> {
  /** Kind and address of the port, such as `status 10.0.1.4:20180`. */
  readonly port: string;
  readonly query: () => Promise<Reading<T>>;
  readonly isOpen: (value: T) => boolean;
  /** Time for which an earlier successful response may be reused. If omitted, the port is checked again. */
  readonly goodForMs?: number;
  /** How long to wait for a port that has just failed. After that, the failure is returned with its original time. */
  readonly retryWaitMs?: number;
}

/** The monitor checks a failing port in every sample, so its latest failure is normally younger than this. */
const RECENT_FAILURE_MS = 6_000;

const STAGGER_SLOTS = 10;

/** Tracks which ports have ever responded to Medic. */
export interface PortMemory {
  /** Returns a cached reading without the cost of a promise, because most in a large cluster are cached. */
  query<T>(port: PortQuery<T>): Reading<T> | Promise<Reading<T>>;
}

interface CachedReading {
  readonly reading: Reading<unknown>;
  readonly atMs: number;
  /** This reading expires after the cache lifetime multiplied by this factor. */
  readonly lifetimeFactor: number;
}

/** For this long after a failure, a port is checked in every sample while the problem clears. */
const CACHE_BYPASS_MS = 60_000;

/** Retry interval for a port that has never responded. Each attempt costs a full timeout. */
const RETRY_INTERVAL_MS = 30_000;

/**
 * Creates the port tracker. Some ports are unreachable from outside a cluster, such as a status port on loopback or an
 * internal address. So until a port has responded once, a lack of response counts as a missing reading rather than as a
 * failure of the process. Create one tracker per cluster and keep it across membership changes.
 */
export function createPortMemory(clock: () => number): PortMemory {
  const opened = new Set<string>();
  const good = new Map<string, CachedReading>();
  const troubledAt = new Map<string, number>();
  const failed = new Map<string, Reading<unknown>>();
  let turn = 0;
  const closed = new Map<string, { readonly at: number; readonly gap: Gap }>();

  async function check<T>({ port, query, isOpen }: PortQuery<T>): Promise<Reading<T>> {
    good.delete(port);
    const last = closed.get(port);
    if (last && clock() - last.at < RETRY_INTERVAL_MS) return last.gap;
    const reading = await query();
    if (reading.known && isOpen(reading.value)) {
      opened.add(port);
      closed.delete(port);
      failed.delete(port);
      // Stagger the expiry so that the ports of a large cluster are not all checked in the same sample.
      turn = (turn + 1) % STAGGER_SLOTS;
      const isWary = clock() - (troubledAt.get(port) ?? Number.NEGATIVE_INFINITY) < CACHE_BYPASS_MS;
      if (!isWary)
        good.set(port, { reading, atMs: clock(), lifetimeFactor: (turn + STAGGER_SLOTS / 2) / STAGGER_SLOTS });
    } else {
      troubledAt.set(port, clock());
      if (opened.has(port)) failed.set(port, reading);
    }
    if (!reading.known || opened.has(port)) return reading;
    const never = { at: reading.observedAt, source: reading.source };
    const shut = unavailableGap('the port has never been reachable from where Medic runs', never);
    closed.set(port, { at: clock(), gap: shut });
    return shut;
  }

  return {
    query<T>(request: PortQuery<T>) {
      const { port, goodForMs = 0, retryWaitMs } = request;
      const cached = good.get(port);
      const isFresh = cached && goodForMs > 0 && clock() < cached.atMs + goodForMs * cached.lifetimeFactor;
      if (isFresh) return cached.reading as Reading<T>;
      const failure = failed.get(port) as Reading<T> | undefined;
      if (!retryWaitMs || !failure || clock() - (troubledAt.get(port) ?? 0) > RECENT_FAILURE_MS) return check(request);
      return pTimeout(check(request), { milliseconds: retryWaitMs, fallback: () => failure });
    },
  };
}

/** Port tracker for a lab, where every port is expected to be reachable. */
export const EVERY_PORT_IS_OPEN: PortMemory = { query: ({ query }) => query() };
