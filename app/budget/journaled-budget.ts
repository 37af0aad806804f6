import { MAX_USD } from '../../src/domain/budget/ceilings.js';
import { reserveBudget, settleReservation } from '../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, type Ledger } from '../../src/domain/budget/ledger-state.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { type Instant, instant } from '../../src/domain/ids.js';
import type { SpendingEntry, SpendingJournal } from '../../src/evidence/spending-journal.js';
import type { BudgetInput } from '../../workflows/contract.js';

export interface JournaledBudgetDeps {
  readonly budget: BudgetPort;
  readonly journal: SpendingJournal;
  readonly now: () => number;
}

/**
 * Wraps a budget so that spending on model calls is also written to a journal. The amount reserved for a call is
 * written before the call is made. The actual cost is written after it has been charged to the wrapped budget.
 */
export function createJournaledBudget({ budget, journal, now }: JournaledBudgetDeps): BudgetPort {
  return {
    async reserve(reserved) {
      const answer = await budget.reserve(reserved);
      if (answer.granted) await journal.write({ at: instant(now()), reserved });
      return answer;
    },
    async settle(settled) {
      await budget.settle(settled);
      await journal.write({ at: instant(now()), settled });
    },
  };
}

/**
 * Rebuilds this month's spending from the journal. The result is used to initialise the spending ledger if Temporal
 * does not have one.
 */
export async function restoreBudgetFromJournal(journal: SpendingJournal, now: Instant): Promise<BudgetInput> {
  const spendings = await journal.read(now);
  if (spendings.length === 0) return {};
  return { carried: { v: 1, ledger: spendings.reduce(applySpending, EMPTY_LEDGER), untold: [] } };
}

/**
 * Effectively unlimited spending limits, used when rebuilding the totals from the spending journal. That spending was
 * allowed at the time, so it must be counted even if it exceeds today's limits.
 */
const NO_CEILINGS = { monthUsd: MAX_USD, agents: {}, ticketUsd: MAX_USD, warnAt: 1 };

function applySpending(ledger: Ledger, spending: SpendingEntry): Ledger {
  const { ledger: next } =
    'reserved' in spending
      ? reserveBudget(ledger, spending.reserved, NO_CEILINGS, spending.at)
      : settleReservation(ledger, spending.settled, spending.at);
  return { ...next, ceilings: null };
}
