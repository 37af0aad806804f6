import type { Target } from '../../../src/domain/ids.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { formatPreciseAge } from '../../../src/domain/text/age.js';
import type { MissingSource } from '../../../src/subject/sources.js';
import { describeProcessStatus } from '../../shared/processes/status.js';
import { listIfMissing, listIfMissingOnNodes } from '../../shared/verdicts/missing-sources.js';
import type { RedisState, Sentinel, Server } from '../state.js';
import { formatBytes } from './format.js';
import {
  getLastInfo,
  isResponding,
  isUnresponsive,
  listPrimaries,
  listReplicaSets,
  listSentinelViews,
  listServersInSet,
  listVersions,
} from './lookup.js';
import { getWriteRefusal } from './refusals.js';

const MAX_LINES = 12;

/** The summary has at most 12 lines. */
export function summarizeRedisState(state: RedisState): readonly string[] {
  const { servers, sentinels } = state;
  const amiss = [...servers, ...sentinels].filter((node) => !isResponding(node)).map(describeUnresponsiveNode);
  const lines = [
    formatHeadline(state),
    ...amiss,
    ...describeCluster(state),
    ...listReplicaSets(state)
      .filter((set) => listServersInSet(state, set).some(getLastInfo))
      .map((set) => describeReplicaSet(state, set)),
  ];
  const changes = servers.flatMap(({ name, changes: all }) =>
    all.map(
      (change) =>
        `${name}: ${change.name} changed from \`${change.was}\` to \`${change.now}\`, first seen at ${change.at}`,
    ),
  );
  const all = [...lines, ...changes];
  return all.length <= MAX_LINES ? all : [...all.slice(0, MAX_LINES - 1), `and ${all.length - MAX_LINES + 1} more`];
}

function formatHeadline(state: RedisState): string {
  const { servers, sentinels } = state;
  const unchecked = (nodes: readonly (Server | Sentinel)[]) => {
    const count = nodes.filter(({ reach }) => !reach.known).length;
    return count > 0 ? ` (${count} not checked)` : '';
  };
  const formatRespondingCount = (nodes: readonly (Server | Sentinel)[]) =>
    `${nodes.filter(isResponding).length} of ${nodes.length}`;
  const others = sentinels.length > 0 ? `, ${formatRespondingCount(sentinels)} Sentinels${unchecked(sentinels)}` : '';
  return `${formatRespondingCount(servers)} servers responding${unchecked(servers)}${others}; ${listVersions(state).join(', ') || 'version unknown'}`;
}

function describeUnresponsiveNode({ name, reach, witness }: Server | Sentinel): string {
  const host = witness.known ? `; the host shows the process ${describeProcessStatus(witness.value)}` : '';
  if (!reach.known)
    return reach.unavailable ? `${name} cannot be queried from Medic's host` : `${name}: ${reach.reason}`;
  return reach.value.kind === 'answers' ? name : `${name} is not responding (${reach.value.why})${host}`;
}

function describeCluster({ cluster }: RedisState): readonly string[] {
  if (cluster === null) return [];
  if (!cluster.known) return [`the cluster state cannot be read: ${cluster.reason}`];
  const { isOk, uncoveredSlots } = cluster.value;
  return [`the cluster is ${isOk ? 'ok' : 'down'}, ${uncoveredSlots} slots have no owner`];
}

function describeReplicaSet(state: RedisState, set: Target): string {
  const primaries = listPrimaries(state, set).map(
    (server) => `${server.name} is the primary (${describeServerData(server)})`,
  );
  const replicas = listServersInSet(state, set).filter(({ info }) => info.known && info.value.role === 'replica');
  const [watched] = listSentinelViews(state, set);
  const isAnyUnread = listServersInSet(state, set).some((server) => !server.info.known && !isUnresponsive(server));
  const noPrimary = isAnyUnread ? `the primary of ${set} is unknown` : `no server in ${set} accepts writes`;
  return [
    ...(primaries.length > 0 ? primaries : [noPrimary]),
    ...replicas.map(describeReplica),
    ...(watched ? [`monitored by Sentinel as ${watched.name} (${watched.flags.join(', ')})`] : []),
  ].join(', ');
}

function describeServerData(server: Server): string {
  const info = getLastInfo(server);
  if (!info) return 'no INFO data';
  const { usedBytes, maxBytes } = info.memory;
  const memory = `${formatBytes(usedBytes)}${maxBytes > 0 ? ` of ${formatBytes(maxBytes)}` : ''}`;
  const refusal = getWriteRefusal(server);
  return [
    `${formatCountWithNoun(info.keys, 'key')}`,
    memory,
    ...(refusal ? [`rejecting writes: ${refusal.words}`] : []),
  ].join(', ');
}

function describeReplica(server: Server): string {
  const link = getLastInfo(server)?.primary;
  if (!link || link.isUp) return `${server.name} is replicating`;
  const since = link.silentS === null ? '' : ` for ${formatPreciseAge(link.silentS * 1_000)}`;
  return link.isSyncing
    ? `${server.name} is running a full sync`
    : `${server.name} has no link to ${link.address}${since}`;
}

/** Lists the data sources of a Redis deployment that gave no data, the most important first. */
export function listMissingRedisSources({ servers, sentinels, cluster }: RedisState): readonly MissingSource[] {
  const responding = servers.filter(({ info }) => info.known);
  return [
    ...listIfMissingOnNodes('INFO', servers, ({ info }) => info),
    ...listIfMissing('CLUSTER INFO and CLUSTER NODES', cluster),
    ...listIfMissingOnNodes('SENTINEL MASTERS', sentinels, ({ watched }) => watched),
    ...listIfMissingOnNodes('CONFIG GET', responding, ({ settings }) => settings),
  ];
}
