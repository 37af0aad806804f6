import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../../app/eval/commit.js';
import type { Lab } from '../../lab/labd/client.js';
import { launchLab } from '../../lab/labd/launch.js';
import { readTotalProcessCost } from '../process-cost.js';

/*
 * Measures the local lab's footprint: the time until the cluster is healthy, and the memory and idle CPU of labd and
 * all nodes.
 *
 *     node dist/bench/lab/footprint.js [--runs 3] [--out FILE] [--note TEXT]
 *
 * Exits with 1 if any run exceeds a limit.
 */

const BOUNDS = { healthyMs: 12_000, rssMiB: 900, idleCpuPercentOfOneCore: 25 };
const HEALTHY_TIMEOUT_MS = 30_000;
/** Time for elections, first heartbeats and compilation to finish. */
const WARM_UP_MS = 10_000;
const IDLE_MS = 10_000;
const MIB = 1024 * 1024;

type Run = Record<keyof typeof BOUNDS, number> & { readonly processes: number };

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      runs: { type: 'string', default: '3' },
      out: { type: 'string', default: 'bench/results/lab-footprint.json' },
      note: { type: 'string' },
    },
  });
  const loadBefore = loadavg()[0];
  const runs: Run[] = [];
  for (let i = 0; i < Number(values.runs); i += 1) runs.push(await measureFootprint());
  const keys = Object.keys(BOUNDS) as (keyof typeof BOUNDS)[];
  const worst = Object.fromEntries(keys.map((key) => [key, Math.max(...runs.map((run) => run[key]))])) as typeof BOUNDS;
  const passes = keys.every((key) => worst[key] <= BOUNDS[key]);
  const machine = { cores: availableParallelism(), node: process.version, platform: process.platform, loadBefore };
  const result = {
    bench: 'lab-footprint',
    at: new Date().toISOString(),
    commit: getMeasuredCommit(),
    profile: 'fast',
    lab: 'simulated, 3 PDs, 4 stores, 24 regions',
    machine,
    note: values.note,
    bounds: BOUNDS,
    worst,
    holds: passes,
    runs,
  };
  mkdirSync(join(values.out, '..'), { recursive: true });
  writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
  process.stdout.write(`${JSON.stringify({ worst, holds: passes })}\n`);
  process.exitCode = passes ? 0 : 1;
}

async function measureFootprint(): Promise<Run> {
  const dir = mkdtempSync(join(tmpdir(), 'medic-footprint-'));
  const begun = performance.now();
  const launched = launchLab({ dir });
  try {
    const lab = await launched.ready;
    const health = await lab.waitHealthy({ deadlineMs: HEALTHY_TIMEOUT_MS });
    const healthyMs = Math.round(performance.now() - begun);
    if (!health.healthy) throw new Error(`the lab is not healthy after ${healthyMs} ms: ${health.missing.join('; ')}`);
    return { healthyMs, ...(await measureIdleCost(lab)) };
  } finally {
    await launched.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function measureIdleCost(lab: Lab): Promise<Omit<Run, 'healthyMs'>> {
  const pids = [(await lab.identity()).pid, ...(await lab.ps()).map(({ pid }) => pid ?? 0)];
  await sleep(WARM_UP_MS);
  const [begun, before] = [performance.now(), readTotalProcessCost(pids)];
  await sleep(IDLE_MS);
  const after = readTotalProcessCost(pids);
  const percent = (100 * (after.cpuMs - before.cpuMs)) / (performance.now() - begun);
  return {
    rssMiB: Math.round(after.rssBytes / MIB),
    idleCpuPercentOfOneCore: Math.round(percent * 10) / 10,
    processes: pids.length,
  };
}

await main();
