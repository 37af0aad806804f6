import { describe, expect, it } from '@jest/globals';
import { readAgentFixture, runAgent } from '../../support/agent-input.js';

/**
 * The expected conclusions in these tests were written before the agent was first run on the fixtures, rather than
 * copied from its output.
 */
describe('cost monitoring', () => {
  it.each([
    [
      'aws-cost-explorer',
      'risen: the forecast for 2026-12 comes to 6837.89; EC2-Instances($) cost 3.2 times as much as usual',
      ['risen EC2-Instances($)'],
      ['find out what EC2-Instances($) has been running since 2026-12-15'],
    ],
    ['long-in-budget', 'as usual: the forecast for 2026-12 comes to 479.57 against a budget of 500.00', [], []],
    [
      'prometheus-over',
      'over budget: the forecast for 2026-12 comes to 372.00 against a budget of 300.00',
      ['budget 2026-12: 120.00 of 300.00 spent'],
      ['decide by 2026-12-25: reduce spending, or raise the budget to 372.00'],
    ],
    [
      'medic-itself',
      'risen: the forecast for 2026-12 comes to 36.40 against a budget of 50.00; Medic cost 8.0 times as much as usual',
      ['risen Medic'],
      ['find out what Medic has been running since 2026-12-16'],
    ],
    ['too-short', 'cannot tell: 3 days of data is too little for a baseline', [], []],
    ['odd-german', 'as usual: the forecast for 2026-12 comes to 41349.86', [], []],
    ['odd-which-month', 'cannot tell: no costs could be read', [], []],
    ['odd-weekends', 'as usual: the forecast for 2026-12 comes to 2220.29', [], []],
    [
      'odd-spike',
      'risen: the forecast for 2026-12 comes to 2495.00; web cost 36.3 times as much as usual',
      ['risen web'],
      ['find out what web ran on 2026-12-05; the spike has ended'],
    ],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = runAgent('cost-monitoring', await readAgentFixture('cost-monitoring', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    const gaps = ['costs.csv: 01/02/2026 is ambiguous (day or month first): write dates as 2026-12-24'];
    expect(report.gaps).toEqual(name === 'odd-which-month' ? gaps : []);
  });

  it('names the cause when Medic has spent nothing', () => {
    const budget = { kind: 'budget', value: { total: { ceilingMicros: 50_000_000 }, days: [] } };
    expect(runAgent('cost-monitoring', { 'budget.json': JSON.stringify(budget) })).toMatchObject({
      verdict: 'cannot tell',
      gaps: [expect.stringContaining('no spending on model calls')],
    });
  });
});
