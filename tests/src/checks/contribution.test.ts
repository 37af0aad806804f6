import { expect, it } from '@jest/globals';
import { contributeChecks } from '../../../src/checks/contribution.js';
import type { RecordedCheck } from '../../../src/subject/check-outcome.js';

it.each([
  ['', ''],
  ['ab', ', 2 without data (a, b)'],
  ['abcdefghij', ', 10 without data (a, b, c, d, e, f, g, h and 2 more)'],
])('names the checks that have no data on any node: "%s"', (ids, expected) => {
  const results: RecordedCheck[] = [
    { id: 'partly-read', severity: 'high', uncovered: { targets: ['db-1'] } },
    ...[...ids].map((id): RecordedCheck => ({ id, severity: 'high', uncovered: {} })),
  ];
  const summary = contributeChecks({ results }, {}).summary?.({ checks: { nodes: {}, results } });
  expect(summary).toEqual([`YAML checks: 1 passing${expected}`]);
});
