import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { countStallsDuring, responsiveNow } from '../../../src/host/responsive-clock.js';
import { quantile } from '../../../src/util/statistics.js';
import type { Probe } from '../state.js';

export interface ProbeClient {
  get(key: string): Promise<ProbeResult<string | null>>;
  put(key: string, value: string): Promise<ProbeResult<unknown>>;
}

/** If the client gave up, the result lists its failed attempts, and the last one identifies the problem. */
export type ProbeResult<T> =
  /** `address` is the address of the store that served the request. */
  | { readonly ok: true; readonly value: T; readonly address: string | null }
  | { readonly ok: false; readonly reason: string; readonly failures: readonly { readonly kind: string }[] };

export interface ServiceProbeOptions {
  readonly client: ProbeClient;
  /** One key per region, reserved for the probe. */
  readonly keys: readonly string[];
  /** Duration of a round, in which every key is tried once. The keys are spread over {@link BATCH_COUNT} batches. */
  readonly roundMs: number;
  /**
   * Maximum number of keys that are probed at the same time. If the limit has been reached when a key is due, that key
   * is skipped for the round. Normally the limit equals the number of keys, so that hung regions do not block the
   * others.
   */
  readonly inFlight: number;
  readonly clock: () => number;
  readonly getStoreName: (address: string) => string | null;
}

/** Writes and reads test keys in the background, on a timer separate from the health checks. */
export interface ServiceProbe {
  /** A failure counts immediately, but reporting full success requires a recent attempt for every key. */
  reading(): Reading<Probe>;
  /** Stops starting new attempts. Those in flight end when their client closes. */
  close(): void;
}

interface ProbeAttempt {
  readonly at: number;
  readonly ms: number;
  /** Kind of failure, or `null` if the key was written and read back. */
  readonly failure: string | null;
  /** The store that served the read, or `null` if none did. */
  readonly store: string | null;
}

type Outcome = Pick<ProbeAttempt, 'failure' | 'store'>;

/**
 * Number of batches per round. The keys in a batch are sent together, so the stores can combine their network messages
 * and disk syncs. That halves the load on a lab compared with sending one key at a time.
 */
const BATCH_COUNT = 4;
/** Number of rounds after which a key's last attempt is stale. */
const STALE_ROUNDS = 5;

export function startServiceProbe(options: ServiceProbeOptions): ServiceProbe {
  const { keys, roundMs, inFlight, clock } = options;
  const tried = new Map<string, ProbeAttempt>();
  const underWay = new Set<string>();
  const startedAt = clock();
  const perTurn = Math.ceil(keys.length / BATCH_COUNT);
  let next = 0;

  const start = (key: string) => {
    if (underWay.has(key) || underWay.size >= inFlight) return;
    underWay.add(key);
    void countStallsDuring(probeKey(options, key))
      .then((result) => tried.set(key, result))
      .finally(() => underWay.delete(key));
  };
  const timer = setInterval(
    () => {
      for (const key of keys.slice(next, next + perTurn)) start(key);
      next = next + perTurn < keys.length ? next + perTurn : 0;
    },
    roundMs / Math.ceil(keys.length / perTurn),
  );

  return {
    reading() {
      const now = clock();
      const seen = { at: instant(now), source: 'probe' };
      const fresh = [...tried.values()].filter(({ at }) => now - at <= STALE_ROUNDS * roundMs);
      if (fresh.length === keys.length || fresh.some(({ failure }) => failure !== null))
        return known(summarizeAttempts(fresh), seen);
      const age = `${Math.round((now - startedAt) / 1_000)} s after the probe started`;
      return gap(`only ${fresh.length} of ${keys.length} regions have a recent probe result, ${age}`, seen);
    },
    close: () => clearInterval(timer),
  };
}

/** Writes a key and reads it back. An acknowledged write must be readable. */
async function probeKey({ client, clock, getStoreName }: ServiceProbeOptions, key: string): Promise<ProbeAttempt> {
  const startedAt = responsiveNow();
  // A client that throws is broken, but that must not crash the monitoring process.
  const { failure, store } = await writeAndRead(client, key, String(clock())).catch((error: Error) =>
    buildFailure(error.name),
  );
  const ms = Math.round(responsiveNow() - startedAt);
  return { at: clock(), ms, failure, store: store === null ? null : getStoreName(store) };
}

/** Writes a value and reads the key back. `store` in the result is an address rather than a name. */
async function writeAndRead(client: ProbeClient, key: string, value: string): Promise<Outcome> {
  const put = await client.put(key, value);
  if (!put.ok) return buildFailure(getFailureKind(put));
  const got = await client.get(key);
  if (!got.ok) return buildFailure(getFailureKind(got));
  return got.value === null ? buildFailure('write-lost') : { failure: null, store: got.address };
}

const buildFailure = (kind: string): Outcome => ({ failure: kind, store: null });

function getFailureKind({ reason, failures }: Extract<ProbeResult<unknown>, { ok: false }>): string {
  return failures.at(-1)?.kind ?? reason;
}

function summarizeAttempts(tries: readonly ProbeAttempt[]): Probe {
  const kinds = tries.flatMap(({ failure }) => (failure === null ? [] : [failure]));
  const served = tries.filter(({ failure }) => failure === null);
  const times = served.map(({ ms }) => ms);
  return {
    regionsOk: times.length,
    regionsFailed: kinds.length,
    errors: Object.fromEntries([...new Set(kinds)].map((kind) => [kind, kinds.filter((k) => k === kind).length])),
    p50Ms: quantile(times, 0.5),
    p99Ms: quantile(times, 0.99),
    byStore: getMediansByStore(served),
  };
}

function getMediansByStore(served: readonly ProbeAttempt[]): Probe['byStore'] {
  const names = new Set(served.flatMap(({ store }) => store ?? []));
  const getLatencies = (name: string) => served.filter(({ store }) => store === name).map(({ ms }) => ms);
  return Object.fromEntries([...names].map((name) => [name, quantile(getLatencies(name), 0.5) ?? 0]));
}
