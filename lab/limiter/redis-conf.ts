import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { writeFileAtomically } from '../labd/files.js';
import { LOOPBACK } from '../labd/topology.js';
import { filterByRole, getNodePort, type LimiterNode, PRIMARY_NAME } from './topology.js';

export const getConfPath = (dir: string, { name }: Pick<LimiterNode, 'name'>): string =>
  join(dir, 'conf', `${name}.conf`);

export interface RedisLab {
  readonly dir: string;
  readonly profile: ProfileName;
  readonly nodes: readonly LimiterNode[];
}

/**
 * Writes the Redis and Sentinel configuration files unless they already exist for these ports. Existing files are
 * preserved, because both programs record the current primary in them.
 */
export function writeRedisConfs({ dir, profile, nodes }: RedisLab): void {
  const [redis, sentinels] = [filterByRole(nodes, 'redis'), filterByRole(nodes, 'sentinel')];
  const all = [...redis, ...sentinels];
  if (all.every((node) => isWrittenFor(getConfPath(dir, node), getNodePort(node)))) return;
  const [first, ...others] = redis;
  if (!first) return;
  const write = (node: LimiterNode, lines: readonly string[]) =>
    writeFileAtomically({
      file: getConfPath(dir, node),
      text: `${[...buildCommonConf(node), ...lines].join('\n')}\n`,
      mode: 0o600,
    });
  write(first, REDIS_CONF);
  for (const node of others) write(node, [...REDIS_CONF, `replicaof ${LOOPBACK} ${getNodePort(first)}`]);
  for (const node of sentinels) write(node, buildSentinelConf(first, others, profile));
}

function isWrittenFor(file: string, port: number): boolean {
  return existsSync(file) && readFileSync(file, 'utf8').split('\n').includes(`port ${port}`);
}

const buildCommonConf = (node: LimiterNode): readonly string[] => [
  `port ${getNodePort(node)}`,
  `bind ${LOOPBACK}`,
  `dir ${JSON.stringify(node.dataDir)}`,
];

/**
 * Settings shared by the Redis servers. Persistence is off, so data is lost when a Redis process exits unless another
 * server has a copy.
 */
const REDIS_CONF = [
  'save ""',
  'appendonly no',
  'maxmemory 64mb',
  'maxmemory-policy noeviction',
  'maxclients 200',
  'repl-diskless-sync-delay 0',
];

/**
 * Time after which Sentinel considers an unresponsive server down. Sentinel's default is 30 s, but most deployments
 * that depend on it use a few seconds.
 */
const DOWN_AFTER_MS: Readonly<Record<ProfileName, number>> = { fast: 2_000, real: 10_000 };

const buildSentinelConf = (
  primary: LimiterNode,
  replicas: readonly LimiterNode[],
  profile: ProfileName,
): readonly string[] => [
  `sentinel monitor ${PRIMARY_NAME} ${LOOPBACK} ${getNodePort(primary)} 2`,
  `sentinel down-after-milliseconds ${PRIMARY_NAME} ${DOWN_AFTER_MS[profile]}`,
  `sentinel failover-timeout ${PRIMARY_NAME} ${5 * DOWN_AFTER_MS[profile]}`,
  // Sentinel asks the primary for its replicas only every 10 s. If the primary died before it named one, there would
  // never be a failover.
  ...replicas.map((replica) => `sentinel known-replica ${PRIMARY_NAME} ${LOOPBACK} ${getNodePort(replica)}`),
];
