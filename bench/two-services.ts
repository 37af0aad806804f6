import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parseSubject } from '../app/config/subject.js';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { bringUpFleet, type RunningFleet } from '../app/instance/bring-up-fleet.js';
import { signalProcess } from '../lab/labd/process-status.js';
import type { LimiterLab } from '../lab/limiter/client.js';
import { launchLimiter } from '../lab/limiter/launch.js';
import { filterByRole } from '../lab/limiter/topology.js';
import { resolveRedisProgram } from '../lab/redis/program.js';
import { createRedisObserver } from '../subjects/redis/observe/observer.js';
import { startSyntheticCluster } from './synthetic-cluster.js';

/*
 * Runs one Medic instance against TiKV and Redis at once. Measures the cost of monitoring a healthy Redis, and checks
 * that each service gets a ticket when both lose a node. Redis is real, has a replica and Sentinels, and backs a busy
 * rate limiter. TiKV is a lightweight simulator that generates responses from the numbers of stores and regions.
 *
 *     node dist/bench/two-services.js [--out FILE] [--note TEXT]
 *
 * Exits with 1 if a limit is exceeded.
 */

const BOUNDS = { redisPercentOfOneCore: 1, ticketsWithinMs: 120_000 };
const SAMPLE_MS = 5_000;
const SAMPLES = 12;

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { out: { type: 'string', default: 'bench/results/two-services.json' }, note: { type: 'string' } },
  });
  await resolveRedisProgram();
  const folder = mkdtempSync(join(tmpdir(), 'medic-two-'));
  const launched = launchLimiter({ dir: join(folder, 'lab'), profile: 'real' });
  const tikv = await startSyntheticCluster({ id: 0, stores: 3, regions: 100 });
  try {
    const lab = await launched.ready;
    await lab.waitHealthy({ deadlineMs: 120_000 });
    const redisPercentOfOneCore = await measureRedisPollingCost(lab);
    const tickets = await killNodesAndTimeTickets(join(folder, 'home'), { lab, tikv });
    const isInTime = (ms: number | undefined) => ms !== undefined && ms <= BOUNDS.ticketsWithinMs;
    const passes =
      redisPercentOfOneCore < BOUNDS.redisPercentOfOneCore && isInTime(tickets.kv) && isInTime(tickets.counts);
    const whole = {
      bench: 'two-services',
      at: new Date().toISOString(),
      commit: getMeasuredCommit(),
      profile: 'real',
      machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
      machineLoad1: loadavg()[0],
      note: values.note,
      redisPercentOfOneCore,
      ticketAfterMs: tickets,
      bounds: BOUNDS,
      holds: passes,
    };
    mkdirSync(dirname(values.out), { recursive: true });
    writeFileSync(values.out, `${JSON.stringify(whole, undefined, 2)}\n`);
    process.stdout.write(`${JSON.stringify(whole)}\n`);
    process.exitCode = passes ? 0 : 1;
  } finally {
    tikv.close();
    await launched.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

const listRedisAddresses = (lab: LimiterLab): readonly string[] =>
  ['redis', 'sentinel'].flatMap((role) =>
    filterByRole(lab.topology().nodes, role as 'redis').map(({ address }) => address),
  );

/**
 * Measures the CPU used by polling alone, in an otherwise idle process. Excludes the first polls, which discover the
 * nodes.
 */
async function measureRedisPollingCost(lab: LimiterLab): Promise<number> {
  const unknownReading = () => ({ known: false, reason: 'not queried', observedAt: '', source: '' }) as never;
  const observer = createRedisObserver({
    addresses: listRedisAddresses(lab),
    profile: 'real',
    clock: Date.now,
    queryHosts: async () => unknownReading,
  });
  const watch = async (samples: number) => {
    for (let left = samples; left > 0; left -= 1) {
      await observer.observe('vitals');
      await pause(SAMPLE_MS);
    }
  };
  await watch(2);
  const [before, began] = [process.cpuUsage(), performance.now()];
  await watch(SAMPLES);
  const { user, system } = process.cpuUsage(before);
  await observer.close();
  return Number(((100 * (user + system)) / 1_000 / (performance.now() - began)).toFixed(2));
}

interface Services {
  readonly lab: LimiterLab;
  readonly tikv: Awaited<ReturnType<typeof startSyntheticCluster>>;
}

/** Kills a node in each service and returns the time until its ticket opened, keyed by service name. */
async function killNodesAndTimeTickets(
  home: string,
  { lab, tikv }: Services,
): Promise<Readonly<Record<string, number>>> {
  const running = await bringUpFleet({
    home,
    profile: 'real',
    reasoner: { kind: 'rules' },
    temporal: null,
    ports: {},
    report: () => undefined,
    subjects: [
      buildSubject({ name: 'kv', type: 'tikv', pd: { endpoints: [tikv.endpoint] } }),
      buildSubject({
        name: 'counts',
        type: 'redis',
        redis: { endpoints: listRedisAddresses(lab).map((at) => `redis://${at}`) },
      }),
    ],
  });
  try {
    await pause(8 * SAMPLE_MS);
    const lostAt = Date.now();
    tikv.killLastStore();
    const { pid, processStart } = await lab.inspect('redis-1');
    signalProcess({ pid: pid ?? 0, start: processStart ?? '' }, 'SIGKILL');
    let tickets = await getTicketDelays(running, lostAt);
    while (Object.keys(tickets).length < 2 && Date.now() - lostAt < BOUNDS.ticketsWithinMs) {
      await pause(1_000);
      tickets = await getTicketDelays(running, lostAt);
    }
    return tickets;
  } finally {
    await running.stop();
  }
}

async function getTicketDelays({ client }: RunningFleet, lostAt: number): Promise<Readonly<Record<string, number>>> {
  const found: [string, number][] = [];
  for await (const { workflowId, startTime } of client.workflow.list({ query: 'WorkflowType = "ticket"' }))
    found.push([workflowId.split('/')[1] ?? workflowId, startTime.getTime() - lostAt]);
  return Object.fromEntries(found);
}

function buildSubject(described: object) {
  return parseSubject({ environment: 'production', ...described });
}

await main();
