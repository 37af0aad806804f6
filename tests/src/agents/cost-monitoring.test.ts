import { describe, expect, it } from '@jest/globals';
import { examineCosts } from '../../../src/agents/cost-monitoring/examine.js';
import { fixtureOf } from '../../support/agent-material.js';

/** Each expected conclusion was written before the agent was run on the files. */
describe('cost monitoring', () => {
  it.each([
    [
      'aws-cost-explorer',
      'risen: 2026-12 comes to 6837.89; EC2-Instances($) cost 3.2 times as much as usual',
      ['risen EC2-Instances($)'],
      ['find what EC2-Instances($) has run since 2026-12-15'],
    ],
    ['long-in-budget', 'as usual: 2026-12 comes to 479.57 of 500.00', [], []],
    [
      'prometheus-over',
      'over budget: 2026-12 comes to 372.00 of 300.00',
      ['budget 2026-12: 120.00 of 300.00 are spent'],
      ['decide by 2026-12-25: spend less, or raise the budget to 372.00'],
    ],
    [
      'medic-itself',
      'risen: 2026-12 comes to 36.40 of 50.00; Medic cost 8.0 times as much as usual',
      ['risen Medic'],
      ['find what Medic has run since 2026-12-16'],
    ],
    ['too-short', 'cannot tell: 3 days say nothing about what is usual', [], []],
    ['odd-german', 'as usual: 2026-12 comes to 41349.86', [], []],
    ['odd-which-month', 'cannot tell: no costs could be read', [], []],
    ['odd-weekends', 'as usual: 2026-12 comes to 2220.29', [], []],
    [
      'odd-spike',
      'risen: 2026-12 comes to 2495.00; web cost 36.3 times as much as usual',
      ['risen web'],
      ['ask what web ran on 2026-12-05; it is over'],
    ],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = examineCosts(await fixtureOf('cost-monitoring', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    const gaps = ['costs.csv: 01/02/2026 may be in two months: write dates as 2026-12-24'];
    expect(report.gaps).toEqual(name === 'odd-which-month' ? gaps : []);
  });
});
