import type { BudgetPort, Settlement } from '../../domain/budget/reservation.js';

/**
 * Maximum number of failed settlements kept for retry. A dropped one is charged at its worst case, so no ceiling is
 * exceeded.
 */
const MAX_PENDING_SETTLEMENTS = 200;

/**
 * Creates a settle function that never throws, because a paid response is worth more than exact accounting. A
 * settlement that the budget did not accept is retried with the next one. Until then, the ledger counts the reservation
 * in full.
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
