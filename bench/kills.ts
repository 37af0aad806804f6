import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { DefaultLogger, Runtime } from '@temporalio/worker';
import { getMeasuredCommit } from '../app/eval/commit.js';
import { type KillResult, runKillBatch } from './durability/kills.js';

/*
 * Kills Medic's worker at seeded points of multi-step plans and their rollbacks, and compares each ticket with what
 * happened on the host. Batches run until the worker has been killed during `--runs` plans. Plans that no kill hit are
 * checked too, but do not count towards that number.
 *
 *     node dist/bench/kills.js [--runs 200] [--batch 20] [--seed 1] [--out FILE]
 *
 * Exits with 1 if a step was repeated or lost, or a ticket got stuck.
 */

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '200' },
    batch: { type: 'string', default: '20' },
    seed: { type: 'string', default: '1' },
    out: { type: 'string', default: 'bench/results/kills.json' },
  },
});
Runtime.install({ logger: new DefaultLogger('ERROR'), shutdownSignals: [] });
const commit = getMeasuredCommit();
const results: KillResult[] = [];
const count = (matches: (result: KillResult) => boolean) => results.filter(matches).length;
const wasHit = ({ kills }: KillResult) => kills.plan + kills.rollback > 0;
const loads: number[] = [];
for (let seed = Number(values.seed); count(wasHit) < Number(values.runs); seed += 1) {
  const batch = await runKillBatch({ seed, size: Number(values.batch) });
  results.push(...batch);
  loads.push(Math.round(loadavg()[0] ?? 0));
  for (const result of batch) process.stderr.write(`${JSON.stringify(result)}\n`);
}
const ends = ['completed', 'rolled-back', 'handed-over', 'unknown'] as const;
const summary = {
  bench: 'kills',
  at: new Date().toISOString(),
  commit,
  options: { batch: Number(values.batch), firstSeed: Number(values.seed) },
  machine: { cores: availableParallelism(), node: process.version, loadAfterEachBatch: loads },
  real: 'Temporal, the worker, policy, the host journal and the commands. The services are closed local ports.',
  runs: count(wasHit),
  runsWithoutKill: results.length - count(wasHit),
  killedDuringRollback: count(({ kills }) => kills.rollback > 0),
  ends: Object.fromEntries(ends.map((end) => [end, count((result) => wasHit(result) && result.end === end)])),
  violations: results.filter(({ violation }) => violation),
};
mkdirSync(dirname(values.out), { recursive: true });
writeFileSync(values.out, `${JSON.stringify(summary, undefined, 2)}\n`);
process.stdout.write(`${JSON.stringify(summary)}\n`);
process.exitCode = summary.violations.length === 0 ? 0 : 1;
