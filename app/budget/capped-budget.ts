import { formatUsd, type Micros } from '../../src/domain/budget/money.js';
import type { BudgetPort, Reservation, ReserveResult } from '../../src/domain/budget/reservation.js';

export interface CapOptions {
  /** The spending cap, in millionths of a US dollar. */
  readonly micros: Micros;
  /** Receives the reason for every refusal, whether from the cap or from the underlying budget. */
  readonly onRefused: (reason: string) => void;
}

/**
 * Wraps a budget with a spending cap. Each granted reservation is charged against the cap at its worst-case cost until
 * its actual cost is reported. Requests that would exceed the cap are refused without consulting the wrapped budget.
 */
export function capBudget(budget: BudgetPort, { micros, onRefused }: CapOptions): BudgetPort {
  const open = new Map<string, number>();
  let spent = 0;
  const inUse = () => [...open.values()].reduce((sum, part) => sum + part, spent);
  const refusal = ({ micros: asked }: Reservation) =>
    `not enough is left of the ${formatUsd(micros)} spending limit: ${formatUsd(inUse())} used, ${formatUsd(asked)} requested`;

  return {
    async reserve(request) {
      const answer: ReserveResult =
        inUse() + request.micros > micros
          ? { granted: false, ceiling: 'ticket', reason: refusal(request) }
          : await budget.reserve(request);
      if (answer.granted) open.set(request.id, request.micros);
      else onRefused(answer.reason);
      return answer;
    },
    async settle(settlement) {
      const worst = open.get(settlement.id) ?? 0;
      open.delete(settlement.id);
      const { outcome } = settlement;
      spent += outcome.kind === 'used' ? outcome.micros : outcome.kind === 'unknown' ? worst : 0;
      await budget.settle(settlement);
    },
  };
}
