import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { writeWhole } from '../labd/files.js';
import { LOOPBACK } from '../labd/topology.js';
import { type LimiterNode, ofRole, PRIMARY, portOf } from './topology.js';

export const confFile = (dir: string, { name }: Pick<LimiterNode, 'name'>): string => join(dir, 'conf', `${name}.conf`);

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
  const [redis, sentinels] = [ofRole(nodes, 'redis'), ofRole(nodes, 'sentinel')];
  const all = [...redis, ...sentinels];
  if (all.every((node) => isWrittenFor(confFile(dir, node), portOf(node)))) return;
  const [first, ...others] = redis;
  if (!first) return;
  const write = (node: LimiterNode, lines: readonly string[]) =>
    writeWhole({ file: confFile(dir, node), text: `${[...common(node), ...lines].join('\n')}\n`, mode: 0o600 });
  write(first, REDIS);
  for (const node of others) write(node, [...REDIS, `replicaof ${LOOPBACK} ${portOf(first)}`]);
  for (const node of sentinels) write(node, sentinel(first, profile));
}

function isWrittenFor(file: string, port: number): boolean {
  return existsSync(file) && readFileSync(file, 'utf8').split('\n').includes(`port ${port}`);
}

const common = (node: LimiterNode): readonly string[] => [
  `port ${portOf(node)}`,
  `bind ${LOOPBACK}`,
  `dir ${JSON.stringify(node.dataDir)}`,
];

/** Persistence is off, so data is lost when a Redis process exits unless another server has a copy. */
const REDIS = [
  'save ""',
  'appendonly no',
  'maxmemory 64mb',
  'maxmemory-policy noeviction',
  'maxclients 200',
  'repl-diskless-sync-delay 0',
];

/** Sentinel's default is 30 s, but most deployments that depend on it use a few seconds. */
const DOWN_AFTER_MS: Readonly<Record<ProfileName, number>> = { fast: 2_000, real: 10_000 };

const sentinel = (primary: LimiterNode, profile: ProfileName): readonly string[] => [
  `sentinel monitor ${PRIMARY} ${LOOPBACK} ${portOf(primary)} 2`,
  `sentinel down-after-milliseconds ${PRIMARY} ${DOWN_AFTER_MS[profile]}`,
  `sentinel failover-timeout ${PRIMARY} ${5 * DOWN_AFTER_MS[profile]}`,
];
