import { expect, it } from '@jest/globals';
import { runKillBatch } from '../../bench/durability/kills.js';

it('repeats no step, loses none and leaves no ticket stuck when the worker is killed during plans and rollbacks', async () => {
  const results = await runKillBatch({ seed: 1, size: 4, maxKills: 2 });
  expect(results.filter(({ violation }) => violation)).toEqual([]);
  expect(results.some(({ kills }) => kills.plan + kills.rollback > 0)).toBe(true);
}, 600_000);
