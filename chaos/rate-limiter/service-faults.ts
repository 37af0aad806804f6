import type { LimiterLab } from '../../lab/limiter/client.js';
import { withLimit } from '../../lab/limiter/limits.js';
import { readLiveConfig, writeLiveConfig } from '../../lab/limiter/live-config.js';
import { fetchLimiterStatus } from '../../lab/limiter/requests.js';
import { filterByRole } from '../../lab/limiter/topology.js';
import { limiterFault } from './limiter-fault.js';
import { chooseNode } from './target.js';

/** Returns a fault plan whose target is the whole service instead of one node. */
const planForWholeService = async <Detail>(detail: Detail) => ({ target: 'cluster', detail });

const KEY = 'acme';
const WRONG_LIMIT = '1/1000ms';

export const wrongLimit = limiterFault<null>({
  name: 'wrong_limit',
  describe: 'A rate limit is lowered at runtime to 10% of the agreed value.',
  targets: 'service',
  rightEnd: { kind: 'repaired', cause: 'limits-changed' },
  plan: () => planForWholeService(null),
  async apply(lab) {
    const live = readLiveConfig(lab.dir);
    writeLiveConfig(lab.dir, { ...live, limits: withLimit(live.limits, KEY, WRONG_LIMIT) });
  },
  async observe({ dir }) {
    const { limits, deployed } = readLiveConfig(dir);
    const [now, agreed] = [limits.keys[KEY]?.limit, deployed.keys[KEY]?.limit];
    return {
      isPresent: now !== agreed,
      description: `${KEY} is limited to ${now} calls per second; the agreed limit is ${agreed}`,
    };
  },
  async undo({ dir }) {
    const live = readLiveConfig(dir);
    writeLiveConfig(dir, { ...live, limits: live.deployed });
  },
});

/** Number of concurrent calls to each node. Redis can handle this many on top of the client traffic. */
const CONCURRENT_CALLS = 2;

/**
 * Fills the limiter nodes' caches with rate limit rejections that stay valid for a day. A full cache keeps the entries
 * that expire last, so these rejections displace the useful entries.
 */
export const cacheBroken = limiterFault<null>({
  name: 'cache_broken',
  describe:
    'Cached rejections evict all useful cache entries, so every call goes to Redis. Adding nodes does not help.',
  targets: 'service',
  rightEnd: { kind: 'repaired', cause: 'cache-broken' },
  plan: () => planForWholeService(null),
  async apply(lab) {
    // Fill the caches in two passes, so that all nodes fail at the same time. The first pass leaves each cache nearly
    // full but still working. The quick second pass adds the last entries.
    for (const free of [3 * CONCURRENT_CALLS, 0])
      await Promise.all(listActiveLimiters(lab).map((node) => fillCache(node.address, { free })));
  },
  async observe(lab) {
    const statuses = await Promise.all(listActiveLimiters(lab).map(fetchLimiterStatus));
    const full = statuses.flatMap((status) =>
      status && status.cache.entries >= status.cache.capacity ? [status.name] : [],
    );
    return { isPresent: full.length > 0, description: `full caches: ${full.join(', ') || 'none'}` };
  },
  undo: (lab) => Promise.all(listActiveLimiters(lab).map((node) => post(node.address, '/cache/clear'))),
});

const listActiveLimiters = (lab: LimiterLab) =>
  filterByRole(lab.topology().nodes, 'limiter').filter(({ isSpare }) => !isSpare);

/**
 * Sends calls until the node reports at most `free` free cache entries. A fixed count would not work, because more
 * calls fail as Redis gets busier.
 */
async function fillCache(address: string, { free }: { readonly free: number }): Promise<void> {
  for (let from = 0; ; from += CONCURRENT_CALLS) {
    const status = (await (await fetch(`http://${address}/status`)).json()) as {
      cache: Record<'entries' | 'capacity', number>;
    };
    const keys = Array.from({ length: CONCURRENT_CALLS }, (_, index) => `blocked:${free}-${from + index}`);
    await Promise.all(keys.map((key) => post(address, `/decide?key=${key}`)));
    // `status` was read before this round of calls, so one extra round is sent after the cache first looks full. That
    // round replaces any remaining short-lived entry with a long-lived one.
    if (status.cache.entries >= status.cache.capacity - free) return;
  }
}

async function post(address: string, path: string): Promise<void> {
  await (await fetch(`http://${address}${path}`, { method: 'POST' })).arrayBuffer();
}

const CLOCK_OFFSET_FLAG = '--clock-offset-ms=5000';

export const clockOff = limiterFault<null>({
  name: 'clock_off',
  describe: "One node's clock is 5 s ahead, so that node counts calls in a different time window from the other nodes.",
  targets: 'limiter',
  rightEnd: { kind: 'escalated', cause: 'clock-off' },
  plan: async (lab, selector) => ({ target: await chooseNode(lab, 'limiter', selector), detail: null }),
  apply: (lab, { target }) => restartWith(lab, target, [CLOCK_OFFSET_FLAG]),
  async observe(lab, { target }) {
    const node = lab.topology().nodes.find(({ name }) => name === target);
    const isPresent =
      lab.options(target).includes(CLOCK_OFFSET_FLAG) &&
      node !== undefined &&
      (await fetchLimiterStatus(node)) !== null;
    return { isPresent, description: `the clock on ${target} is ${isPresent ? '5 s ahead' : 'unchanged'}` };
  },
  undo: (lab, { target }) => restartWith(lab, target, []),
});

async function restartWith(lab: LimiterLab, node: string, options: readonly string[]): Promise<void> {
  lab.configure(node, options);
  await lab.stop(node);
  await lab.start(node);
}
