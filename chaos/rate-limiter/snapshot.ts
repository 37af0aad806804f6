import type { LimiterLab } from '../../lab/limiter/client.js';
import { readLiveConfig } from '../../lab/limiter/live-config.js';
import { filterByRole } from '../../lab/limiter/topology.js';
import { listFullCaches } from './faults.js';
import { runRedisCommand } from './redis-command.js';

/** Redis settings that a fault or a repair might change. */
const SETTINGS = ['maxmemory*', 'min-replicas*', 'maxclients', 'save', 'appendonly'];

/**
 * Returns a snapshot of the service's nodes, their configuration, the Redis settings and any keys written by other
 * applications. Ignores counters and which node is primary.
 */
export async function takeLimiterSnapshot(lab: LimiterLab): Promise<string> {
  const nodes = (await lab.ps()).map(({ name, state }) => ({ name, state, options: lab.options(name) }));
  const servers = filterByRole(lab.topology().nodes, 'redis');
  const settings = await Promise.all(servers.map(({ name }) => readRedisSettings(lab, name)));
  const strangers = await Promise.all(servers.map(({ name }) => runRedisCommand(lab, name, 'EXISTS', 'report:1')));
  const full = await listFullCaches(lab);
  // `limiterctl` writes the keys in another order than a deploy does.
  const live = Object.entries(readLiveConfig(lab.dir)).sort(([a], [b]) => a.localeCompare(b));
  return JSON.stringify({ nodes, live, settings, strangers, full }, null, 1);
}

/** Returns a server's settings, sorted because each Redis process lists them in a different order. */
async function readRedisSettings(lab: LimiterLab, server: string): Promise<readonly string[]> {
  const configReply = await runRedisCommand(lab, server, 'CONFIG', 'GET', ...SETTINGS);
  return configReply.flatMap((word, at) => (at % 2 === 0 ? [`${word}: ${configReply[at + 1] ?? ''}`] : [])).sort();
}
