import { expect, it } from '@jest/globals';
import { printFindings, type ReportOptions } from '../../../../app/cli/doctor/report.js';
import { type Finding, fix, ok } from '../../../../src/domain/finding.js';
import { createMockScreen } from '../mock-screen.js';

const FINDINGS: readonly Finding[] = [
  ok('node', '22'),
  { ...ok('repairs', 'a: yes'), isProminent: true },
  fix('a approvals', 'add a person'),
  fix('b approvals', 'add a person'),
  { ...fix('a free SQL', 'it can write'), script: 'REVOKE' },
  { check: 'b free SQL', state: 'absent', seen: 'optional', script: 'GRANT' },
];

function print(options: ReportOptions) {
  const { screen, out, err } = createMockScreen();
  printFindings(FINDINGS, options, screen);
  return { rows: out().flatMap((line) => line.split('\t')[0] || []), text: out().join('\n'), err: err() };
}

it('shows each problem once, what Medic may repair, and one line for the rest', () => {
  expect(print({})).toMatchObject({
    rows: ['a approvals (+1)', 'a free SQL', 'repairs', 'REVOKE'],
    err: [expect.stringMatching(/^2 problems.*2 checks passed, with 1 note/)],
  });
});

it('shows the other checks, and the optional SQL, only on request', () => {
  expect(print({ all: true }).rows).toEqual([...FINDINGS.map(({ check }) => check), 'REVOKE']);
  expect(print({ sql: true }).rows).toContain('GRANT');
  expect(JSON.parse(print({ json: true }).text).value).toEqual(
    FINDINGS.map(({ isProminent: _, ...released }) => released),
  );
});
