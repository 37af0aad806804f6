import { describe, expect, it } from '@jest/globals';
import { type Campaign, planTrials } from '../../../../app/eval/scoring/campaign.js';
import { compareScores } from '../../../../app/eval/scoring/compare.js';
import type { ScoredTrial, TrialRecord } from '../../../../app/eval/scoring/record.js';
import { computeScores } from '../../../../app/eval/scoring/scores.js';
import { buildScoredTrial } from '../../../support/scored-trial.js';

const CAMPAIGN: Campaign = {
  name: 'weekly',
  subject: 'tikv',
  lab: 'local',
  profile: 'fast',
  demand: 'steady',
  mostUsd: 10,
  faults: ['node_kill', 'crash_loop'],
  arms: [
    { name: 'rules', operator: 'rules', repeats: 4 },
    { name: 'none', operator: 'none', repeats: 2 },
  ],
  withoutFault: 0.2,
  seed: 7,
};

const buildTrial = (number: number, arm: string, won: boolean): ScoredTrial =>
  buildScoredTrial({ trial: { number, fault: 'node_kill', arm, seed: number }, truth: won ? 'gone' : 'present' });

describe('the plan of a campaign', () => {
  it('repeats each fault as requested, runs 20% of trials without a fault, and is deterministic for a seed', () => {
    const trials = planTrials(CAMPAIGN);
    const count = (arm: string, fault: string) => trials.filter((one) => one.arm === arm && one.fault === fault).length;
    expect([count('rules', 'node_kill'), count('rules', 'crash_loop'), count('rules', 'none')]).toEqual([4, 4, 2]);
    expect([count('none', 'node_kill'), count('none', 'none')]).toEqual([2, 1]);
    expect(trials).toEqual(planTrials(CAMPAIGN));
    expect(trials.map(({ fault }) => fault)).not.toEqual(
      planTrials({ ...CAMPAIGN, seed: 8 }).map(({ fault }) => fault),
    );
  });
});

describe('the scores of a campaign', () => {
  const many = (arm: string, wins: number, losses: number): TrialRecord[] =>
    Array.from({ length: wins + losses }, (_, at) => buildTrial(at, arm, at < wins));

  it('show the improvement over having no operator, and exclude invalid trials', () => {
    const left: TrialRecord = {
      kind: 'void',
      trial: { number: 99, fault: 'node_kill', arm: 'rules', seed: 1 },
      at: '',
      why: 'no lab',
    };
    const { arms, voids } = computeScores([...many('rules', 9, 1), ...many('none', 0, 10), left], ['none']);
    expect(arms[0]).toMatchObject({ arm: 'rules', wins: { wins: 9, of: 10 } });
    expect(arms[0]?.lift?.low).toBeGreaterThan(0.4);
    expect(arms[1]?.lift).toBeNull();
    expect(voids).toEqual([left]);
  });

  it('report better or worse only when the difference is statistically significant', () => {
    const [bad, good, same] = [many('rules', 5, 15), many('rules', 19, 1), many('rules', 6, 14)].map((r) =>
      computeScores(r, []),
    );
    const getComparison = (before = bad, after = good) =>
      before && after ? compareScores(before, after)[0]?.says : undefined;
    expect([getComparison(bad, good), getComparison(good, bad), getComparison(bad, same)]).toEqual([
      'better',
      'worse',
      'cannot tell',
    ]);
  });
});
