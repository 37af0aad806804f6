import { type Instant, msBetween, type Target } from '../../../src/domain/ids.js';
import { listLinkConditions } from '../state/durations.js';
import { listPrimaries, listReplicaSets, listSentinelViews } from '../state/lookup.js';
import type { DataLoss, History, HistoryEvent, RedisState, Server, ServerInfo } from '../state.js';
import { DETECTED_MODES } from '../subject.js';

/** How long events are kept. A loss of data is reported for this long. */
const EVENT_RETENTION_MS = 3_600_000;
const MAX_EVENTS_PER_KIND = 200;

/** The last sample in which a replica set had one primary that had finished loading. */
interface LastPrimary {
  readonly name: Target;
  readonly info: ServerInfo;
  readonly at: Instant;
}

/** Adds `history` to each state: the events and durations found by comparing it with earlier states. */
export function createHistoryRecorder(isOnDemand?: true): (state: RedisState) => RedisState {
  const primaries = new Map<Target, LastPrimary>();
  let previous: RedisState | null = null;
  return (state) => {
    // An investigation and routine monitoring can sample the cluster at the same time, so samples can arrive out of
    // order. Do not record a sample that is older than the previous one, because it would look as if a change had been
    // reversed.
    if (previous && state.at < previous.at) return { ...state, history: previous.history };
    const { startedAt = state.at, since = {}, events = [] } = previous?.history ?? {};
    const before = new Map(previous?.servers.map((server) => [server.name, server]));
    const added = [
      ...state.servers.flatMap((server) => listServerEvents(server, before.get(server.name), state.at)),
      ...listReplicaSets(state).flatMap((set) => trackPrimary(state, set, primaries)),
    ];
    const history: History = { startedAt, isOnDemand, since, events: pruneEvents([...events, ...added], state.at) };
    const keys = listConditions({ ...state, history });
    previous = {
      ...state,
      history: { ...history, since: Object.fromEntries(keys.map((key) => [key, since[key] ?? state.at])) },
    };
    return previous;
  };
}

const listConditions = (state: RedisState): readonly string[] => [
  ...listLinkConditions(state),
  ...DETECTED_MODES.flatMap((mode) => mode.listConditions(state)),
];

/** Each kind has its own maximum count, so that a flapping link cannot push out a data loss event. */
function pruneEvents(events: readonly HistoryEvent[], now: Instant): readonly HistoryEvent[] {
  const recent = events.filter(({ at }) => msBetween(at, now) < EVENT_RETENTION_MS);
  const kinds = new Set(recent.map(({ kind }) => kind));
  return [...kinds].flatMap((kind) => recent.filter((event) => event.kind === kind).slice(-MAX_EVENTS_PER_KIND));
}

function listServerEvents({ name, info }: Server, previous: Server | undefined, at: Instant): readonly HistoryEvent[] {
  if (!info.known) return [];
  const before = previous?.before;
  const hasRestarted = before && before.runId !== info.value.runId;
  const hasLostLink = info.value.primary?.isUp === false && before?.primary?.isUp !== false;
  const hasServedSync = before && info.value.counts.fullSyncs > before.counts.fullSyncs;
  return [
    ...(hasServedSync ? [{ kind: 'full-sync', at, server: name } as const] : []),
    ...(hasRestarted ? [{ kind: 'restart', at, server: name } as const] : []),
    ...(hasLostLink ? [{ kind: 'link-down', at, server: name } as const] : []),
  ];
}

/** Detects failovers and data loss since the recorded primary, and records the current one in `primaries`. */
function trackPrimary(state: RedisState, set: Target, primaries: Map<Target, LastPrimary>): readonly HistoryEvent[] {
  const primary = findActingPrimary(state, set);
  if (!primary?.info.known || primary.info.value.isLoading) return [];
  const now = { name: primary.name, info: primary.info.value, at: state.at };
  const last = primaries.get(set);
  primaries.set(set, now);
  if (!last || last.info.runId === now.info.runId) return [];
  return [
    ...(last.name === now.name ? [] : [{ kind: 'failover', at: now.at, server: now.name, set } as const]),
    ...findDataLoss(last, now),
  ];
}

/** An old primary keeps its role for a while after a failover, so all Sentinels must agree on the primary. */
function findActingPrimary(state: RedisState, set: Target): Server | undefined {
  const all = listPrimaries(state, set);
  const views = listSentinelViews(state, set);
  const acting = all.filter(({ name }) => views.every(({ primary }) => primary === name));
  return acting.length === 1 ? acting[0] : undefined;
}

/** Minimum number of keys needed to detect data loss. With fewer, ordinary deletions could look like a loss. */
const MIN_KEYS = 10;
/**
 * Keys with an expiry are expected to survive between two samples only if their average TTL is at least this many times
 * the interval between the samples.
 */
const MIN_TTL_PER_GAP = 10;

/** Reports data loss if fewer than half of the expected keys remain after a restart or failover. */
function findDataLoss(last: LastPrimary, now: LastPrimary): readonly DataLoss[] {
  const { keys, expiring, details, memory, replicas } = last.info;
  // Do not report lost keys for a pure cache: a server that may evict any key and has no replicas or AOF.
  if (memory.policy.startsWith('allkeys') && replicas.length === 0 && !last.info.persistence.isAofOn) return [];
  const mayHaveExpired = (details?.averageTtlMs ?? 0) < MIN_TTL_PER_GAP * msBetween(last.at, now.at);
  const expected = mayHaveExpired ? keys - expiring : keys;
  if (expected < MIN_KEYS || now.info.keys >= expected / 2) return [];
  const { at, name: server } = now;
  return [{ kind: 'data-loss', at, server, previousPrimary: last.name, keysBefore: keys, keysAfter: now.info.keys }];
}
