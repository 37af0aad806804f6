import { expect, it } from '@jest/globals';
import { renderEvaluationPage } from '../../../../app/eval/scoring/page.js';
import { computeScores } from '../../../../app/eval/scoring/scores.js';
import { buildScoredTrial } from '../../../support/scored-trial.js';

it('has a page for each trial, with every query of its tickets and the results', () => {
  const trial = { number: 3, fault: 'node_kill', arm: 'rules', seed: 7 };
  const records = [{ ...buildScoredTrial({ trial }), left: ['- "state": "running"'], load1: 1.5 }];
  const commands = [{ line: 'e2 lab$ labctl logs tikv-1 -> ended', output: '<script>alert(1)</script>' }];
  const page = renderEvaluationPage({
    campaign: {
      name: 'weekly',
      subject: 'tikv',
      lab: 'local',
      profile: 'fast',
      demand: 'steady',
      seed: 1,
      mostUsd: 0,
      faults: ['node_kill'],
      arms: [],
      withoutFault: 0,
      like: { name: 'prod', shape: { stores: 8 }, versions: { pd: ['v7.5.1'] }, settings: {} },
    },
    conditions: 'Begun today.',
    localPrograms: 'simulated',
    planned: 2,
    records,
    scores: computeScores(records, []),
    stories: new Map([[3, [{ ticket: 'tikv/1', timeline: [], hypotheses: [], commands }]]]),
  });
  for (const expectedText of [
    'labs modeled on prod, 8 stores, pd v7.5.1. Begun today.',
    '1 of 2 trials have not finished yet.',
    'href="#trial-3"',
    'seed 7, load 1.5. tikv-1: dead',
    '- &quot;state&quot;: &quot;running&quot;',
    '<summary>e2 lab$ labctl logs tikv-1 -&gt; ended</summary><pre>&lt;script&gt;alert(1)&lt;/script&gt;</pre>',
  ])
    expect(page).toContain(expectedText);
});
