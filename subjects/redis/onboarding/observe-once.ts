import { instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { DiscoveryDeps } from '../../../src/subject/onboarding.js';
import { createRedisObserver } from '../observe/observer.js';
import { readAccess } from '../open/access.js';
import { createNodeNamer } from '../open/names.js';
import type { RedisSettings } from '../settings.js';
import { listReplicaSets, listVersions } from '../state/lookup.js';
import type { RedisState } from '../state.js';

export async function observeRedisOnce(
  { redis, hosts }: Pick<RedisSettings, 'redis' | 'hosts'>,
  { env, now }: DiscoveryDeps,
): Promise<Reading<RedisState>> {
  const access = await readAccess(redis, env);
  const silent = gap('the hosts were not queried', { at: instant(now()), source: 'hosts' });
  const observer = createRedisObserver({
    addresses: redis.endpoints,
    getCredentials: () => access,
    getNodeName: createNodeNamer(hosts),
    profile: 'real',
    clock: now,
    queryHosts: async () => () => silent,
  });
  try {
    const state = await observer.observe('placement');
    const seen = { at: state.at, source: redis.endpoints.join(', ') };
    return state.servers.some(({ info }) => info.known) ? known(state, seen) : gap(describeNodeFailures(state), seen);
  } finally {
    await observer.close();
  }
}

const describeNodeFailures = ({ servers, sentinels }: RedisState): string =>
  [...servers, ...sentinels]
    .map(({ name, reach }) => {
      if (!reach.known) return reach.reason;
      return `${name}: ${reach.value.kind === 'answers' ? 'the node responds, but none of the data servers that it lists is responding' : reach.value.why}`;
    })
    .join('; ');

/** Describes a deployment, for example `redis 7.4.7, 2 servers, 3 Sentinels`. */
export function describeDeployment(state: RedisState): string {
  const { servers, sentinels, cluster } = state;
  return [
    listVersions(state).join(' and '),
    formatCountWithNoun(servers.length, 'server'),
    ...(sentinels.length > 0 ? [formatCountWithNoun(sentinels.length, 'Sentinel')] : []),
    ...(cluster ? [`a cluster of ${formatCountWithNoun(listReplicaSets(state).length, 'shard')}`] : []),
  ].join(', ');
}
