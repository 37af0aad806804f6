import { describe, expect, it } from '@jest/globals';
import { examineDependencies } from '../../../src/agents/dependency-triage/examine.js';
import { fixtureOf } from '../../support/agent-material.js';

/** Each expected conclusion was written before the agent was run on the files. */
describe('dependency triage', () => {
  it.each([
    [
      'npm7',
      'vulnerable: 2 packages in production, 1 in development, 2 of 3 can be mended without breaking anything',
      ['critical lodash 4.17.15', 'high qs 6.7.0', 'moderate nanoid 3.1.12'],
      [
        'npm update lodash',
        'npm install express@4.18.2',
        'npm install mocha@10.2.0, and test: it may break what uses it',
      ],
    ],
    [
      'npm6',
      'vulnerable: 2 packages in production, 1 in development, 1 of 3 can be mended without breaking anything',
      ['critical hawkeye 2.0.0', 'low minimist 0.0.8', 'high braces 1.8.5'],
      [
        'decide on hawkeye: no version mends it yet: replace it, or say why it does no harm here',
        'npm install mkdirp@0.5.5',
        'npm install gulp@4.0.2, and test: it may break what uses it',
      ],
    ],
    [
      'osv-python',
      'vulnerable: 1 package, in production or not, 1 in development, 2 of 2 can be mended without breaking anything',
      ['critical django 2.2.1', 'high requests 2.19.0'],
      ['update to django 2.2.28', 'update to requests 2.20.0'],
    ],
    [
      'osv-records',
      'vulnerable: 1 package in production, 1 of 1 can be mended without breaking anything',
      ['high ini 1.3.5'],
      ['npm update ini'],
    ],
    ['clean', 'clean: no vulnerability is known', [], []],
    [
      'lock-alone',
      'cannot tell: a lock file alone names no vulnerability: add `npm audit --json` or records of OSV',
      [],
      [],
    ],
    ['odd-no-lock', 'cannot tell: no report could be read', [], []],
    ['odd-powershell-old-report', 'clean: what the reports name is not installed', [], []],
    [
      'odd-warnings-around',
      'vulnerable: 1 package, in production or not, 1 of 1 can be mended without breaking anything',
      ['high qs'],
      ['npm install express@4.18.2'],
    ],
    [
      'odd-yarn-lines',
      'vulnerable: 1 package, in production or not, 0 of 1 can be mended without breaking anything',
      ['high braces 1.8.5'],
      ['update gulp until it brings braces 2.3.1, and test: it may break what uses it'],
    ],
  ])('concludes from %s: %s', async (name, summary, findings, plan) => {
    const report = examineDependencies(await fixtureOf('dependency-triage', name));
    expect(report.summary).toBe(summary);
    expect(report.findings.map(({ kind, about }) => `${kind} ${about}`)).toEqual(findings);
    expect(report.plan).toEqual(plan);
    expect(report.gaps).toEqual(
      name === 'odd-no-lock'
        ? ['audit.json: npm made no report: ENOLOCK This command requires an existing lockfile.']
        : [],
    );
  });
});
