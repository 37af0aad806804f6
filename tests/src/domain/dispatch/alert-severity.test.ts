import { expect, it } from '@jest/globals';
import { describeUnknownSeverities, readSeverity } from '../../../../src/domain/dispatch/alert-severity.js';

it.each([
  ['critical', ['s1', 'P0', 'SEV-1', 'Sev 1', 'CRIT', 'fatal', 'Disaster']],
  ['high', ['p2', 'sev_2', 'Major']],
  ['medium', ['s4', 'low', 'p10', 'constructor', '']],
  ['info', ['Informational', 'none']],
])('reads as %s: %j', (expected, words) => {
  for (const severity of words) expect(readSeverity({ severity })).toBe(expected);
});

it('warns only of words that are neither usual nor mapped', () => {
  const alerts = ['red', 'amber', 'warning', ''].map((severity) => ({ labels: { severity } }));
  expect(describeUnknownSeverities(alerts, { Red: 'critical' })).toContain(': amber.');
  expect(describeUnknownSeverities(alerts, { red: 'critical', amber: 'high' })).toBeNull();
});
