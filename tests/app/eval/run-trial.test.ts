import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { createCampaign } from '../../../app/eval/files.js';
import { createTrialActivities } from '../../../app/eval/run-trial.js';

const home = mkdtempSync(join(tmpdir(), 'medic-run-trial-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

/** The rate limiter has no lab on machines, so each attempt is invalid before it starts a process. */
async function listSteps(name, calls) {
  const arms = [{ name: 'rules', operator: 'rules', repeats: 1 }];
  const lab = { subject: 'rate-limiter', lab: 'machines', profile: 'fast' };
  const campaign = { name, ...lab, faults: ['limiter_kill'], arms, withoutFault: 0, seed: 1 };
  createCampaign(home, campaign, { conditions: {}, prompts: {} });
  const steps = [];
  const { runTrial } = createTrialActivities({ home, reportStep: (step) => steps.push(step) });
  const results = await Promise.all(Array.from({ length: calls }, () => runTrial({ campaign: name, number: 1 })));
  expect(results).toEqual(Array(calls).fill('void'));
  return steps;
}

it('does not start a trial again when Temporal retries it while it is still running', async () => {
  const once = await listSteps('once', 1);
  expect(once[0]).toBe('1 limiter_kill: starting a new service');
  expect(await listSteps('retried', 2)).toEqual(once);
});
