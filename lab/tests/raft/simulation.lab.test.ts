import { beforeAll, describe, expect, it } from '@jest/globals';
import { type KnownMutant, MUTANTS } from '../../../bench/lab/raft/mutants.js';
import type { TrialOptions } from '../../../bench/lab/raft/reproduce.js';
import { buildSchedule } from '../../../bench/lab/raft/schedule.js';
import { type SimulationResult, simulate } from '../../../bench/lab/raft/simulation.js';

/**
 * Number of random seeds to simulate. To run more seeds, or to replay one step by step, use `npm run raft`. See
 * lab/docs/raft.md.
 */
const SEEDS = 2000;
const MUTANT_SEEDS = 1000;
const MUTANTS_BY_NAME = Object.entries<KnownMutant>(MUTANTS);

describe('a Raft group in a simulation of loss, delay, partitions, pauses and power cuts', () => {
  const results: SimulationResult[] = [];

  beforeAll(() => {
    for (let at = 0; at < SEEDS; at += 1) results.push(simulate({ schedule: buildSchedule(at + 1) }));
  }, 300_000);

  it('keeps every safety property and recovers, for every seed', () => {
    const failed = results.filter(({ violation }) => violation);
    const lines = failed.map(({ seed, violation }) => `npm run raft -- --seed ${seed}: ${violation?.message}`);
    expect(lines).toEqual([]);
  });

  it('exercises enough elections, crashes, snapshots, writes and reads to be meaningful', () => {
    const total = (count: keyof SimulationResult['counts']) =>
      results.reduce((sum, { counts }) => sum + counts[count], 0);
    const perSeed = { elections: 3, crashes: 2, installs: 1, acknowledged: 20, reads: 20, changes: 1 } as const;
    for (const [count, least] of Object.entries(perSeed)) {
      const got = total(count as keyof typeof perSeed);
      if (got < least * SEEDS) throw new Error(`only ${got} ${count} in ${SEEDS} seeds, expected ${least} in each`);
    }
  });

  it('elects a leader and commits on all members soon after the faults end', () => {
    const slowest = Math.max(...results.map(({ recoveryTicks }) => recoveryTicks));
    expect(slowest).toBeLessThan(100);
  });

  it('gives the same run for the same seed', () => {
    expect(simulate({ schedule: buildSchedule(7) })).toEqual(simulate({ schedule: buildSchedule(7) }));
  });
});

describe('the full set of simulation checks', () => {
  it.each(MUTANTS_BY_NAME)(
    'detects a member that %s',
    (_, mutant) => {
      const violation = findFirstViolation({ mutant });
      expect(mutant.shows).toContain(violation.kind);
    },
    120_000,
  );
});

describe('the simulated clients, which see only their responses,', () => {
  it.each(MUTANTS_BY_NAME.filter(([, { clientsSee }]) => clientsSee))(
    'detect a member that %s',
    (_, mutant) => {
      const { kind, message } = findFirstViolation({ mutant, judge: 'clients' });
      expect(kind).toBe('not-linearizable');
      expect(message).toMatch(
        /the register: no valid ordering of operations explains read .*; the key could have contained /,
      );
    },
    120_000,
  );
});

function findFirstViolation(trial: TrialOptions & { readonly mutant: KnownMutant }) {
  const { from = 1 } = trial.mutant;
  for (let seed = from; seed < from + MUTANT_SEEDS; seed += 1) {
    const { violation } = simulate({ schedule: buildSchedule(seed), ...trial });
    if (violation) return violation;
  }
  throw new Error(`${MUTANT_SEEDS} seeds show nothing wrong`);
}
