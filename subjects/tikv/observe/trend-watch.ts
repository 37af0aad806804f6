import { type Instant, msBetween } from '../../../src/domain/ids.js';
import { gap, getValueOrNull, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { doesRespond, isResponding } from '../state/lookup.js';
import { hasManyPendingPeers } from '../state/trends.js';
import type { PdLeadership, Regions, ResponseTimes, Scheduling, Store, Trends } from '../state.js';
import { type Counts, createScoreWatch, getListedStores, haveSameValues } from './score-memory.js';

export interface TrendSample {
  readonly at: Instant;
  readonly leadership: Reading<PdLeadership>;
  readonly stores: readonly Store[];
  readonly scheduling?: Pick<Scheduling, 'held'>;
  readonly regions?: Pick<Regions, 'pendingPeer' | 'total'>;
}

export interface TrendWatchOptions {
  /** Set for a one-off investigation, which has no monitoring history to compare with. */
  readonly isOnDemand?: true;
  /** The usual time between a store's heartbeats. If omitted, they are not timed. */
  readonly storeHeartbeatMs?: number;
}

/** The watch keeps `windowMs` of history, so create one per cluster and reuse it. */
export function createTrendWatch(windowMs: number, options: TrendWatchOptions = {}): (sample: TrendSample) => Trends {
  const trackScoreRises = createScoreWatch(windowMs, options.isOnDemand);
  const trackMaxLeaders = createCountWatch(windowMs);
  const trackResponseTimes = createResponseTimeWatch();
  const trackHeartbeats = createHeartbeatWatch(options.storeHeartbeatMs ?? Infinity);
  let unresponsiveSince: StartTimes = {};
  let shutSince: StartTimes = {};
  let heldSince: StartTimes = {};
  let leaderlessSince: Instant | undefined;
  let pendingSince: Instant | undefined;
  const trackDrainedStops = createDrainedStopWatch(STOP_MEMORY_WINDOWS * windowMs);
  return (observation) => {
    unresponsiveSince = trackUnresponsiveSince(observation, unresponsiveSince, ({ reach }) =>
      mapReading(reach, isResponding),
    );
    shutSince = trackUnresponsiveSince(observation, shutSince, ({ clientPort }) =>
      mapReading(clientPort, ({ kind }) => kind === 'open'),
    );
    heldSince = trackEvictedSince(observation, heldSince);
    const isLed = observation.leadership.known && observation.leadership.value.leader !== null;
    leaderlessSince = isLed ? undefined : (leaderlessSince ?? observation.at);
    const { regions } = observation;
    if (regions?.pendingPeer.known)
      pendingSince = hasManyPendingPeers(regions) ? (pendingSince ?? observation.at) : undefined;
    const drainedStopAt = trackDrainedStops(observation);
    const heartbeatGapsMs = trackHeartbeats(observation);
    return {
      ...(Object.keys(heartbeatGapsMs).length > 0 && { heartbeatGapsMs }),
      ...(Object.keys(drainedStopAt).length > 0 && { drainedStopAt }),
      rises: trackScoreRises(observation),
      mostLeaders: trackMaxLeaders(observation),
      answers: trackResponseTimes(observation),
      deafSince: unresponsiveSince,
      shutSince,
      heldSince,
      ...(leaderlessSince && { leaderlessSince }),
      ...(pendingSince && { pendingSince }),
    };
  };
}

function createCountWatch(windowMs: number): (sample: TrendSample) => Trends['mostLeaders'] {
  let samples: readonly { readonly at: Instant; readonly leaders: Counts }[] = [];
  let reign = '';
  return ({ at, leadership, stores }) => {
    const seen = { at, source: 'leader count history from PD' };
    const listed = getListedStores(stores);
    if (!leadership.known || listed.length === 0) return gap('PD reports no leader counts', seen);
    const { leader, seenSince } = leadership.value;
    // Discard the history when the PD leader changes. A new PD leader starts each store's leader count at zero, which
    // would otherwise look like a loss of region leaders.
    const kept = reign === `${leader} ${seenSince}` ? samples : [];
    reign = `${leader} ${seenSince}`;
    const leaders: Record<string, number> = {};
    for (const { name, pd } of listed) leaders[name] = pd.leaders;
    const oldest = Date.parse(at) - windowMs;
    // If the leader counts have not changed, replace the last history entry instead of adding another, so that an hour
    // without changes needs only one entry.
    const earlier = haveSameValues(kept.at(-1)?.leaders ?? {}, leaders) ? kept.slice(0, -1) : kept;
    samples = [...earlier.filter((sample) => Date.parse(sample.at) >= oldest), { at, leaders }];
    return known(getMaxCounts(samples.map((sample) => sample.leaders)), seen);
  };
}

function getMaxCounts(samples: readonly Counts[]): Counts {
  const maxCounts: Record<string, number> = {};
  for (const sample of samples)
    for (const name of Object.keys(sample)) maxCounts[name] = Math.max(sample[name] ?? 0, maxCounts[name] ?? 0);
  return maxCounts;
}

/**
 * A store's response time is the fastest of this many consecutive responses, which are unlikely to all be slow by
 * chance.
 */
const RESPONSE_WINDOW_SIZE = 6;

interface TimedResponse {
  readonly at: Instant;
  readonly ms: number;
}

function createResponseTimeWatch(): (sample: TrendSample) => Readonly<Record<string, ResponseTimes>> {
  const last = new Map<string, readonly TimedResponse[]>();
  const times = new Map<string, ResponseTimes>();
  return ({ stores }) => {
    for (const { name, reach } of stores) {
      const before = last.get(name) ?? [];
      // A cached response is not a new measurement.
      if (!reach.known || reach.value.kind !== 'answers' || before.at(-1)?.at === reach.observedAt) continue;
      const answers = [...before, { at: reach.observedAt, ms: reach.value.ms }].slice(-RESPONSE_WINDOW_SIZE);
      last.set(name, answers);
      if (answers.length < RESPONSE_WINDOW_SIZE) continue;
      const quickestMs = Math.min(...answers.map(({ ms }) => ms));
      times.set(name, { quickestMs, usualMs: Math.min(quickestMs, times.get(name)?.usualMs ?? Infinity) });
    }
    const byStore: Record<string, ResponseTimes> = {};
    for (const { name } of stores) {
      const found = times.get(name);
      if (found) byStore[name] = found;
    }
    return byStore;
  };
}

const MAX_HEARTBEAT_GAPS = 3;

interface SeenHeartbeat {
  readonly sentAt: Instant;
  readonly firstSeenAt: Instant;
  readonly lastSeenAt: Instant;
  readonly gapsMs: readonly number[];
}

/** A gap counts only if PD was seen to have no newer heartbeat, because a slow poll also misses some. */
function createHeartbeatWatch(usualMs: number): (sample: TrendSample) => NonNullable<Trends['heartbeatGapsMs']> {
  const seen = new Map<string, SeenHeartbeat>();
  return ({ stores }) => {
    const byStore: Record<string, readonly number[]> = {};
    for (const { name, pd } of stores) {
      const sentAt = pd.known && pd.value?.lastHeartbeat;
      if (!pd.known || !sentAt) continue;
      const before = seen.get(name);
      const isLate = before && msBetween(before.firstSeenAt, before.lastSeenAt) > 1.5 * usualMs;
      const latest =
        before?.sentAt === sentAt
          ? before
          : {
              sentAt,
              firstSeenAt: pd.observedAt,
              gapsMs: isLate ? [...before.gapsMs, msBetween(before.sentAt, sentAt)].slice(-MAX_HEARTBEAT_GAPS) : [],
            };
      seen.set(name, { ...latest, lastSeenAt: pd.observedAt });
      if (latest.gapsMs.length > 0) byStore[name] = latest.gapsMs;
    }
    return byStore;
  };
}

type StartTimes = Readonly<Record<string, Instant>>;

/** A port that was not checked, or whose check is unreliable, keeps its previous state. */
function trackUnresponsiveSince(
  { at, stores }: TrendSample,
  before: StartTimes,
  answers: (store: Store) => Reading<boolean>,
): StartTimes {
  const entries: [string, Instant][] = [];
  for (const store of stores) {
    const answer = answers(store);
    if (answer.known && answer.value) continue;
    const since = before[store.name] ?? (answer.known ? at : undefined);
    if (since !== undefined) entries.push([store.name, since]);
  }
  return Object.fromEntries(entries);
}

const STOP_MEMORY_WINDOWS = 2;
/** A killed store keeps its leaders at least this long, because its followers wait for their election timeout. */
const ELECTION_MS = 8_000;

/**
 * A store that stops again while its last stop is remembered gets no new entry, because it may be in a crash loop. That
 * includes a stop with leaders: after such a crash, the store leads nothing, and its next one looks graceful.
 */
function createDrainedStopWatch(memoryMs: number): (sample: TrendSample) => StartTimes {
  let stops: StartTimes = {};
  const lastStopAt = new Map<string, Instant>();
  const running = new Map<string, { readonly at: Instant; readonly leaders: number | undefined }>();
  return ({ at, stores }) => {
    const stopped = stores.flatMap(({ name, reach, pd }) => {
      const [last, leaders] = [running.get(name), getValueOrNull(pd)?.leaders];
      const isRefused = getValueOrNull(reach)?.kind === 'refused';
      // A store may accept a connection without answering it while it shuts down.
      if (isRefused) running.delete(name);
      else if (last || doesRespond({ reach })) running.set(name, { at, leaders });
      const wasDrained = last && leaders === 0 && (last.leaders === 0 || msBetween(last.at, at) < ELECTION_MS);
      if (!isRefused || !last) return [];
      const before = lastStopAt.get(name);
      lastStopAt.set(name, at);
      return wasDrained && !(before && msBetween(before, at) <= memoryMs) ? [[name, at] as const] : [];
    });
    const kept = Object.entries(stops).filter(([, since]) => msBetween(since, at) <= memoryMs);
    stops = Object.fromEntries([...stopped, ...kept]);
    return stops;
  };
}

function trackEvictedSince({ at, scheduling }: TrendSample, before: StartTimes): StartTimes {
  if (!scheduling?.held.known) return before;
  const ids = scheduling.held.value['evict-leader-scheduler'] ?? [];
  return Object.fromEntries(ids.map((id) => [id, before[id] ?? at]));
}
