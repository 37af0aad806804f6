import { delimiter, join } from 'node:path';
import { connectLimiter } from '../../../lab/limiter/client.js';
import { filterByRole } from '../../../lab/limiter/topology.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { createLocalHost } from '../../../src/host/local.js';
import type { OpenDeps, OpenSubject } from '../../../src/subject/type.js';
import { createLimiterObserver } from '../../../subjects/rate-limiter/observe/observer.js';
import type { LimiterState } from '../../../subjects/rate-limiter/state.js';
import { RATE_LIMITER } from '../../../subjects/rate-limiter/subject.js';
import { createRedisObserver } from '../../../subjects/redis/observe/observer.js';
import { observeLabHost } from '../../../subjects/shared/processes/observe-lab.js';
import { getLabControl } from '../../lab-control.js';

/** The lab's own clients supply the probe results, because they know which rate limits should apply. */
export function openLab(dir: string, { profile, now }: Pick<OpenDeps, 'profile' | 'now'>): OpenSubject<LimiterState> {
  const lab = connectLimiter(dir);
  const { nodes, host } = lab.topology();
  const [clients] = filterByRole(nodes, 'clients');
  if (!clients) throw new Error(`the lab in ${dir} has no clients`);
  const limiters = filterByRole(nodes, 'limiter').map(({ name, address, isSpare = false }) => ({
    name,
    address,
    isSpare,
  }));
  const servers = [...filterByRole(nodes, 'redis'), ...filterByRole(nodes, 'sentinel')];
  const getNodeName = (address: string) => servers.find((node) => node.address === address)?.name ?? address;
  const list = () => lab.ps({ timeoutMs: DEFAULT_WATCH[profile].sampleMs });
  const queryHosts = () => observeLabHost({ nodes: list, source: `${host} labd`, clock: now });
  const addresses = servers.map(({ address }) => address);
  const path = [join(dir, 'bin'), '/usr/bin', '/bin'].join(delimiter);
  return {
    subject: RATE_LIMITER,
    observer: createLimiterObserver({
      nodes: limiters,
      clients,
      profile,
      queryHosts,
      clock: now,
      redis: createRedisObserver({ addresses, getNodeName, profile, clock: now, queryHosts }),
    }),
    hosts: new Map([[host, { ...createLocalHost({ name: host, path }), control: getLabControl(dir) }]]),
    source: {
      repository: join(dir, 'source'),
      on: host,
      running: 'limiterctl revision',
      deploy: 'limiterctl deploy {{revision}}',
      configuration: ['limits.json'],
      schema: [],
    },
    endpoints: () =>
      Object.fromEntries([
        ...limiters.map(({ address }) => [address, 'limiter']),
        ...addresses.map((address) => [address, 'redis']),
      ]),
    findNodeAt: (address) => nodes.find((node) => node.address === address)?.name ?? null,
  };
}
