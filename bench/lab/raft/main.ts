import { parseArgs } from 'node:util';
import type { CheckScope } from './checker.js';
import { MUTANTS, type Mutant } from './mutants.js';
import { reproduce, type TrialOptions } from './reproduce.js';
import { buildSchedule, type Schedule } from './schedule.js';
import { simulate } from './simulation.js';

/*
 * Runs the Raft core under simulated faults.
 *
 * - `npm run raft -- --seed N [--mutant NAME]` traces one seed, and shrinks it to the fewest events if it fails.
 * - `npm run raft -- [--from 1] [--seeds 2000]` runs many seeds and reports the failures and seeds per second.
 * - `npm run raft -- --mutants [--seeds 2000]` reports how many seeds it takes to detect each broken implementation.
 *
 * `--clients` checks only the results that clients saw, and whether the Raft group is serving at the end.
 *
 * Exits with 1 if a seed fails or a mutant goes undetected. Exits with 2 for an invalid number or an unknown mutant.
 */

const MUTANTS_BY_NAME: ReadonlyMap<string, Mutant> = new Map(Object.entries(MUTANTS));

function main(): number {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string' },
      from: { type: 'string', default: '1' },
      seeds: { type: 'string', default: '2000' },
      mutant: { type: 'string' },
      mutants: { type: 'boolean', default: false },
      clients: { type: 'boolean', default: false },
    },
  });
  if (values.mutant !== undefined && !MUTANTS_BY_NAME.has(values.mutant)) {
    console.error(`Unknown mutant \`${values.mutant}\`. Available mutants:\n${[...MUTANTS_BY_NAME.keys()].join('\n')}`);
    return 2;
  }
  for (const option of ['seed', 'from', 'seeds'] as const) {
    if (/^\d+$/.test(values[option] ?? '0')) continue;
    console.error(`--${option} must be a whole number, not \`${values[option]}\``);
    return 2;
  }
  const mutant = MUTANTS_BY_NAME.get(values.mutant ?? '');
  const checkMode: CheckScope = values.clients ? 'clients' : 'everybody';
  const range = { from: Number(values.from), seeds: Number(values.seeds), mutant, judge: checkMode };
  if (values.mutants) return findMutants(range);
  return values.seed === undefined ? runSeeds(range) : replay(Number(values.seed), { mutant, judge: checkMode });
}

interface SeedRange extends TrialOptions {
  from: number;
  seeds: number;
}

function replay(seed: number, trial: TrialOptions): number {
  const schedule = buildSchedule(seed);
  const { violation, counts } = traceRun(schedule, trial);
  if (!violation) {
    console.log(`\nseed ${seed} passed every check: ${JSON.stringify(counts)}`);
    return 0;
  }
  console.log(
    `\nseed ${seed} failed with ${violation.kind}; searching for the fewest events that reproduce the failure ...`,
  );
  const found = reproduce(schedule, trial);
  if (!found)
    throw new Error(
      `the failure of seed ${seed} did not reproduce: the simulation depends on something besides its schedule`,
    );
  console.log(`reduced ${schedule.events.length} events to ${found.schedule.events.length} in ${found.runs} runs:\n`);
  traceRun(found.schedule, trial);
  return 1;
}

function traceRun(schedule: Schedule, trial: TrialOptions) {
  console.log(`settings ${JSON.stringify(schedule.settings)}`);
  const onTrace = (at: number, what: string) => console.log(`${at.toFixed(2).padStart(8)}  ${what}`);
  return simulate({ schedule, ...trial, onTrace });
}

function runSeeds({ from, seeds, ...trial }: SeedRange): number {
  const startedMs = performance.now();
  const failed: number[] = [];
  for (let seed = from; seed < from + seeds; seed += 1) {
    const { violation } = simulate({ schedule: buildSchedule(seed), ...trial });
    if (!violation) continue;
    failed.push(seed);
    console.log(`seed ${seed}: ${violation.message}`);
  }
  const seconds = (performance.now() - startedMs) / 1000;
  const rate = (seeds / seconds).toFixed(1);
  console.log(`${seeds} seeds in ${seconds.toFixed(1)} s, ${rate} per second; ${failed.length} failed`);
  return failed.length === 0 ? 0 : 1;
}

function findMutants({ from, seeds, judge }: SeedRange): number {
  let missed = 0;
  for (const [name, mutant] of MUTANTS_BY_NAME) {
    const startedMs = performance.now();
    const found = findFirstFailure({ from, seeds, mutant, judge });
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(2);
    if (found === null) missed += 1;
    const resultText =
      found === null ? `bug not found in ${seeds} seeds` : `found after ${found.seeds} seeds: ${found.kind}`;
    console.log(`${name.padEnd(75)} ${resultText} (${seconds} s)`);
  }
  return missed === 0 ? 0 : 1;
}

function findFirstFailure({ from, seeds, ...trial }: SeedRange) {
  for (let tried = 0; tried < seeds; tried += 1) {
    const { violation } = simulate({ schedule: buildSchedule(from + tried), ...trial });
    if (violation) return { seeds: tried + 1, kind: violation.kind };
  }
  return null;
}

process.exitCode = main();
