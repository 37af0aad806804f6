import { expect, it } from '@jest/globals';
import {
  closeTicket,
  createDispatcherState,
  type DispatcherState,
} from '../../../../src/domain/dispatch/dispatcher.js';
import { findEarlierTicket } from '../../../../src/domain/dispatch/earlier-ticket.js';
import { instant, ticketId } from '../../../../src/domain/ids.js';
import type { Violation } from '../../../../src/domain/monitor/violation.js';

const at = (second: number) => instant(second * 1_000);
const EMPTY = createDispatcherState(1);
const DOWN: Violation = {
  invariant: 'store-up',
  target: 'tikv-2',
  severity: 'high',
  message: 'down',
  fingerprint: 'f',
  since: at(1),
};
const CLOSURE = { ticket: ticketId('tikv', 1), phase: 'resolved', at: at(9), fingerprints: ['f'], target: 'tikv-2' };

function classify(state: DispatcherState, second: number, part: Partial<Violation> = {}) {
  const violation = { ...DOWN, ...part };
  return findEarlierTicket(state, { target: violation.target, violations: [violation], at: at(second) }, 600_000);
}

function withTickets(count: number, part: Partial<Violation> = {}): DispatcherState {
  const target = classify(EMPTY, 0, part).flappingKey;
  return { ...EMPTY, filed: Array.from({ length: count }, (_, i) => ({ target, at: at(i) })) };
}

it('reports the same fault as a recurrence for a while after a verified repair', () => {
  const repaired = closeTicket(EMPTY, CLOSURE);
  expect(classify(repaired, 100).recurrenceOf).toBe('tikv/1');
  expect(classify(repaired, 700).recurrenceOf).toBeNull();
  expect(classify(repaired, 100, { fingerprint: 'g' }).recurrenceOf).toBeNull();
});

it.each(['resolved', 'self-cleared', 'no-fault'])('remembers for an hour a ticket that ended as %s', (phase) => {
  const closed = closeTicket(EMPTY, { ...CLOSURE, phase });
  expect(classify(closed, 100)).toMatchObject({
    earlier: 'tikv/1',
    recurrenceOf: phase === 'resolved' ? 'tikv/1' : null,
  });
  expect(classify(closed, 3_700).earlier).toBeUndefined();
  expect(classify(closed, 100, { fingerprint: 'g' }).earlier).toBeUndefined();
});

it('treats a target as flapping after six tickets within an hour', () => {
  const busy = withTickets(6);
  expect(classify(withTickets(5), 10).flapping).toBe(false);
  expect(classify(busy, 10)).toMatchObject({ flapping: true, flappingKey: 'tikv-2' });
  expect(classify(busy, 10, { target: 'tikv-3' }).flapping).toBe(false);
  expect(classify(busy, 4_000).flapping).toBe(false);
});

it('does not count a YAML check of the whole cluster as flapping because of an unrelated one', () => {
  const check = { target: 'cluster', separate: true } as const;
  const busy = withTickets(6, check);
  expect(classify(busy, 10, check).flapping).toBe(true);
  expect(classify(busy, 10, { ...check, fingerprint: 'g' }).flapping).toBe(false);
});
