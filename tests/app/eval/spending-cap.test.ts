import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createCampaign } from '../../../app/eval/files.js';
import { createSpendingCap } from '../../../app/eval/spending-cap.js';
import { loadBudget } from '../../../src/config/budget.js';
import { createSpendingJournal } from '../../../src/evidence/spending-journal.js';
import { buildScoredTrial } from '../../support/scored-trial.js';

const home = mkdtempSync(join(tmpdir(), 'medic-cap-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

function begin(name, settings) {
  const arm = { name: 'claude', operator: 'claude', model: 'claude-sonnet-5', repeats: 4 };
  const campaign = { name, faults: ['node_kill'], arms: [arm], withoutFault: 0, seed: 1, mostUsd: 6, ...settings };
  const files = createCampaign(home, campaign, { conditions: {}, prompts: {} });
  const cap = createSpendingCap();
  return {
    files,
    release: (index) => cap.release(files.trials[index]),
    /**
     * Returns the monthly spending limit for the Medic instance that runs one fault-injection trial, or `null` if the
     * trial is skipped.
     */
    async reserve(index) {
      const { claude } = await cap.reserve(files, { trial: files.trials[index], arm, claude: {} });
      return claude ? (await loadBudget(claude.budgetFile)).ceilings.monthUsd : null;
    },
    async spend(index, id, outcome) {
      const journal = createSpendingJournal({ home: join(files.getTrialFolder(files.trials[index]), 'medic') });
      const at = new Date().toISOString();
      await journal.write({ at, reserved: { id, micros: 1e6 } });
      if (outcome) await journal.write({ at, settled: { id, outcome } });
    },
  };
}

it('divides the cap among parallel trials, and passes on what a trial did not spend', async () => {
  const { reserve, release, spend } = begin('parallel', { parallel: 3 });
  expect(await Promise.all([0, 1, 2].map(reserve))).toEqual([2, 2, 2]);
  await spend(0, 'a', { kind: 'used', micros: 500_000 });
  release(0);
  expect(await reserve(3)).toBe(1.5);
});

it("counts an interrupted trial's calls, at their worst-case cost if the outcome is unknown", async () => {
  const { reserve, spend } = begin('interrupted');
  await spend(0, 'a');
  await spend(0, 'b', { kind: 'unknown' });
  await spend(0, 'c', { kind: 'released' });
  expect(await reserve(1)).toBe(4);
});

it('skips a trial if the imported trials left too little for a model call', async () => {
  const { files, reserve } = begin('imported');
  files.save({ ...buildScoredTrial({ trial: files.trials[0] }), work: { usd: 5.9 } });
  expect(await reserve(1)).toBeNull();
});

it("never raises the user's own ceiling", async () => {
  const { ceilings } = await loadBudget('policies/budget.yaml');
  expect(await begin('generous', { mostUsd: 9_000 }).reserve(0)).toBe(ceilings.monthUsd);
});
