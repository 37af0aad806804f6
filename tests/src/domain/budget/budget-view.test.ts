import { describe, expect, it } from '@jest/globals';
import { forecastMonthlySpend } from '../../../../src/domain/budget/budget-forecast.js';
import { buildBudgetView } from '../../../../src/domain/budget/budget-view.js';
import type { Ceilings } from '../../../../src/domain/budget/ceilings.js';
import { reserveBudget, settleReservation } from '../../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, type Ledger } from '../../../../src/domain/budget/ledger-state.js';
import { ticketId } from '../../../../src/domain/ids.js';

const USD = 1_000_000;
const CEILINGS: Ceilings = { monthUsd: 10, agents: { triage: 8 }, ticketUsd: 9, warnAt: 0.8 };

/** Builds a spending ledger from model calls in chronological order. Each call is charged in full at once. */
const buildLedger = (
  calls: readonly { at: string; usd: number; ticket?: number; agent?: string }[],
  from = EMPTY_LEDGER,
): Ledger =>
  calls.reduce((ledger, { at, usd, ticket = 1, agent = 'triage' }, n) => {
    const id = `${at}.${ticket}.${agent}.${n}`.replaceAll(':', '-');
    const reservation = { id, ticket: ticketId('tikv', ticket), agent, model: 'm', micros: usd * USD };
    const { ledger: held } = reserveBudget(ledger, reservation, CEILINGS, at);
    return settleReservation(held, { id, outcome: { kind: 'used', micros: usd * USD } }, at).ledger;
  }, from);

describe('the budget view', () => {
  it('shows the limits with nothing spent when there has been no paid call', () => {
    const view = buildBudgetView(null, CEILINGS, '2026-11-16T00:00:00.000Z');
    expect(view.total).toEqual({
      spentMicros: 0,
      reservedMicros: 0,
      ceilingMicros: 10 * USD,
      leftMicros: 10 * USD,
      state: 'open',
      calls: 0,
      refused: 0,
      unknown: 0,
      overruns: 0,
    });
    expect(view.agents).toMatchObject([{ agent: 'triage', spentMicros: 0, ceilingMicros: 8 * USD }]);
    expect([view.tickets, view.days, view.months, view.forecast.micros]).toEqual([[], [], [], 0]);
  });

  it('distinguishes the states `open`, `warned` and `reached`, and clears `reached` once a call is granted', () => {
    const now = '2026-11-16T00:00:00.000Z';
    const state = (ledger: Ledger, ceilings = CEILINGS) => buildBudgetView(ledger, ceilings, now).total.state;
    const spent = buildLedger([{ at: now, usd: 7.9 }]);
    expect(state(spent)).toBe('open');
    const warned = buildLedger([{ at: now, usd: 0.1, agent: 'rca', ticket: 2 }], spent);
    expect(state(warned)).toBe('warned');
    const buildReservation = (micros: number) => ({
      id: `x.${micros}`,
      ticket: ticketId('tikv', 3),
      agent: 'rca',
      model: 'm',
      micros,
    });
    const refused = reserveBudget(warned, buildReservation(3 * USD), CEILINGS, now).ledger;
    expect(state(refused)).toBe('reached');
    expect(state(refused, { ...CEILINGS, monthUsd: 100 })).toBe('open');
    expect(state(reserveBudget(refused, buildReservation(USD), CEILINGS, now).ledger)).toBe('warned');
    expect(state(reserveBudget(refused, buildReservation(2 * USD), CEILINGS, now).ledger)).toBe('reached');
  });

  it('shows the 20 most expensive tickets, daily totals for this month, and totals for earlier months', () => {
    const tickets = Array.from({ length: 25 }, (_, n) => ({
      at: '2026-12-02T00:00:00.000Z',
      usd: 0.01 * n,
      ticket: n + 1,
    }));
    const ledger = buildLedger([{ at: '2026-11-30T00:00:00.000Z', usd: 1, ticket: 90 }, ...tickets]);
    const view = buildBudgetView(ledger, CEILINGS, '2026-12-03T00:00:00.000Z');
    expect(view.tickets.map(({ ticket }) => ticket).slice(0, 3)).toEqual(['tikv/90', 'tikv/25', 'tikv/24']);
    expect(view.tickets).toHaveLength(20);
    expect(view.days).toEqual([{ day: '2026-12-02', spentMicros: 3 * USD }]);
    expect(view.months).toEqual([
      { month: '2026-11', spentMicros: USD, calls: 1 },
      { month: '2026-12', spentMicros: 3 * USD, calls: 25 },
    ]);
  });
});

describe('the forecast', () => {
  it('adds the mean of the last seven days for each remaining day', () => {
    const { books } = buildLedger([
      { at: '2026-11-02T12:00:00.000Z', usd: 2 },
      { at: '2026-11-12T12:00:00.000Z', usd: 1 },
      { at: '2026-11-15T12:00:00.000Z', usd: 3 },
    ]);
    // 4 dollars were spent from the 12th to noon on the 16th, and 14.5 days remain.
    expect(forecastMonthlySpend(books, '2026-11-16T12:00:00.000Z')).toEqual({
      micros: 6 * USD + Math.round(888_889 * 14.5),
      perDayMicros: 888_889,
      overDays: 4.5,
      daysLeft: 14.5,
    });
  });

  it('averages over at least one full day, and includes the previous month', () => {
    const { books } = buildLedger([{ at: '2026-11-30T23:00:00.000Z', usd: 2 }]);
    expect(forecastMonthlySpend(books, '2026-11-30T23:30:00.000Z')).toMatchObject({
      perDayMicros: 2 * USD,
      overDays: 1,
    });
    expect(forecastMonthlySpend(books, '2026-12-02T00:00:00.000Z')).toEqual({
      perDayMicros: USD,
      overDays: 2,
      daysLeft: 30,
      micros: 30 * USD,
    });
  });
});
