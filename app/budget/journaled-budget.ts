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
 * Wraps a budget so that spending is also written to a journal. A granted reservation is recorded before the model call
 * may be made. The actual cost is recorded after the wrapped budget has accepted it.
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
 * Spending limits high enough to grant everything. Journal entries were already granted, so they are replayed
 * regardless of the current limits.
 */
const NO_CEILINGS = { monthUsd: MAX_USD, agents: {}, ticketUsd: MAX_USD, warnAt: 1 };

function applySpending(ledger: Ledger, spending: SpendingEntry): Ledger {
  const { ledger: next } =
    'reserved' in spending
      ? reserveBudget(ledger, spending.reserved, NO_CEILINGS, spending.at)
      : settleReservation(ledger, spending.settled, spending.at);
  return { ...next, ceilings: null };
}
