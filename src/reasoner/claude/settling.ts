import type { BudgetPort, Settlement } from '../../domain/budget/reservation.js';

/** If a failed report is dropped, its call is charged the worst-case cost, so no ceiling is exceeded. */
const MAX_PENDING_SETTLEMENTS = 200;

/**
 * Creates a function that reports a call's final cost to the budget. The function never throws, because keeping a
 * response that was paid for matters more than exact accounting. A failed report is retried when the next call's cost
 * is reported. Until then, the full reserved amount counts against the budget.
 */
export function createSettler(budget: BudgetPort): (settlement: Settlement) => Promise<void> {
  let lost: Settlement[] = [];

  return async (settlement) => {
    const due = [...lost, settlement];
    lost = [];
    for (const [index, one] of due.entries()) {
      try {
        await budget.settle(one);
      } catch {
        lost = [...lost, ...due.slice(index)].slice(-MAX_PENDING_SETTLEMENTS);
        return;
      }
    }
  };
}
