import { expect, it } from '@jest/globals';
import { parseDemoLine, sumPhases } from '../../../bench/compare/phases.js';

it('adds up repeated phases, and ignores lines that end no phase', () => {
  const lines = [
    '> start',
    '1970-01-01T00:00:02.000Z state     e1 3 of 4 stores Up',
    '1970-01-01T00:00:02.100Z also      tikv-0 is Disconnected',
    '1970-01-01T00:00:02.200Z           state of the continuation line',
    '1970-01-01T00:00:02.500Z queries   e2',
    '1970-01-01T00:00:03.250Z state     e3 3 of 4 stores Up',
  ].flatMap((text) => parseDemoLine(text) ?? []);
  const phases = { state: 'read', queries: 'query', plan: 'policy' };
  expect(sumPhases(phases, lines, 1_000)).toEqual({ read: 1_750, query: 500, policy: 0 });
});
