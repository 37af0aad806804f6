import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { assignOperator } from '../../../app/eval/arm.js';
import { type CampaignFiles, createCampaign } from '../../../app/eval/files.js';
import type { Arm, Campaign } from '../../../app/eval/scoring/campaign.js';
import { buildScoredTrial } from '../../support/scored-trial.js';

const home = mkdtempSync(join(tmpdir(), 'medic-arms-'));
afterAll(() => rmSync(home, { recursive: true, force: true }));

const begin = (name: string, arm: Arm): CampaignFiles => {
  const campaign: Campaign = {
    name,
    subject: 'tikv',
    lab: 'local',
    profile: 'fast',
    demand: 'steady',
    mostUsd: 10,
    withoutFault: 0,
    seed: 1,
    faults: ['node_kill'],
    arms: [arm],
  };
  const conditions = { begun: '2026-01-01T00:00:00.000Z', medic: '1.0.0', cores: 2, node: 'v20' };
  return createCampaign(home, campaign, { conditions, prompts: {} });
};

describe('an arm that replays recorded answers', () => {
  const arm: Arm = { name: 'again', operator: 'recorded', answersOf: 'weekly/claude', repeats: 3 };

  it('reuses the seeds of the recorded trials in rotation, and requires a trial of the same fault', async () => {
    const recorded = begin('weekly', { name: 'claude', operator: 'claude', repeats: 2 });
    const files = begin('later', arm);
    const [first] = files.trials;
    if (!first) throw new Error('nothing is planned');
    await expect(assignOperator(first, { home, files, arm })).rejects.toThrow(
      'weekly/claude has no trial of node_kill',
    );
    for (const trial of recorded.trials) recorded.save(buildScoredTrial({ trial }));
    const played = await Promise.all(files.trials.map((trial) => assignOperator(trial, { home, files, arm })));
    const [a, b] = recorded.trials.map(({ seed }) => seed);
    expect(played.map(([, { seed }]) => seed)).toEqual([a, b, a]);
  });
});

it('retries invalid trials, except those that no lab can run', () => {
  const files = begin('busy', { name: 'rules', operator: 'rules', repeats: 3 });
  const [a, b, c] = files.trials;
  if (!a || !b || !c) throw new Error('three trials are planned');
  const nothing = { kind: 'void', at: '2026-01-01T00:00:00.000Z', why: 'the lab was not healthy' } as const;
  files.save(buildScoredTrial({ trial: a }));
  files.save({ ...nothing, trial: b });
  files.save({ ...nothing, trial: c, isImpossible: true });
  files.requeueInvalidTrials();
  expect(files.records().map(({ trial }) => trial.number)).toEqual([1, 3]);
});
