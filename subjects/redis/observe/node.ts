import { type Instant, instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { type InfoFields, parseInfoFields } from '../../../src/domain/text/redis-info.js';
import type { ObservationTier } from '../../../src/subject/observer.js';
import type { ClusterState, Reachability, RecentCounters, ServerInfo, SettingChange, Settings } from '../state.js';
import { parseClusterState } from './cluster.js';
import type { Connection, Reply } from './connection.js';
import { type CounterWindows, createCounterTracker } from './counter-increases.js';
import { getServerMode, parseServerInfo } from './info.js';
import {
  isDown,
  type MonitoredSetByAddress,
  parseReportedNodes,
  parseSentinelMasters,
  type ReportedNode,
} from './sentinels.js';
import { watchSettings } from './settings-watch.js';

/** The current and remembered data for one address. */
export interface NodeObservation {
  readonly address: string;
  /** The node's kind, or `null` if it has never reported it. */
  readonly kind: 'server' | 'sentinel' | null;
  readonly reach: Reachability;
  readonly info: Reading<ServerInfo>;
  readonly before: ServerInfo | null;
  /** IDs of the replication streams that the node's data comes from. */
  readonly streams: readonly string[];
  readonly lately: RecentCounters | null;
  readonly settings: Reading<Settings>;
  readonly changes: readonly SettingChange[];
  /** The primaries that the node monitors, if it is a Sentinel. */
  readonly watched: Reading<readonly MonitoredSetByAddress[]>;
  /** The Redis Cluster state, if the node is a cluster member. */
  readonly cluster: Reading<ClusterState> | null;
  /** Other nodes that this node reports. */
  readonly names: readonly ReportedNode[];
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

export interface NodePollerOptions {
  readonly kept: StoredNode;
  readonly connection: Connection;
  readonly times: CounterWindows;
  /** Returns milliseconds since the epoch. */
  readonly clock: () => number;
}

/** Creates a poller for one address. */
export function createNodePoller({ kept, connection, times, clock }: NodePollerOptions): NodePoller {
  const { address } = kept;
  const trackCounters = createCounterTracker(times);
  const settings = watchSettings(kept.settings, clock());
  let { kind, before } = kept;
  let streams: readonly string[] = [];
  let usualMs = Number.POSITIVE_INFINITY;
  let silentSince: Instant | null = null;
  const seen = () => ({ at: instant(clock()), source: address });
  const sendCommand = async (signal: AbortSignal | undefined, ...commandArgs: string[]) =>
    connection.send(commandArgs, { signal });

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
    await settings.read(connection, { atMs, isDue: tier === 'placement' });
    const cluster = fields.get('cluster_enabled') === '1' ? await observeCluster(signal) : null;
    return {
      info: known(info, seen()),
      lately: trackCounters(info.runId, { atMs, counts: info.counts }),
      cluster,
      names: [
        ...(info.primary ? [info.primary] : info.replicas).map(({ address: other }) => ({
          address: other,
          isDown: false,
        })),
        ...(cluster?.known
          ? cluster.value.nodes.map((node) => ({ address: node.address, isDown: node.isFailing }))
          : []),
      ],
    };
  }

  async function observeCluster(signal?: AbortSignal): Promise<Reading<ClusterState>> {
    const [info, nodes] = await Promise.all([
      sendCommand(signal, 'CLUSTER', 'INFO'),
      sendCommand(signal, 'CLUSTER', 'NODES'),
    ]);
    if (info.kind !== 'value' || nodes.kind !== 'value')
      return gap(getReplyError(info) ?? getReplyError(nodes) ?? '', seen());
    return known(parseClusterState(String(info.value), String(nodes.value), address), seen());
  }

  const mentions = (reply: Reply, follows?: string): readonly ReportedNode[] =>
    reply.kind === 'value' ? parseReportedNodes(reply.value, { from: address, follows }) : [];

  async function observeSentinel(signal?: AbortSignal) {
    const reply = await sendCommand(signal, 'SENTINEL', 'MASTERS');
    if (reply.kind !== 'value') return { watched: gap(getReplyError(reply) ?? '', seen()) };
    const watched = parseSentinelMasters(reply.value, address);
    const named = watched.flatMap(({ name, address: primary, flags }) => [
      Promise.resolve([{ address: primary, isDown: isDown(flags.join()) }]),
      sendCommand(signal, 'SENTINEL', 'REPLICAS', name).then((replicas) => mentions(replicas, primary)),
      sendCommand(signal, 'SENTINEL', 'SENTINELS', name).then((others) => mentions(others)),
    ]);
    return { watched: known(watched, seen()), names: (await Promise.all(named)).flat() };
  }

  return {
    connection,
    async poll(tier, signal) {
      const reply = await sendCommand(signal, 'INFO');
      const reach = getReachability(reply);
      const fields = reply.kind === 'value' ? parseInfoFields(String(reply.value)) : null;
      if (fields) kind = getServerMode(fields) === 'sentinel' ? 'sentinel' : 'server';
      const silent = gap(getReplyError(reply) ?? 'the node is not a Redis data server', seen());
      const details =
        fields && (kind === 'sentinel' ? await observeSentinel(signal) : await observeServer(fields, tier, signal));
      return {
        address,
        kind,
        reach,
        before,
        streams,
        info: silent,
        lately: null,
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

const getReplyError = (reply: Reply): string | null =>
  reply.kind === 'value' ? null : reply.kind === 'error' ? reply.text : reply.why;

const EMPTY_REPLICATION_ID = /^0*$/;

/**
 * Returns a server's replication IDs. A replica has its primary's ID, and a newly promoted primary also has the one
 * that it followed before.
 */
const getReplicationIds = (fields: InfoFields): readonly string[] =>
  ['master_replid', 'master_replid2'].flatMap((name) => {
    const stream = fields.get(name) ?? '';
    return EMPTY_REPLICATION_ID.test(stream) ? [] : [stream];
  });
