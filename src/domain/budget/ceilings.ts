import { type Account, type AccountScope, getOwnProperty, MAX_AGENTS } from './ledger-totals.js';
import { formatUsd, type Micros, usdToMicros } from './money.js';
import { AGENT_NAME, isRecord } from './reservation.js';

/** Spending limits for paid calls, from policies/budget.yaml. */
export interface Ceilings {
  /** Limit for all calls in one calendar month (UTC), in dollars. */
  readonly monthUsd: number;
  /** Monthly limit per agent. An unlisted agent has no limit of its own and is bound by the monthly total. */
  readonly agents: Readonly<Record<string, number>>;
  /** Lifetime limit for one ticket, in dollars. */
  readonly ticketUsd: number;
  /** Fraction of a ceiling at which a warning is sent. It is above 0 and at most 1. */
  readonly warnAt: number;
}

/** Maximum ceiling. Anything above a million dollars is treated as a mistake. */
export const MAX_USD = 1e6;

/** Returns `null` for an agent with no limit of its own. */
export function getCeiling(scope: AccountScope, ceilings: Ceilings): Micros | null {
  switch (scope.kind) {
    case 'month':
      return usdToMicros(ceilings.monthUsd);
    case 'agent': {
      const usd = getOwnProperty(ceilings.agents, scope.agent);
      return usd === undefined ? null : usdToMicros(usd);
    }
    case 'ticket':
      return usdToMicros(ceilings.ticketUsd);
  }
}

export function formatAccountName(scope: AccountScope): string {
  switch (scope.kind) {
    case 'month':
      return `the month ${scope.month}`;
    case 'agent':
      return `agent ${scope.agent} in ${scope.month}`;
    case 'ticket':
      return `ticket ${scope.ticket}`;
  }
}

export const describeBudgetRefusal = (scope: AccountScope, account: Account, ceiling: Micros, asked: Micros): string =>
  `not enough is left of the ${formatUsd(ceiling)} budget for ${formatAccountName(scope)}: ${formatUsd(account.spent)} spent, ` +
  `${formatUsd(account.reserved)} reserved, ${formatUsd(asked)} requested`;

export type BudgetState =
  | 'open'
  | 'warned'
  /** Paid calls are being refused, because the budget is used up or the last request would have exceeded it. */
  | 'reached';

export function getBudgetState(account: Account, ceiling: Micros | null, warnAt: number): BudgetState {
  if (ceiling === null) return 'open';
  if (account.spent + account.reserved >= ceiling) return 'reached';
  if (account.refusing !== undefined && ceiling <= account.refusing) return 'reached';
  return hasReachedWarning(account, ceiling, warnAt) ? 'warned' : 'open';
}

/** Reservations do not count, because worst-case estimates are several times the actual cost. */
export const hasReachedWarning = ({ spent }: Account, ceiling: Micros, warnAt: number): boolean =>
  ceiling > 0 && spent >= warnAt * ceiling;

export function validateCeilings(given: unknown): string | null {
  if (!isRecord(given)) return '`ceilings` must be a mapping';
  const { monthUsd, ticketUsd, agents, warnAt } = given;
  if (!isUsd(monthUsd)) return '`monthUsd` must be an amount in dollars';
  if (!isUsd(ticketUsd)) return '`ticketUsd` must be an amount in dollars';
  if (!isRecord(agents)) return '`agents` must be a mapping';
  const named = Object.entries(agents);
  if (named.length > MAX_AGENTS) return `\`agents\` must have at most ${MAX_AGENTS} entries`;
  if (named.some(([name, usd]) => !AGENT_NAME.test(name) || !isUsd(usd)))
    return '`agents` must map agent names to amounts in dollars';
  const isPart = typeof warnAt === 'number' && warnAt > 0 && warnAt <= 1;
  return isPart ? null : '`warnAt` must be a fraction greater than 0 and at most 1';
}

const isUsd = (given: unknown): boolean => typeof given === 'number' && given >= 0 && given <= MAX_USD;
