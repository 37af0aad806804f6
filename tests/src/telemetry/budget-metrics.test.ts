import { describe, expect, it } from '@jest/globals';
import { Registry } from 'prom-client';
import { type BudgetView, buildBudgetView } from '../../../src/domain/budget/budget-view.js';
import type { Ceilings } from '../../../src/domain/budget/ceilings.js';
import { reserveBudget, settleReservation } from '../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER } from '../../../src/domain/budget/ledger-state.js';
import { ticketId } from '../../../src/domain/ids.js';
import { registerBudgetMetrics } from '../../../src/telemetry/budget-metrics.js';

const NOW = '2026-11-30T12:00:00.000Z';
const CEILINGS: Ceilings = { monthUsd: 1, agents: {}, ticketUsd: 1, warnAt: 0.8 };

function buildTestBudgetView(): BudgetView {
  const call = (id: string, micros: number) => ({
    id,
    ticket: ticketId('tikv', 1),
    agent: 'triage',
    model: 'm',
    micros,
  });
  let { ledger } = reserveBudget(EMPTY_LEDGER, call('a', 500_000), CEILINGS, NOW);
  ledger = settleReservation(ledger, { id: 'a', outcome: { kind: 'used', micros: 250_000 } }, NOW).ledger;
  ledger = reserveBudget(ledger, call('b', 125_000), CEILINGS, NOW).ledger;
  ledger = reserveBudget(ledger, call('c', 900_000), CEILINGS, NOW).ledger;
  return buildBudgetView(ledger, CEILINGS, NOW);
}

describe('the budget metrics', () => {
  it('show monthly dollar amounts and call outcomes, reading the budget once per scrape', async () => {
    const registry = new Registry();
    let readCount = 0;
    registerBudgetMetrics({
      registry,
      read: async () => {
        readCount += 1;
        return buildTestBudgetView();
      },
    });
    for (let scrape = 1; scrape <= 2; scrape += 1) {
      const text = await registry.metrics();
      expect(readCount).toBe(scrape);
      expect(text).toContain('medic_budget_usd{state="spent"} 0.25\n');
      expect(text).toContain('medic_budget_usd{state="reserved"} 0.125\n');
      expect(text).toContain('medic_budget_usd{state="ceiling"} 1\n');
      expect(text).toContain('medic_budget_calls_total{what="granted"} 2\n');
      expect(text).toContain('medic_budget_refused_total{ceiling="month"} 1\n');
      expect(text).toContain('medic_budget_refused_total{ceiling="agent"} 0\n');
    }
  });

  it('are absent, rather than zero, when the budget cannot be read', async () => {
    const registry = new Registry();
    const answers = [
      async () => buildTestBudgetView(),
      () => Promise.reject(new Error('no worker')),
      () => new Promise<never>(() => {}),
    ];
    registerBudgetMetrics({
      registry,
      read: () => (answers.shift() ?? (async () => buildTestBudgetView()))(),
      withinMs: 50,
    });
    expect(await registry.metrics()).toContain('medic_budget_usd{');
    expect(await registry.metrics()).not.toContain('medic_budget_usd{');
    expect(await registry.metrics()).not.toContain('medic_budget_refused_total{');
    expect(answers).toHaveLength(0);
  });
});
