import { join } from 'node:path';
import type { NodePlan } from '../labd/topology.js';
import { LOOPBACK } from '../labd/topology.js';

/**
 * Node roles. `link` is the bandwidth-limited proxy between the limiter nodes and Redis. `clients` sends normal or
 * flood traffic to the limiter nodes. `job` is an unrelated reporting job that uses the same Redis.
 */
export type LimiterRole = 'redis' | 'sentinel' | 'link' | 'limiter' | 'clients' | 'job';

export type LimiterNode = NodePlan<LimiterRole>;

/** The name under which Sentinel monitors the primary. */
export const PRIMARY_NAME = 'limits';

const REDIS_COUNT = 2;
const SENTINEL_COUNT = 3;
const LIMITER_COUNT = 3;

/**
 * Plans the lab's nodes. Three are spares: `limiter-3` for scaling out, `clients-1` for flooding the service and
 * `job-0` for slowing it down.
 */
export function planLimiter({ dir, basePort }: { readonly dir: string; readonly basePort: number }): LimiterNode[] {
  const createNode = (role: LimiterRole, index: number, port: number): LimiterNode => {
    const name = `${role}-${index}`;
    return { name, role, address: `${LOOPBACK}:${port}`, dataDir: join(dir, 'data', name) };
  };
  const spare = (node: LimiterNode): LimiterNode => ({ ...node, isSpare: true });
  const [redis, sentinel, link, limiter, clients] = [1, 4, 8, 11, 20].map((offset) => basePort + offset) as [
    number,
    number,
    number,
    number,
    number,
  ];
  return [
    ...range(REDIS_COUNT).map((index) => createNode('redis', index, redis + index)),
    ...range(SENTINEL_COUNT).map((index) => createNode('sentinel', index, sentinel + index)),
    createNode('link', 0, link),
    ...range(LIMITER_COUNT).map((index) => createNode('limiter', index, limiter + index)),
    spare(createNode('limiter', LIMITER_COUNT, limiter + LIMITER_COUNT)),
    createNode('clients', 0, clients),
    spare(createNode('clients', 1, clients + 1)),
    spare(createNode('job', 0, clients + 2)),
  ];
}

/**
 * Returns the bandwidth-limited proxy's port for the Redis server with index `redis`. The proxy listens on consecutive
 * ports, one per server, starting at the `link` node's port.
 */
export const getLinkPort = (link: LimiterNode, redis: number): number => getNodePort(link) + redis;

export const getNodePort = ({ address }: Pick<LimiterNode, 'address'>): number => Number(address.split(':').at(-1));

export const filterByRole = (nodes: readonly LimiterNode[], role: LimiterRole): readonly LimiterNode[] =>
  nodes.filter((node) => node.role === role);

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
