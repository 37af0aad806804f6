import type { Instant } from '../ids.js';
import { type Forecast, forecastMonthlySpend } from './budget-forecast.js';
import { type BudgetState, type Ceilings, getBudgetState, getCeiling } from './ceilings.js';
import { EMPTY_LEDGER, type Ledger, type LedgerCounts } from './ledger-state.js';
import { type Account, type AccountScope, EMPTY_ACCOUNT, getAccount, getMonthKey } from './ledger-totals.js';
import type { Micros } from './money.js';

export interface AccountView {
  readonly spentMicros: Micros;
  readonly reservedMicros: Micros;
  /** `null` if the account has no ceiling of its own. */
  readonly ceilingMicros: Micros | null;
  /** The remaining budget, which is never negative. `null` if the account has no ceiling of its own. */
  readonly leftMicros: Micros | null;
  readonly state: BudgetState;
}

export interface BudgetView {
  readonly at: Instant;
  /** The month in UTC, such as `2026-11`. */
  readonly month: string;
  readonly total: AccountView & {
    readonly calls: number;
    readonly refused: number;
    /** Number of this month's model calls whose response was lost. Each is charged at its worst-case cost. */
    readonly unknown: number;
    readonly overruns: number;
  };
  readonly forecast: Forecast;
  /** Agents that have a spending limit or have spent something this month, sorted by name. */
  readonly agents: readonly (AccountView & { readonly agent: string })[];
  /** The twenty most expensive tickets, with lifetime totals. */
  readonly tickets: readonly (AccountView & { readonly ticket: string; readonly lastAskedAt: Instant })[];
  /** Daily spending for this month. */
  readonly days: readonly { readonly day: string; readonly spentMicros: Micros }[];
  /** The last twelve months. */
  readonly months: readonly { readonly month: string; readonly spentMicros: Micros; readonly calls: number }[];
  readonly counts: LedgerCounts;
}

const TICKETS_SHOWN = 20;

/** Builds a budget snapshot. `ledger` is `null` if the instance has never requested a paid call. */
export function buildBudgetView(ledger: Ledger | null, ceilings: Ceilings, now: Instant): BudgetView {
  const { books, counts } = ledger ?? EMPTY_LEDGER;
  const month = getMonthKey(now);
  const current = books.months[month];
  const view = (scope: AccountScope) => buildAccountView(scope, getAccount(books, scope) ?? EMPTY_ACCOUNT, ceilings);
  const agents = [...new Set([...Object.keys(ceilings.agents), ...Object.keys(current?.agents ?? {})])].sort();
  return {
    at: now,
    month,
    total: {
      ...view({ kind: 'month', month }),
      calls: current?.calls ?? 0,
      refused: current?.refused ?? 0,
      unknown: (current?.lost ?? 0) - (current?.found ?? 0),
      overruns: current?.overruns ?? 0,
    },
    forecast: forecastMonthlySpend(books, now),
    agents: agents.map((agent) => ({ agent, ...view({ kind: 'agent', month, agent }) })),
    tickets: Object.entries(books.tickets)
      .map(([ticket, { at }]) => ({ ticket, ...view({ kind: 'ticket', ticket }), lastAskedAt: at }))
      .sort((a, b) => getTotalCost(b) - getTotalCost(a))
      .slice(0, TICKETS_SHOWN),
    days: Object.entries(books.days)
      .filter(([day]) => getMonthKey(day) === month)
      .map(([day, spentMicros]) => ({ day, spentMicros }))
      .sort((a, b) => a.day.localeCompare(b.day)),
    months: Object.entries(books.months)
      .map(([key, { spent, calls }]) => ({ month: key, spentMicros: spent, calls }))
      .sort((a, b) => a.month.localeCompare(b.month)),
    counts,
  };
}

function buildAccountView(scope: AccountScope, account: Account, ceilings: Ceilings): AccountView {
  const ceilingMicros = getCeiling(scope, ceilings);
  return {
    spentMicros: account.spent,
    reservedMicros: account.reserved,
    ceilingMicros,
    leftMicros: ceilingMicros === null ? null : Math.max(0, ceilingMicros - account.spent - account.reserved),
    state: getBudgetState(account, ceilingMicros, ceilings.warnAt),
  };
}

const getTotalCost = ({ spentMicros, reservedMicros }: AccountView): Micros => spentMicros + reservedMicros;
