import { PROFILES, type Profile } from '../profiles.js';
import { REGIONS_PER_STORE } from '../reads/sample.js';
import { MAX_REGIONS_PER_ROUND } from '../reads/test-reads.js';

/** Polling limits for production clusters. They keep the load on PD low, whatever state it is in. */
export interface PollingBudget {
  /** Cache lifetime for data that changes slowly: region counts, scheduler configuration and PD member start times. */
  readonly everyMs: number;
  /** Origins that an operator configured. Silence from one is a failure even if it has never responded. */
  readonly endpoints: readonly string[];
  /** How long a successful check of a store's port is cached. */
  readonly portsMs: number;
  /** The interval between rounds of test reads, while they are served. */
  readonly readsMs: number;
}

/** Maximum requests per second that routine polling may send to PD, across all its members. */
export const PD_REQUESTS_PER_SECOND = 2;

/** Limits the requests to PD across all clusters. Those that every sample needs are sent even above it. */
const TOTAL_REQUESTS_PER_SECOND = 200;

/**
 * Fraction of the request limit that is budgeted for routine polling. The rest is headroom for once-a-minute requests,
 * and for retries when a PD member does not respond within its share of the timeout.
 */
const SAMPLE_BUDGET_RATIO = 0.93;
const MAX_INTERVAL_MS = 300_000;

/**
 * Estimates the requests per minute that the built-in YAML checks send to PD. There is one for each member's metrics,
 * and 16 more: about twelve reads from the leader, plus the reads that are repeated for an open ticket.
 */
const countCheckRequestsPerMinute = (members: number): number => members + 16;

/** Counts the requests to PD in every poll: the health of each member, the member list and the store list. */
const countPerSampleRequests = (members: number): number => members + 2;
/** One for each member's start time, one for the region count and three for the scheduler configuration. */
const countPeriodicRequests = (members: number): number => members + 4;

/** A larger cluster's stores are checked in rotation, but one with an overdue heartbeat is checked at once. */
const STORES_PER_SAMPLE = 60;
/** Above this, a poll checks only `STORES_PER_SAMPLE / 4` stores, which leaves time to read their metrics. */
const MANY_STORES = 120;
/** Number of stores checked per sample across all clusters that one Medic instance monitors. */
const TOTAL_STORES_PER_SAMPLE = 750;

/** Number of stores that get test reads per sample, across all clusters. Each needs a new connection. */
const TOTAL_READ_STORES_PER_SAMPLE = 300;

export interface GroupSize {
  readonly members: number;
  /** If omitted, the cluster is assumed to have few stores. */
  readonly stores?: number;
  /** Number of clusters that the same process monitors. Defaults to 1. */
  readonly clusters?: number;
  readonly endpoints: readonly string[];
}

/**
 * Computes polling intervals that keep the request rate below {@link PD_REQUESTS_PER_SECOND}, which is possible for up
 * to five PD members. With many clusters, slowly changing data is fetched less often and stores are checked in
 * rotation, so that polling does not starve the rest of the process.
 */
export function computePollingBudget(
  { watch: { sampleMs } }: Profile,
  { members, stores = 0, clusters = 1, endpoints }: GroupSize,
): PollingBudget {
  const perSecond = Math.min(PD_REQUESTS_PER_SECOND, TOTAL_REQUESTS_PER_SECOND / clusters);
  // Always calculate with the production polling interval, so that a sped-up test cluster gets the same number of
  // requests per poll as a real cluster.
  const available = SAMPLE_BUDGET_RATIO * perSecond - countCheckRequestsPerMinute(members) / 60;
  const left = (available * PROFILES.real.watch.sampleMs) / 1_000 - countPerSampleRequests(members);
  const samples = left <= 0 ? Number.POSITIVE_INFINITY : Math.ceil(countPeriodicRequests(members) / left);
  // Subtract half a sample interval, so that a sample that is taken slightly early still refreshes the data.
  const everyMs = Math.min(MAX_INTERVAL_MS, (samples - 0.5) * sampleMs);
  const storesPerSample = stores > MANY_STORES ? STORES_PER_SAMPLE / 4 : STORES_PER_SAMPLE;
  const turns = Math.max(stores / storesPerSample, (clusters * stores) / TOTAL_STORES_PER_SAMPLE);
  const readStores = clusters * Math.min(stores, MAX_REGIONS_PER_ROUND / REGIONS_PER_STORE);
  const readsMs = Math.max(1, Math.ceil(readStores / TOTAL_READ_STORES_PER_SAMPLE)) * sampleMs;
  return { everyMs, endpoints, portsMs: Math.floor(turns) * sampleMs, readsMs };
}
