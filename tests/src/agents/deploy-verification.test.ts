import { describe, expect, it } from '@jest/globals';
import { readAgentFixture, runAgent } from '../../support/agent-input.js';

const REDEPLOY_ADVICE = ['redeploy 77ab01c', 'find out what 9f2c1ab changed before deploying it again'];
const MEASURE_LONGER_ADVICE = [
  'collect metrics for longer or set thresholds under `objectives`, then run the check again',
];

/**
 * The expected conclusions in these tests were written before the agent was first run on the fixtures, rather than
 * copied from its output.
 */
describe('deploy verification', () => {
  it.each([
    [
      'slower',
      'roll back: request_latency_p99{service="shop"} is worse since 9f2c1ab',
      ['worse request_latency_p99{service="shop"}', 'well error_ratio'],
      REDEPLOY_ADVICE,
    ],
    [
      'no-harm',
      'keep: 9f2c1ab caused no regression in any of 2 series',
      ['well error_ratio', 'well request_latency_p99'],
      [],
    ],
    [
      'slower-within-objective',
      'keep: 9f2c1ab caused no regression in request_latency_p99',
      ['well request_latency_p99'],
      [],
    ],
    [
      'began-before',
      'cannot tell: request_latency_p99 does not show whether 9f2c1ab caused a regression',
      ['unclear request_latency_p99'],
      MEASURE_LONGER_ADVICE,
    ],
    [
      'too-soon',
      'cannot tell: request_latency_p99 does not show whether 9f2c1ab caused a regression',
      ['unclear request_latency_p99'],
      MEASURE_LONGER_ADVICE,
    ],
    [
      'deploy-failed',
      'roll back: the deploy of 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a itself failed',
      [],
      [
        'redeploy the revision that ran before 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a',
        'find out what 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a changed before deploying it again',
      ],
    ],
    [
      'odd-german-sheet',
      'roll back: Fehlerquote, Verfügbarkeit are worse since v1.20',
      ['worse Fehlerquote', 'worse Verfügbarkeit'],
      ['redeploy v1.19', 'find out what v1.20 changed before deploying it again'],
    ],
    ['odd-counter-restarted', 'keep: 1.20 caused no regression in http_errors_total', ['well http_errors_total'], []],
    [
      'odd-which-way',
      'cannot tell: widgets does not show whether 9f2c1ab caused a regression',
      ['unclear widgets'],
      MEASURE_LONGER_ADVICE,
    ],
    ['odd-no-deploy', 'cannot tell: no input file gives the time of the deploy', [], []],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = runAgent('deploy-verification', await readAgentFixture('deploy-verification', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    expect(report.gaps).toEqual([]);
  });
});
