import { stopLab } from '../../../lab/labd/down.js';
import { connectLimiter, type LimiterLab } from '../../../lab/limiter/client.js';
import { launchLimiter } from '../../../lab/limiter/launch.js';
import { takeServedReport } from '../../../lab/limiter/requests.js';
import { filterByRole, type LimiterRole, planLimiter } from '../../../lab/limiter/topology.js';
import { resolveRedisProgram } from '../../../lab/redis/program.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { Decoys, LabClients, LoadPattern, RequestStats } from '../../lab.js';
import type { LabType } from '../../lab-type.js';
import { LIMITER_FAULTS, readLimiterFaults } from '../faults.js';
import { takeLimiterSnapshot } from '../snapshot.js';

const DECOYS: Decoys = {
  alike: [
    ['limiter_kill', 'limiter_pause'],
    ['redis_kill', 'redis_pause', 'slow_script'],
    ['redis_readonly', 'redis_maxmemory'],
    ['cache_broken', 'slow_script'],
    ['bad_deploy', 'clock_off'],
  ],
  passing: ['client_flood'],
};

/** The rate limiter lab in `lab/limiter`, which has a fixed size. */
export const LIMITER_LAB: LabType = {
  program: ({ dir, profile }) => ({
    script: 'lab/limiter/main.ts',
    args: ['--dir', dir, ...(profile ? ['--profile', profile] : [])],
  }),
  launch: ({ dir, profile, parentLink }) => launchLimiter({ dir, profile, parentLink }),
  connect: connectLimiter,
  stop: stopLab,
  downloadPrograms: async (onProgress) => {
    await resolveRedisProgram({ onProgress });
  },
  describe(dir) {
    const { nodes, host } = connectLimiter(dir).topology();
    const limiters = filterByRole(nodes, 'limiter').filter(({ isSpare }) => !isSpare);
    return {
      parts: [
        `${limiters.length} nodes`,
        `${filterByRole(nodes, 'redis').length} Redis`,
        `${filterByRole(nodes, 'sentinel').length} Sentinels`,
      ],
      kind: 'real Redis',
      endpoints: `limiter ${limiters.map(({ address }) => `http://${address}`).join(' ')}`,
      host,
    };
  },
  localPrograms: "the lab's own rate limiter, on a real Redis",
  ...LIMITER_FAULTS,
  demoFaults: { usual: 'limiter_kill', unlisted: 'limiter_kill' },
  readFaults: readLimiterFaults,
  decoys: { local: DECOYS, machines: DECOYS },
  listTargets({ targets }) {
    if (targets === 'service') return ['cluster'];
    const nodes = filterByRole(planLimiter({ dir: '', basePort: 0 }), targets as LimiterRole);
    return nodes.filter(({ isSpare }) => !isSpare).map(({ name }) => name);
  },
  snapshot: (dir) => takeLimiterSnapshot(connectLimiter(dir)),
  startClients: (dir, demand) => listenToClients(connectLimiter(dir), demand),
  isIdle: async () => true,
};

const ERROR_LABELS = { over: 'admitted above its limit', wronglyRefused: 'rejected below its limit' } as const;

/** The lab's built-in clients send requests continuously and know which rate limits should apply. */
async function listenToClients(lab: LimiterLab, demand: LoadPattern): Promise<LabClients> {
  const [clients] = filterByRole(lab.topology().nodes, 'clients');
  const take = async (next?: LoadPattern): Promise<RequestStats> => {
    const taken = clients && (await takeServedReport(clients, next));
    if (!taken) throw new MedicError('MEDIC_LAB_UNHEALTHY', "the rate limiter's clients are not responding");
    const wrong = taken.wrong.map(({ key, trouble, times }) => `${key} was ${ERROR_LABELS[trouble]} ${times} times`);
    return { ...taken, wrong };
  };
  await take(demand);
  return { takeStats: () => take(), stop: async () => [] };
}
