import { describe, expect, it } from '@jest/globals';
import { readAgentFixture, runAgent } from '../../support/agent-input.js';

/** The problems that the agent must report about unreadable input, by fixture name. Other fixtures have none. */
const GAPS: Readonly<Record<string, readonly string[]>> = {
  'odd-cut-short': ['11.xml is truncated: its last tests are missing'],
  'odd-wrong-files': [
    'coverage.xml: the XML has no `testcase` element; use the JUnit XML format',
    'notes.txt: not JUnit XML or a recognized test log format',
  ],
};

/**
 * The expected conclusions in these tests were written before the agent was first run on the fixtures, rather than
 * copied from its output.
 */
describe('CI health', () => {
  it.each([
    [
      'surefire-broken',
      'broken: 1 test fails consistently in the latest runs',
      ['broken shop.CartTest.countsItems'],
      ['ask Ben Okafor to fix or revert 9f2c1ab0e1d2, which broke shop.CartTest.countsItems'],
    ],
    [
      'pytest-flaky',
      'flaky: 1 test is flaky',
      ['flaky tests.test_sync.TestSync.test_catches_up[3]'],
      ['remove tests.test_sync.TestSync.test_catches_up[3] from the required merge checks until fixed'],
    ],
    [
      'jest-mixed',
      'broken: 1 test fails consistently in the latest runs, 1 test is flaky',
      ['broken api lists users', 'flaky api streams events'],
      [
        'find the commit that broke api lists users: git bisect start c0ffee12ab34 4b0f3a91c2d7',
        'remove api streams events from the required merge checks until fixed',
      ],
    ],
    [
      'github-runs',
      'broken: 1 test fails consistently in the latest runs',
      ['broken workflow CI'],
      ['find the commit that broke workflow CI: git bisect start 9f2c1ab0e1d2 4b0f3a91c2d7'],
    ],
    [
      'outside-the-code',
      'broken: 1 test fails consistently in the latest runs',
      ['broken Tls.Connects'],
      ['check what changed outside the code (image, service, time): Tls.Connects broke without a commit'],
    ],
    ['healthy', 'healthy: 2 tests in 3 reports', [], []],
    [
      'odd-cut-short',
      'broken: 1 test fails consistently in the latest runs',
      ['broken Disk.reads & writes'],
      ['fix Disk.reads & writes; the CI reports do not show which commit caused the failures'],
    ],
    [
      'odd-all-in-one',
      'cannot tell: 1 test failed once, in the last run',
      ['once Logout.works'],
      ['rerun the last build: a single failure is inconclusive'],
    ],
    [
      'odd-go-logs',
      'broken: 1 test fails consistently in the latest runs, 1 test failed once, in the last run',
      ['broken TestRound', 'once the build itself'],
      [
        'find the commit that broke TestRound: git bisect start 77ab01c 4b0f3a9',
        'rerun the last build on c0ffee1: a single failure is inconclusive',
      ],
    ],
    ['odd-wrong-files', 'cannot tell: no test report could be read', [], []],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = runAgent('ci-health', await readAgentFixture('ci-health', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    expect(report.gaps).toEqual(GAPS[name] ?? []);
  });
});
