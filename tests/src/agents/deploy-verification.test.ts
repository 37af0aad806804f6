import { describe, expect, it } from '@jest/globals';
import { examineDeploy } from '../../../src/agents/deploy-verification/examine.js';
import { fixtureOf } from '../../support/agent-material.js';

const AGAIN = ['deploy 77ab01c again', 'find out what 9f2c1ab changed before it is deployed anew'];
const LONGER = ['measure for longer, or give objectives, and ask again'];

/** Each expected conclusion was written before the agent was run on the files. */
describe('deploy verification', () => {
  it.each([
    [
      'slower',
      'roll back: request_latency_p99{service="shop"} is worse since 9f2c1ab',
      ['worse request_latency_p99{service="shop"}', 'well error_ratio'],
      AGAIN,
    ],
    ['no-harm', 'keep: 9f2c1ab did no harm to any of 2 series', ['well error_ratio', 'well request_latency_p99'], []],
    ['slower-within-objective', 'keep: 9f2c1ab did no harm to request_latency_p99', ['well request_latency_p99'], []],
    [
      'began-before',
      'cannot tell: request_latency_p99 does not show whether 9f2c1ab did harm',
      ['unclear request_latency_p99'],
      LONGER,
    ],
    [
      'too-soon',
      'cannot tell: request_latency_p99 does not show whether 9f2c1ab did harm',
      ['unclear request_latency_p99'],
      LONGER,
    ],
    [
      'deploy-failed',
      'roll back: the deploy of 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a itself failed',
      [],
      [
        'deploy what ran before 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a again',
        'find out what 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a changed before it is deployed anew',
      ],
    ],
    [
      'odd-german-sheet',
      'roll back: Fehlerquote, Verfügbarkeit are worse since v1.20',
      ['worse Fehlerquote', 'worse Verfügbarkeit'],
      ['deploy v1.19 again', 'find out what v1.20 changed before it is deployed anew'],
    ],
    ['odd-counter-restarted', 'keep: 1.20 did no harm to http_errors_total', ['well http_errors_total'], []],
    ['odd-which-way', 'cannot tell: widgets does not show whether 9f2c1ab did harm', ['unclear widgets'], LONGER],
    ['odd-no-deploy', 'cannot tell: no file says when the deploy was', [], []],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = examineDeploy(await fixtureOf('deploy-verification', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    expect(report.gaps).toEqual([]);
  });
});
