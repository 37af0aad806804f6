import { describe, expect, it } from '@jest/globals';
import { capBudget } from '../../../app/budget/capped-budget.js';
import type { Reservation } from '../../../src/domain/budget/reservation.js';
import { ticketId } from '../../../src/domain/ids.js';
import { createMockBudget } from '../../src/reasoner/claude/fixtures.js';

const buildReservation = (id: string, micros: number): Reservation => ({
  id,
  ticket: ticketId('tikv', 1),
  agent: 'on-call-triage',
  model: 'claude-test',
  micros,
});

function createCappedBudget(micros: number) {
  const below = createMockBudget();
  const reasons: string[] = [];
  return { below, reasons, budget: capBudget(below.port, { micros, onRefused: (reason) => reasons.push(reason) }) };
}

describe('a budget with its own limit', () => {
  it('refuses a call whose worst case exceeds the limit, without consulting the underlying budget', async () => {
    const { below, reasons, budget } = createCappedBudget(100);
    expect(await budget.reserve(buildReservation('a', 60))).toEqual({ granted: true });
    expect(await budget.reserve(buildReservation('b', 60))).toMatchObject({ granted: false });
    expect(below.reservations.map(({ id }) => id)).toEqual(['a']);
    expect(reasons).toEqual([
      'not enough is left of the 0.0001 USD spending limit: 0.0001 USD used, 0.0001 USD requested',
    ]);
  });

  it("charges a call's actual cost, its worst case if the cost is unknown, and nothing if released", async () => {
    const { budget } = createCappedBudget(100);
    await budget.reserve(buildReservation('a', 90));
    await budget.settle({ id: 'a', outcome: { kind: 'used', micros: 10 } });
    await budget.reserve(buildReservation('b', 90));
    await budget.settle({ id: 'b', outcome: { kind: 'released', why: 'refused' } });
    await budget.reserve(buildReservation('c', 80));
    await budget.settle({ id: 'c', outcome: { kind: 'unknown', why: 'cut' } });
    expect(await budget.reserve(buildReservation('d', 10))).toEqual({ granted: true });
    expect(await budget.reserve(buildReservation('e', 1))).toMatchObject({ granted: false });
  });
});
