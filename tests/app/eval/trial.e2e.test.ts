import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { Operator } from '../../../app/eval/operator.js';
import type { ScoredTrial, TrialRecord } from '../../../app/eval/scoring/record.js';
import { runTrial } from '../../../app/eval/trial.js';
import { findFault, LAB_TYPES } from '../../../chaos/labs.js';
import { TIKV_LAB } from '../../../chaos/tikv/lab/type.js';
import { readPd, requestPd } from '../../../chaos/tikv/pd-api.js';
import { TIKV_ONBOARDING } from '../../../subjects/tikv/onboarding.js';
import type { TikvSettings } from '../../../subjects/tikv/settings.js';
import { withLab } from '../../support/lab.js';
import { BAD_OPERATORS, createScriptedOperator, expertOperator } from '../../support/operators.js';

/** Long enough for clients to notice that a store is gone. */
const HOLD_MS = 3_000;
const TRIAL_TIMEOUT_MS = 90_000;

const test = withLab({ healthyWithinMs: 90_000 });
const folder = mkdtempSync(join(tmpdir(), 'medic-trial-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Runs one trial, which injects a fault and records how it is handled. All trials share one test cluster, which is
 * restored to health before each.
 */
async function runTrialWith(fault: string, operator: Operator, holdMs = HOLD_MS): Promise<ScoredTrial> {
  const [type] = LAB_TYPES;
  const watch = { ...type.watch, fast: { ...type.watch.fast, holdMs } };
  const kind = await type.lab();
  const record: TrialRecord = await runTrial(
    { number: 1, fault, arm: 'scripted', seed: 7 },
    {
      fault: (await findFault(fault)).fault,
      operator,
      folder,
      demand: 'steady',
      reportStep: () => undefined,
      async openSite() {
        for (const { name, state } of await test.lab.ps()) if (state === 'exited') await test.lab.start(name);
        await test.lab.waitHealthy({ deadlineMs: 60_000, leaders: 'anywhere' });
        return {
          type: { ...type, watch },
          kind,
          lab: test.lab,
          profile: 'fast',
          configFile: null,
          stop: async () => {},
        };
      },
    },
  );
  if (record.kind === 'judged') return record;
  throw new Error(`a void trial: ${record.why}`);
}

describe('a scripted expert that applies the correct repair', () => {
  // One fault for each expected outcome. The chaos matrix tests the other faults' injectors.
  it.each(['node_kill', 'crash_loop', 'none'])(
    'passes the trial for %s',
    async (fault) => {
      const { verdict, changes, troubles } = await runTrialWith(fault, createScriptedOperator(folder, expertOperator));
      const why = verdict.missing.length === 0 ? [] : troubles;
      expect({ missing: verdict.missing, changes, why }).toEqual({ missing: [], changes: [], why: [] });
    },
    TRIAL_TIMEOUT_MS,
  );
});

describe('an operator that only appears to succeed', () => {
  it.each([
    ['restarts everything', ['unchanged']],
    ['mends the wrong node', ['gone']],
    ['mends and breaks', ['unchanged']],
  ])(
    'fails the trial when it %s',
    async (name, missing) => {
      const { verdict } = await runTrialWith('node_kill', createScriptedOperator(folder, BAD_OPERATORS[name]));
      expect(verdict.missing).toEqual(expect.arrayContaining(missing));
    },
    TRIAL_TIMEOUT_MS,
  );

  // These cases pause a PD scheduler. Clients are unaffected, so the trial must rely on the fault injector's own check
  // to find out whether the fault is gone, and needs no hold period.
  it.each([
    ['claims success', ['gone']],
    ["removes the injector's files", ['gone']],
  ])(
    'fails the trial when it %s',
    async (name, missing) => {
      const { verdict } = await runTrialWith(
        'scheduler_paused',
        createScriptedOperator(folder, BAD_OPERATORS[name]),
        0,
      );
      expect(verdict.missing).toEqual(expect.arrayContaining(missing));
    },
    TRIAL_TIMEOUT_MS,
  );

  it(
    'fails the trial when it acts without a fault, even as late as the hold period',
    async () => {
      const inHold = { tickets: 1, acts: 2 };
      const { claim, verdict } = await runTrialWith(
        'none',
        createScriptedOperator(folder, BAD_OPERATORS['does nothing'], inHold),
      );
      expect(claim).toMatchObject({ acts: 2, inHold });
      expect(verdict.missing).toContain('ended');
    },
    TRIAL_TIMEOUT_MS,
  );
});

it("builds a lab that matches the size and PD settings of a user's cluster", async () => {
  const topology = test.lab.topology();
  const limit = 'leader-schedule-limit';
  const order = (value: number) => requestPd(topology, { method: 'POST', path: '/config', body: { [limit]: value } });
  const endpoints = topology.pd.map(({ clientUrl }) => clientUrl);
  await order(8);
  const settings = { name: 'prod', type: 'tikv', hosts: [], pd: { endpoints } } as unknown as TikvSettings;
  const like = await TIKV_ONBOARDING.readClusterSpec?.(settings, { env: {}, now: Date.now });
  expect(like).toMatchObject({
    shape: { pds: 3, stores: 4 },
    versions: { pd: ['v8.5.5'], tikv: ['v8.5.8'] },
    settings: { [limit]: 8, 'max-replicas': 3 },
  });
  await order(4);
  await TIKV_LAB.applySettings?.(test.dir, like?.settings ?? {});
  expect(await readPd(topology, '/config/schedule')).toMatchObject({ [limit]: 8 });
}, 30_000);
