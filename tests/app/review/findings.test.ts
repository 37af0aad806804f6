import { expect, it } from '@jest/globals';
import { reviewChecks } from '../../../app/review/findings.js';

it('lists a shipped check without data as unchecked, not as passed', () => {
  const results = [
    { id: 'no-data', severity: 'high', uncovered: { reason: 'connection refused' } },
    { id: 'fine', severity: 'high' },
  ];
  const checks = results.map(({ id }) => ({ name: id, use: 'files' }));
  expect(reviewChecks({ checks }, { checks: { nodes: {}, results } })).toEqual({
    findings: [],
    notChecked: [{ check: 'no-data', targets: [], reason: 'connection refused' }],
    passed: 1,
  });
});
