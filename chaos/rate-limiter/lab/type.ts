import { stopLab } from '../../../lab/labd/down.js';
import { connectLimiter } from '../../../lab/limiter/client.js';
import { launchLimiter } from '../../../lab/limiter/launch.js';
import { filterByRole, type LimiterRole, planLimiter } from '../../../lab/limiter/topology.js';
import { resolveRedisProgram } from '../../../lab/redis/program.js';
import type { Decoys } from '../../lab.js';
import type { LabType } from '../../lab-type.js';
import type { Symptoms } from '../../protocol.js';
import { FAULTS } from '../faults.js';
import { takeLimiterSnapshot } from '../snapshot.js';
import { listenToClients } from './clients.js';

const NODE_DOWN_SYMPTOMS = { there: ['node-answers', 'answers'] };

const SYMPTOMS: Symptoms = {
  'process-dead': NODE_DOWN_SYMPTOMS,
  'process-frozen': NODE_DOWN_SYMPTOMS,
  'setting-changed': { there: ['takes-writes'], anywhere: ['calls-decided'] },
  'limits-changed': { anywhere: ['calls-admitted'] },
  'bad-deploy': { anywhere: ['limits-kept'] },
  'clock-off': { anywhere: ['limits-kept', 'calls-admitted'] },
  // A broken cache sends every call to Redis. That slows Redis down, so the limiter nodes time out.
  'cache-broken': { anywhere: ['calls-decided', 'decides-quickly'] },
  'slow-commands': { anywhere: ['calls-decided', 'decides-quickly', 'answers-quick'] },
  'keys-immortal': { anywhere: ['keys-expire'] },
};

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
  faults: FAULTS,
  symptoms: SYMPTOMS,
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
