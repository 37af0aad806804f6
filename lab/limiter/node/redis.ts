import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSentinel } from '@redis/client';
import pTimeout from 'p-timeout';
import { LOOPBACK } from '../../labd/topology.js';
import { PRIMARY_NAME } from '../topology.js';

/** A node's client for the Sentinel-managed Redis. */
export interface LimitStore {
  /** Runs a script on one key. Rejects with the Redis error, or with the reason why no reply arrived in time. */
  run(script: string, key: string, args: readonly string[]): Promise<readonly number[]>;
}

export interface LimitStoreOptions {
  readonly sentinels: readonly number[];
  /** Maps each Redis port to the port of the bandwidth-limited proxy in front of it. */
  readonly links: ReadonlyMap<number, number>;
}

/**
 * Maximum pending Redis calls per node. The bandwidth-limited link to Redis carries about 90 calls a second, so further
 * calls would only time out.
 */
const MAX_PENDING_CALLS = 8;
const REDIS_TIMEOUT_MS = 400;

const parsePort = (address: string): number => Number(address.split(':').at(-1));

/** Creates a Redis client that connects in the background, retrying until it succeeds. */
export function connectStore({ sentinels, links }: LimitStoreOptions): LimitStore {
  const at = (port: number) => ({ host: LOOPBACK, port });
  const redis = createSentinel({
    name: PRIMARY_NAME,
    RESP: 2,
    sentinelRootNodes: sentinels.map(at),
    // Route Redis connections through the bandwidth-limited proxy. Sentinel addresses also pass through
    // `nodeAddressMap`, but they are not in `links`, so Sentinels are reached directly.
    nodeAddressMap: (address) => at(links.get(parsePort(address)) ?? parsePort(address)),
    nodeClientOptions: { disableOfflineQueue: true, socket: { connectTimeout: 1_000 } },
    scanInterval: 1_000,
    maxCommandRediscovers: 1,
  });
  redis.on('error', () => undefined);
  void connectWithRetry(redis);
  let waiting = 0;

  async function evalScript(script: string, key: string, args: readonly string[]): Promise<unknown> {
    const call = { keys: [key], arguments: [...args] };
    const hash = createHash('sha1').update(script).digest('hex');
    return redis.evalSha(hash, call).catch((error: Error) => {
      if (!error.message.startsWith('NOSCRIPT')) throw error;
      return redis.eval(script, call);
    });
  }

  return {
    async run(script, key, args) {
      if (waiting >= MAX_PENDING_CALLS) throw new Error(`${waiting} calls are already waiting for Redis`);
      waiting += 1;
      const pendingReply = evalScript(script, key, args).finally(() => {
        waiting -= 1;
      });
      return (await pTimeout(pendingReply, {
        milliseconds: REDIS_TIMEOUT_MS,
        message: `no response from Redis within ${REDIS_TIMEOUT_MS} ms`,
      })) as readonly number[];
    },
  };
}

async function connectWithRetry(redis: { connect(): Promise<unknown> }): Promise<void> {
  for (;;)
    try {
      await redis.connect();
      return;
    } catch {
      await sleep(500);
    }
}
