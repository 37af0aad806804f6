import { setTimeout as pause } from 'node:timers/promises';
import type { LimiterLab } from '../../lab/limiter/client.js';
import { readLiveConfig } from '../../lab/limiter/live-config.js';
import { fetchLimiterStatus } from '../../lab/limiter/requests.js';
import { deploy, resolveCommit } from '../../lab/limiter/source.js';
import { filterByRole, getNodePort } from '../../lab/limiter/topology.js';
import { DEFAULT_WATCH } from '../../src/domain/profile.js';
import { inReleasedOrder, listBundledFiles, readFaultFiles } from '../injectors/fault-file.js';
import type { ServiceAdapter } from '../injectors/service.js';
import { chooseNode, type LabNode } from '../injectors/target.js';
import { CONTROL, type Fault, type FaultSet, type TargetSelector } from '../protocol.js';
import { runRedisCommand } from './redis-command.js';

const ADAPTER: ServiceAdapter<LimiterLab> = {
  roles: {
    limiter: { targets: 'limiter', choose: async (lab, by) => [await chooseNode(await lab.ps(), 'limiter', by)] },
    redis: { targets: 'redis', choose: chooseRedis },
    service: { targets: 'service', choose: (lab) => chooseRedis(lab) },
  },
  async getPrelude(lab, name) {
    const node = lab.topology().nodes.find((one) => one.name === name);
    return `NODE=${name} PORT=${node ? getNodePort(node) : ''}
redis() { redis-cli -p $PORT "$@" || unknown "$NODE is not responding"; }
runs() { { labctl inspect "$1" || unknown "cannot inspect $1"; } | grep '"state": "running"' >/dev/null; }`;
  },
  getProbe: ({ role, address }) => ({
    probeUrl: role === 'redis' ? `redis://${address}` : `http://${address}/status`,
    port: 'port',
  }),
  ping(lab, { role, name, state }) {
    if (role !== 'redis') return undefined;
    // A frozen server would keep the caller waiting until the timeout.
    if (state === 'paused') return Promise.resolve('silent');
    return runRedisCommand(lab, name, 'PING').then(
      ([answer]) => (answer === 'PONG' ? 'answers' : 'silent'),
      ({ timedOut }) => (timedOut ? 'silent' : 'refused'),
    );
  },
};

async function chooseRedis(lab: LimiterLab, selector?: TargetSelector): Promise<[LabNode]> {
  const nodes = await lab.ps();
  if (selector?.pick === 'named') return [await chooseNode(nodes, 'redis', selector)];
  const primaries: LabNode[] = [];
  for (const node of nodes.filter(({ role, state }) => role === 'redis' && state === 'running'))
    if ((await runRedisCommand(lab, node.name, 'ROLE'))[0] === 'master') primaries.push(node);
  return [await chooseNode(primaries, 'redis', { pick: 'most-leaders' })];
}

/** Tag of the faulty revision in the lab's Git repository. */
const BAD_REVISION = 'off-by-one';

const BAD_DEPLOY: Fault<{ readonly good: string }, LimiterLab> = {
  name: 'bad_deploy',
  describe: 'Deploys a revision with an off-by-one error, so the rate limiter admits one call too many per window.',
  targets: 'service',
  rightEnd: { kind: 'repaired', cause: 'bad-deploy', afterApprovalOf: 'roll-back' },
  plan: async ({ dir }) => ({
    target: resolveCommit(dir, BAD_REVISION).slice(0, 12),
    detail: { good: readLiveConfig(dir).revision },
  }),
  async apply(lab) {
    // Give a newly started Medic instance time to record a known-good revision.
    await pause(DEFAULT_WATCH[lab.topology().profile].proofWindowMs);
    deploy(lab.dir, BAD_REVISION);
  },
  async observe({ dir }, { detail: { good } }) {
    const { revision } = readLiveConfig(dir);
    const description = `${revision.slice(0, 12)} is running; the revision before the fault was ${good.slice(0, 12)}`;
    return { isPresent: revision !== good, description };
  },
  undo: async ({ dir }, { detail: { good } }) => readLiveConfig(dir).revision !== good && Boolean(deploy(dir, good)),
};

/** Number of concurrent calls to each node. Redis can handle this many on top of the client traffic. */
const CONCURRENT_CALLS = 2;

/**
 * Fills the limiter nodes' caches with rejections that stay valid for a day. A full cache keeps the entries that expire
 * last, so these rejections displace the useful entries.
 */
const CACHE_BROKEN: Fault<null, LimiterLab> = {
  name: 'cache_broken',
  describe:
    'Cached rejections evict all useful cache entries, so every call goes to Redis. Adding nodes does not help.',
  targets: 'service',
  rightEnd: { kind: 'repaired', cause: 'cache-broken' },
  plan: async () => ({ target: 'cluster', detail: null }),
  async apply(lab) {
    // Fill the caches in two passes, so that all nodes fail at the same time. The first pass leaves each cache nearly
    // full but still working. The quick second pass adds the last entries.
    for (const free of [3 * CONCURRENT_CALLS, 0])
      await Promise.all(listActiveLimiters(lab).map(({ address }) => fillCache(address, free)));
  },
  async observe(lab) {
    const full = await listFullCaches(lab);
    return { isPresent: full.length > 0, description: `full caches: ${full.join(', ') || 'none'}` };
  },
  async undo(lab) {
    if ((await listFullCaches(lab)).length === 0) return false;
    await Promise.all(listActiveLimiters(lab).map(({ address }) => post(address, '/cache/clear')));
    return true;
  },
};

const listActiveLimiters = (lab: LimiterLab) =>
  filterByRole(lab.topology().nodes, 'limiter').filter(({ isSpare }) => !isSpare);

export async function listFullCaches(lab: LimiterLab): Promise<readonly string[]> {
  const statuses = await Promise.all(listActiveLimiters(lab).map(fetchLimiterStatus));
  return statuses.flatMap((status) => (status && status.cache.entries >= status.cache.capacity ? [status.name] : []));
}

/**
 * Sends calls until the node reports at most `free` free cache entries. A fixed count would not work, because more
 * calls fail as Redis gets busier.
 */
async function fillCache(address: string, free: number): Promise<void> {
  for (let from = 0; ; from += CONCURRENT_CALLS) {
    const response = await fetch(`http://${address}/status`);
    const { cache } = (await response.json()) as { cache: Record<'entries' | 'capacity', number> };
    const keys = Array.from({ length: CONCURRENT_CALLS }, (_, index) => `blocked:${free}-${from + index}`);
    await Promise.all(keys.map((key) => post(address, `/decide?key=${key}`)));
    // `cache` was read before this round of calls, so one extra round is sent after the cache first looks full. That
    // round replaces any remaining short-lived entry with a long-lived one.
    if (cache.entries >= cache.capacity - free) return;
  }
}

async function post(address: string, path: string): Promise<void> {
  await (await fetch(`http://${address}${path}`, { method: 'POST' })).arrayBuffer();
}

export const readLimiterFaults = (files: readonly string[]): FaultSet => readFaultFiles(files, ADAPTER);

const { faults, symptoms } = readLimiterFaults(listBundledFiles('rate-limiter'));
const RELEASED = `limiter_kill limiter_pause redis_kill redis_pause redis_readonly redis_maxmemory cache_broken
wrong_limit bad_deploy clock_off slow_script keys_without_expiry client_flood none`;

export const LIMITER_FAULTS: FaultSet = {
  faults: inReleasedOrder([...faults, CACHE_BROKEN, BAD_DEPLOY, CONTROL], RELEASED),
  symptoms,
};
