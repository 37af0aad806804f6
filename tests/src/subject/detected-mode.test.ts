import { describe, expect, it } from '@jest/globals';
import { evidenceId, instant } from '../../../src/domain/ids.js';
import { gap, known, type Reading } from '../../../src/domain/monitor/reading.js';
import { defineDetectedMode } from '../../../src/subject/detected-mode.js';
import { definePlugin, listHypotheses } from '../../support/diagnosis.js';

type Queues = Record<string, Reading<number>>;

const ORIGIN = { at: instant(0), source: 'test' };
const [EMPTY, LONG, UNREAD] = [known(0, ORIGIN), known(500, ORIGIN), gap('timed out', ORIGIN)];

const mode = defineDetectedMode<Queues>({
  id: 'queue-stuck',
  title: 'a queue is not being drained',
  advice: 'Restart the consumer.',
  check: { name: 'queue-drains', title: 'every queue is short' },
  reads: (queues) => queues,
  find: (queues) =>
    Object.entries(queues).flatMap(([target, length]) =>
      length.known && length.value > 100 ? { target, message: `${length.value} jobs` } : [],
    ),
});
const service = definePlugin({ modes: [mode] });

describe('a detected failure mode', () => {
  it('gives a service a check that fails where there is a problem, and is unknown where there is no reading', () => {
    expect(service.checks.map(({ check }) => check({ a: LONG, b: EMPTY, c: UNREAD }))).toMatchObject([
      { known: true, broken: [{ target: 'a', severity: 'high', advice: mode.advice }], unjudged: ['c'] },
    ]);
    expect(mode.check.check({ a: UNREAD }).known).toBe(false);
  });

  it.each([
    ['is still there', { a: LONG }, 'supported', 'no'],
    ['has ended', { a: EMPTY }, 'refuted', 'yes'],
    ['cannot be read', { a: UNREAD, b: EMPTY }, 'open', 'unknown'],
  ])('is diagnosed and verified from the latest state when the problem %s', (_, state, status, verdict) => {
    const [hypothesis] = listHypotheses(service, 'queue-drains', 'a', { a: LONG });
    expect(hypothesis?.cause).toEqual({ class: 'queue-stuck', target: 'a' });
    expect(hypothesis?.assess({ state, stateId: evidenceId(1), getResponse: () => null }).status).toBe(status);
    expect(mode.isGone(state, 'a').verdict).toBe(verdict);
  });

  it('does not count as repaired on a node that it no longer reads', () => {
    expect(mode.isGone({ b: EMPTY }, 'a').verdict).toBe('unknown');
  });
});
