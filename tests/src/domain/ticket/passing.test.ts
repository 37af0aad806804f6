import { expect, it } from '@jest/globals';
import { ticketId } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';
import { listPassing } from '../../../../src/domain/ticket/passing.js';

const build = (invariant: string, target = 'a') =>
  ({ invariant, target, fingerprint: `${invariant}/${target}` }) as Violation;

it('takes only a check with a fresh result for passing', () => {
  const violations = [build('up'), build('up', 'b'), build('up', 'gone'), build('fast'), build('alert:Slow')];
  const state = { broken: [build('up', 'b')], unknown: ['fast'], absent: ['gone'] };
  expect(listPassing({ id: ticketId('db', 1), violations }, state)).toEqual(['up/a']);
});
