import { describe, expect, it } from '@jest/globals';
import { readAgentFixture, runAgent } from '../../support/agent-input.js';

/**
 * The expected conclusions in these tests were written before the agent was first run on the fixtures, rather than
 * copied from its output.
 */
describe('dependency triage', () => {
  it.each([
    [
      'npm7',
      'vulnerable: 2 packages in production, 1 in development, 2 of 3 can be fixed without breaking changes',
      ['critical lodash 4.17.15', 'high qs 6.7.0', 'moderate nanoid 3.1.12'],
      [
        'npm update lodash',
        'npm install express@4.18.2',
        'npm install mocha@10.2.0, then test: this may be a breaking change',
      ],
    ],
    [
      'npm6',
      'vulnerable: 2 packages in production, 1 in development, 1 of 3 can be fixed without breaking changes',
      ['critical hawkeye 2.0.0', 'low minimist 0.0.8', 'high braces 1.8.5'],
      [
        'decide how to handle hawkeye: no fixed version exists yet: replace the package, or document why the vulnerability does not affect you',
        'npm install mkdirp@0.5.5',
        'npm install gulp@4.0.2, then test: this may be a breaking change',
      ],
    ],
    [
      'osv-python',
      'vulnerable: 1 package that may be in production, 1 in development, 2 of 2 can be fixed without breaking changes',
      ['critical django 2.2.1', 'high requests 2.19.0'],
      ['update to django 2.2.28', 'update to requests 2.20.0'],
    ],
    [
      'osv-records',
      'vulnerable: 1 package in production, 1 of 1 can be fixed without breaking changes',
      ['high ini 1.3.5'],
      ['npm update ini'],
    ],
    ['clean', 'clean: no known vulnerabilities', [], []],
    [
      'lock-alone',
      'cannot tell: a lock file alone lists no vulnerabilities: add `npm audit --json` output or OSV records',
      [],
      [],
    ],
    ['odd-no-lock', 'cannot tell: no report could be read', [], []],
    ['odd-powershell-old-report', 'clean: the reported vulnerable versions are not installed', [], []],
    [
      'odd-warnings-around',
      'vulnerable: 1 package that may be in production, 1 of 1 can be fixed without breaking changes',
      ['high qs'],
      ['npm install express@4.18.2'],
    ],
    [
      'odd-yarn-lines',
      'vulnerable: 1 package that may be in production, 0 of 1 can be fixed without breaking changes',
      ['high braces 1.8.5'],
      ['update gulp to a version that pulls in braces 2.3.1, then test: this may be a breaking change'],
    ],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = runAgent('dependency-triage', await readAgentFixture('dependency-triage', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    expect(report.gaps).toEqual(
      name === 'odd-no-lock'
        ? ['audit.json: npm produced no report: ENOLOCK This command requires an existing lockfile.']
        : [],
    );
  });
});
