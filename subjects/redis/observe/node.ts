import { type Instant, instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { type InfoFields, parseInfoFields } from '../../../src/domain/text/redis-info.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import { listLargestClients, shouldListClients } from '../state/clients.js';
import { isOnline, SYNC_WINDOW_SAMPLES } from '../state/replication.js';
import type {
  ClientBuffer,
  ClusterState,
  ClusterView,
  Counts,
  Reachability,
  RecentCounters,
  ServerInfo,
  SettingChange,
  Settings,
} from '../state.js';
import { REFUSALS } from '../state.js';
import { parseClusterState, parseClusterView } from './cluster.js';
import type { Connection, Reply } from './connection.js';
import { getServerMode, parseServerInfo } from './info.js';
import {
  isDown,
  type MonitoredSetByAddress,
  parseReportedNodes,
  parseSentinelMasters,
  type ReportedNode,
} from './sentinels.js';
import { watchSettings } from './settings-watch.js';

interface Sample {
  readonly atMs: number;
  readonly counts: Counts;
}

/** Tracks how much one server's counters have increased. The counters reset when its process restarts. */
function createCounterTracker(sampleMs: number) {
  // Full syncs need a longer window, because each takes a while and repeated syncs are only apparent over time.
  const [countsMs, syncsMs] = [2 * sampleMs, SYNC_WINDOW_SAMPLES * sampleMs];
  let samples: readonly Sample[] = [];
  let process = '';
  return (runId: string, { atMs, counts }: Sample): RecentCounters | null => {
    if (runId !== process) samples = [];
    process = runId;
    const before = (ms: number) => (samples.findLast((sample) => sample.atMs <= atMs - ms) ?? samples[0])?.counts;
    const [short, long] = [before(countsMs), before(syncsMs)];
    samples = [...samples.filter((sample) => sample.atMs >= atMs - syncsMs), { atMs, counts }];
    if (!short || !long) return null;
    return {
      ...subtractCounts(short, counts),
      fullSyncs: getIncrease(long.fullSyncs, counts.fullSyncs),
      streamBytes: getIncrease(long.streamBytes, counts.streamBytes),
    };
  };
}

/** Returns a counter's increase. A lower value means that the counter was reset, for example by `CONFIG RESETSTAT`. */
const getIncrease = (before = 0, now = 0): number => (now < before ? now : now - before);

const subtractCounts = (before: Counts, now: Counts): Omit<RecentCounters, 'fullSyncs'> => ({
  evictedKeys: getIncrease(before.evictedKeys, now.evictedKeys),
  rejectedClients: getIncrease(before.rejectedClients, now.rejectedClients),
  authFailures: getIncrease(before.authFailures, now.authFailures),
  writes: getIncrease(before.writes, now.writes),
  refused: Object.fromEntries(
    REFUSALS.map((word) => [word, getIncrease(before.refused[word], now.refused[word])]),
  ) as RecentCounters['refused'],
});

/** The result of polling one server or Sentinel address, including values kept from earlier polls. */
export interface NodeObservation {
  readonly address: string;
  readonly kind: 'server' | 'sentinel' | null;
  readonly reach: Reachability;
  readonly info: Reading<ServerInfo>;
  readonly before: ServerInfo | null;
  /** IDs of the replication streams that the node's data comes from. */
  readonly streams: readonly string[];
  readonly recent: RecentCounters | null;
  readonly settings: Reading<Settings>;
  readonly changes: readonly SettingChange[];
  readonly watched: Reading<readonly MonitoredSetByAddress[]>;
  readonly cluster: Reading<ClusterState> | null;
  /** The other nodes that this node knows of, such as its primary and its replicas. */
  readonly names: readonly ReportedNode[];
  readonly runId?: string;
  readonly isTilted?: boolean;
  readonly clusterView?: ClusterView;
  readonly largestClients?: Reading<readonly ClientBuffer[]>;
}

/** Node data that persists across Medic restarts. */
export interface StoredNode {
  readonly address: string;
  readonly kind: NodeObservation['kind'];
  readonly before: ServerInfo | null;
  readonly settings: Settings | null;
}

export interface NodePoller {
  readonly connection: Connection;
  poll(tier: ObservationTier, signal?: AbortSignal): Promise<NodeObservation>;
}

export function createNodePoller(
  kept: StoredNode,
  connection: Connection,
  sampleMs: number,
  clock: () => number,
): NodePoller {
  const { address } = kept;
  const trackCounters = createCounterTracker(sampleMs);
  const settings = watchSettings(kept.settings, clock());
  let { kind, before } = kept;
  let runId = before?.runId;
  let streams: readonly string[] = [];
  let usualMs = Number.POSITIVE_INFINITY;
  let silentSince: Instant | null = null;
  const seen = () => ({ at: instant(clock()), source: address });

  function getReachability(reply: Reply): Reachability {
    if (reply.kind === 'silence') {
      silentSince ??= instant(clock());
      return { kind: 'silent', why: reply.why, since: silentSince };
    }
    silentSince = null;
    if (reply.kind === 'error') return { kind: 'refuses', why: reply.text };
    usualMs = Math.min(usualMs, reply.ms);
    return { kind: 'answers', ms: reply.ms, usualMs };
  }

  async function observeServer(fields: InfoFields, tier: ObservationTier, signal?: AbortSignal) {
    const info = parseServerInfo(fields, address);
    before = info;
    streams = getReplicationIds(fields);
    const atMs = clock();
    await settings.read(connection, atMs, tier === 'placement');
    const { cluster = null, clusterView } = fields.get('cluster_enabled') === '1' ? await observeCluster(signal) : {};
    return {
      info: known(info, seen()),
      recent: trackCounters(info.runId, { atMs, counts: info.counts }),
      cluster,
      clusterView,
      ...(shouldListClients(info) && { largestClients: await observeClients(signal) }),
      names: listReportedNodes(info, cluster),
    };
  }

  async function observeClients(signal?: AbortSignal): Promise<Reading<readonly ClientBuffer[]>> {
    const reply = await connection.send(['CLIENT', 'LIST'], { signal });
    if (reply.kind !== 'value') return gap(getReplyError(reply) ?? '', seen());
    return known(listLargestClients(String(reply.value)), seen());
  }

  async function observeCluster(signal?: AbortSignal): Promise<Pick<NodeObservation, 'cluster' | 'clusterView'>> {
    const [info, nodes] = await Promise.all([
      connection.send(['CLUSTER', 'INFO'], { signal }),
      connection.send(['CLUSTER', 'NODES'], { signal }),
    ]);
    if (info.kind !== 'value' || nodes.kind !== 'value')
      return { cluster: gap(getReplyError(info) ?? getReplyError(nodes) ?? '', seen()) };
    const cluster = parseClusterState(String(info.value), String(nodes.value), address);
    return { cluster: known(cluster, seen()), clusterView: parseClusterView(String(nodes.value), cluster) };
  }

  async function observeSentinel(fields: InfoFields, signal?: AbortSignal) {
    const isTilted = fields.get('sentinel_tilt') === '1';
    const reply = await connection.send(['SENTINEL', 'MASTERS'], { signal });
    if (reply.kind !== 'value') return { isTilted, watched: gap(getReplyError(reply) ?? '', seen()) };
    const sets = await Promise.all(parseSentinelMasters(reply.value, address).map((set) => addMembers(set, signal)));
    const watched = sets.filter((set) => set !== null);
    if (watched.length < sets.length)
      return { isTilted, watched: gap('the Sentinel did not list its replicas and peers', seen()) };
    const names = watched.flatMap(({ address: primary, flags, members = [] }) => [
      { address: primary, isDown: isDown(flags.join()), isListed: true },
      ...members,
    ]);
    return { isTilted, watched: known(watched, seen()), names };
  }

  /**
   * Asks the Sentinel for a primary's replicas and other Sentinels, and returns `set` with them as its `members`.
   * Returns `null` if either request gets no reply, because a partial list would look as if nodes had been removed.
   */
  async function addMembers(set: MonitoredSetByAddress, signal?: AbortSignal): Promise<MonitoredSetByAddress | null> {
    const [replicas, sentinels] = await Promise.all([
      connection.send(['SENTINEL', 'REPLICAS', set.name], { signal }),
      connection.send(['SENTINEL', 'SENTINELS', set.name], { signal }),
    ]);
    if (replicas.kind === 'silence' || sentinels.kind === 'silence') return null;
    const parse = (reply: Reply, follows?: string) =>
      reply.kind === 'value' ? parseReportedNodes(reply.value, { from: address, follows }) : [];
    return { ...set, members: [...parse(replicas, set.address), ...parse(sentinels)] };
  }

  return {
    connection,
    async poll(tier, signal) {
      const reply = await connection.send(['INFO'], { signal });
      const reach = getReachability(reply);
      const fields = reply.kind === 'value' ? parseInfoFields(String(reply.value)) : null;
      if (fields) kind = getServerMode(fields) === 'sentinel' ? 'sentinel' : 'server';
      runId = fields?.get('run_id') ?? runId;
      const silent = gap(getReplyError(reply) ?? 'the node is not a Redis data server', seen());
      const details =
        fields &&
        (kind === 'sentinel' ? await observeSentinel(fields, signal) : await observeServer(fields, tier, signal));
      return {
        address,
        kind,
        reach,
        before,
        runId,
        streams,
        info: silent,
        recent: null,
        watched: silent,
        cluster: null,
        names: [],
        ...details,
        settings: settings.settings(),
        changes: settings.changes(),
      };
    },
  };
}

const listReportedNodes = (
  { primary, replicas }: ServerInfo,
  cluster: Reading<ClusterState> | null,
): ReportedNode[] => [
  ...(primary ? [{ address: primary.address, isDown: false }] : []),
  ...replicas.map((link) => ({ address: link.address, isDown: false, isOnline: isOnline(link) })),
  ...listClusterMembers(cluster?.known ? cluster.value.nodes : []),
];

function listClusterMembers(nodes: ClusterState['nodes']): readonly ReportedNode[] {
  const addresses = new Map(nodes.map(({ id, address }) => [id, address]));
  return nodes.map(({ address, isFailing, primaryId }) => ({
    address,
    isDown: isFailing,
    isListed: true,
    follows: addresses.get(primaryId ?? ''),
  }));
}

const getReplyError = (reply: Reply): string | null =>
  reply.kind === 'value' ? null : reply.kind === 'error' ? reply.text : reply.why;

const EMPTY_REPLICATION_ID = /^0*$/;

/** A replica has the same ID as its primary. A newly promoted primary also keeps its former primary's ID. */
const getReplicationIds = (fields: InfoFields): readonly string[] =>
  ['master_replid', 'master_replid2'].flatMap((name) => {
    const stream = fields.get(name) ?? '';
    return EMPTY_REPLICATION_ID.test(stream) ? [] : [stream];
  });
