import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { OUTAGES, type OutageResult, runOutageTrial } from './durability/outages.js';
import { type LabMedic, withLabMedic } from './harness.js';

/*
 * Runs a complete Medic instance through mid-ticket outages that outlast all of its timeouts. It freezes Temporal, then
 * the worker, then everything including the simulated cluster, as on a sleeping laptop. The last outage lasts 40% of
 * `--minutes`.
 *
 *     node dist/bench/durability.js [--minutes 5] [--only temporal,worker,sleep] [--out FILE] [--note TEXT]
 *
 * Exits with 1 if a ticket is not resolved and verified, a repair does not run exactly once, or a timeline has a gap.
 */

/** Timeouts of a few seconds, so that an outage lasts longer than any of them. */
const SHORT_TIMEOUTS = { remindMs: 5_000, expireMs: 20_000, gateRetryMs: 500, gateGiveUpMs: 10_000 };

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      minutes: { type: 'string', default: '5' },
      only: { type: 'string', default: 'temporal,worker,sleep' },
      out: { type: 'string', default: 'bench/results/durability.json' },
      note: { type: 'string' },
    },
  });
  const loadBefore = loadavg()[0];
  const found = await withLabMedic({ profile: 'fast', waits: SHORT_TIMEOUTS }, (medic) =>
    runOutageTrials(medic, { minutes: Number(values.minutes), only: values.only.split(',') }),
  );
  const passes = found.outages.every((trial) => trial.holds);
  const result = {
    bench: 'durability',
    at: new Date().toISOString(),
    commit: getMeasuredCommit(),
    profile: 'fast',
    lab: 'simulated, 3 PDs, 4 stores, 24 regions',
    machine: { cores: availableParallelism(), node: process.version, platform: process.platform, loadBefore },
    note: values.note,
    stopped: 'Processes are paused with SIGSTOP, along with all their children. The benchmark itself is never paused.',
    bounds: { end: 'resolved', proof: 'healthy', starts: 1, journal: 1, trailWhole: true },
    holds: passes,
    ...found,
  };
  mkdirSync(dirname(values.out), { recursive: true });
  writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
  process.stdout.write(`${JSON.stringify({ holds: passes, ...found })}\n`);
  process.exitCode = passes ? 0 : 1;
}

async function runOutageTrials(medic: LabMedic, { minutes, only }: { minutes: number; only: readonly string[] }) {
  const outages: OutageResult[] = [];
  for (const outage of OUTAGES.filter(({ name }) => only.includes(name)))
    outages.push(await runOutageTrial(medic, outage, minutes));
  return { outages, processesThatDied: medic.children.map(({ name, what }) => `${name} ${what}`) };
}

await main();
