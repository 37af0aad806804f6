import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { resolveRedisProgram } from '../lab/redis/program.js';
import { Deployments } from './soak-real/redis.js';
import { runSoak, type SoakTarget } from './soak-real/run.js';

/*
 * Checks that healthy Redis deployments open no ticket. Medic monitors a real Sentinel deployment and a real Redis
 * Cluster under a light write load, through two Sentinel failovers and two reshardings.
 *
 *     node dist/bench/redis-soak.js [--minutes 60] [--first-port 9700]
 *
 * Uses 15 consecutive loopback ports starting at `--first-port`. Each of the six Redis Cluster nodes also uses a bus
 * port, which is its own port plus 10,000. Exits with 1 if a ticket opens.
 */

const WRITE_INTERVAL_MS = 50;

const toTarget = (deployments: Deployments): SoakTarget => ({
  subjects: [
    { name: 'sentinel', type: 'redis', redis: { endpoints: [deployments.sentinel] } },
    { name: 'cluster', type: 'redis', redis: { endpoints: [deployments.clusterNode] } },
  ],
  steps: [
    { name: 'Sentinel failover', run: () => deployments.failOver() },
    { name: 'resharding', run: () => deployments.reshard(0, 1) },
    { name: 'second Sentinel failover', run: () => deployments.failOver() },
    { name: 'second resharding', run: () => deployments.reshard(1, 2) },
  ],
  start: () => deployments.start(),
  async load(signal) {
    const writes = { sent: 0, succeeded: 0 };
    while (!signal.aborted) {
      writes.succeeded += await deployments.write();
      writes.sent += 2;
      await pause(WRITE_INTERVAL_MS);
    }
    return writes;
  },
  stop: () => deployments.stop(),
});

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '60' }, 'first-port': { type: 'string', default: '9700' } },
});
const [program, firstPort] = [await resolveRedisProgram(), Number(values['first-port'])];
await runSoak({
  bench: 'redis-soak',
  minutes: Number(values.minutes),
  medicPort: firstPort + 12,
  createTarget: (folder) => toTarget(new Deployments(program, folder, firstPort)),
});
