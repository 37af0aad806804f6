import type { Instant } from '../ids.js';
import type { Micros } from './money.js';

export interface Account {
  readonly spent: Micros;
  readonly reserved: Micros;
  /** The spending limit at the time of the last warning. Another warning is sent only if the limit is raised. */
  readonly warned?: Micros;
  /** The spending limit at the time of the last notification that calls are being refused. */
  readonly reached?: Micros;
  /** The spending limit under which the most recent call was refused. Cleared when a call is granted. */
  readonly refusing?: Micros;
}

export interface MonthAccount extends Account {
  /**
   * Number of calls granted this month. The next fields count calls that were `refused`, whose cost was never reported
   * (`lost`), whose cost was reported late (`found`), and that cost more than was reserved (`overruns`).
   */
  readonly calls: number;
  readonly refused: number;
  readonly lost: number;
  readonly found: number;
  readonly overruns: number;
  /** Per-agent accounts, kept for the current and previous months. */
  readonly agents: Readonly<Record<string, Account>>;
}

export interface TicketAccount extends Account {
  /** Time of the ticket's last reservation request. */
  readonly at: Instant;
}

/** All accounts. Months have keys like `2026-11` and days like `2026-11-30`, both in UTC. */
export interface LedgerTotals {
  /** The last twelve months. */
  readonly months: Readonly<Record<string, MonthAccount>>;
  /** Lifetime totals for the most recently active tickets. */
  readonly tickets: Readonly<Record<string, TicketAccount>>;
  /** Daily spending in the current and previous months. A model call counts on the day its cost was reserved. */
  readonly days: Readonly<Record<string, Micros>>;
}

export const EMPTY_TOTALS: LedgerTotals = { months: {}, tickets: {}, days: {} };
export const EMPTY_ACCOUNT: Account = { spent: 0, reserved: 0 };
const EMPTY_MONTH: MonthAccount = {
  ...EMPTY_ACCOUNT,
  calls: 0,
  refused: 0,
  lost: 0,
  found: 0,
  overruns: 0,
  agents: {},
};

export type AccountScope =
  | { readonly kind: 'month'; readonly month: string }
  | { readonly kind: 'agent'; readonly month: string; readonly agent: string }
  | { readonly kind: 'ticket'; readonly ticket: string };

/** The requester and time of a call, which determine the accounts that it is charged to. */
export interface BudgetRequester {
  readonly ticket: string;
  readonly agent: string;
  readonly at: Instant;
}

/** A granted reservation. It always counts towards the month in which it was made. */
export interface GrantedReservation extends BudgetRequester {
  readonly id: string;
  readonly micros: Micros;
}

const RETENTION_MONTHS = 12;
/** Bounds the ledger's size. Any additional agent in the same month is refused paid model calls. */
export const MAX_AGENTS = 16;
/** Must exceed the number of calls that can await their final cost, whose tickets cannot be evicted. */
export const MAX_TICKETS = 100;

/** A valid agent name such as `constructor` would otherwise match a property of `Object.prototype`. */
export const getOwnProperty = <T>(record: Readonly<Record<string, T>>, key: string): T | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;

export const getMonthKey = (at: Instant): string => at.slice(0, 7);
export const getDayKey = (at: Instant): string => at.slice(0, 10);

export function getPreviousMonth(month: string): string {
  const [year = 0, number = 0] = month.split('-').map(Number);
  return getMonthKey(new Date(Date.UTC(year, number - 2, 1)).toISOString());
}

/** Returns the accounts that a call is charged to, from the broadest to the narrowest. */
export const listAccountScopes = ({ ticket, agent, at }: BudgetRequester): readonly AccountScope[] => [
  { kind: 'month', month: getMonthKey(at) },
  { kind: 'agent', month: getMonthKey(at), agent },
  { kind: 'ticket', ticket },
];

export function getAccount({ months, tickets }: LedgerTotals, scope: AccountScope): Account | undefined {
  switch (scope.kind) {
    case 'month':
      return months[scope.month];
    case 'agent':
      return getOwnProperty(months[scope.month]?.agents ?? {}, scope.agent);
    case 'ticket':
      return tickets[scope.ticket];
  }
}

/** Updates an existing account. Does nothing if the account does not exist. */
export function updateAccount(
  totals: LedgerTotals,
  scope: AccountScope,
  change: (account: Account) => Account,
): LedgerTotals {
  switch (scope.kind) {
    case 'month':
      return updateMonth(totals, scope.month, (month) => ({ ...month, ...change(month) }));
    case 'agent':
      return updateMonth(totals, scope.month, (month) => ({
        ...month,
        agents: updateEntry(month.agents, scope.agent, change),
      }));
    case 'ticket':
      return {
        ...totals,
        tickets: updateEntry(totals.tickets, scope.ticket, (account) => ({ ...account, ...change(account) })),
      };
  }
}

export const updateMonth = (
  totals: LedgerTotals,
  month: string,
  change: (month: MonthAccount) => MonthAccount,
): LedgerTotals => ({
  ...totals,
  months: updateEntry(totals.months, month, change),
});

function updateEntry<T>(
  record: Readonly<Record<string, T>>,
  key: string,
  change: (value: T) => T,
): Readonly<Record<string, T>> {
  const value = getOwnProperty(record, key);
  return value === undefined ? record : { ...record, [key]: change(value) };
}

export function canOpenAgentAccount({ months }: LedgerTotals, { agent, at }: BudgetRequester): boolean {
  const agents = months[getMonthKey(at)]?.agents ?? {};
  return getOwnProperty(agents, agent) !== undefined || Object.keys(agents).length < MAX_AGENTS;
}

/** Creates the accounts that a call needs, and records the time of the ticket's request. */
export function openAccounts(totals: LedgerTotals, asker: BudgetRequester): LedgerTotals {
  const { ticket, agent, at } = asker;
  const month = totals.months[getMonthKey(at)] ?? EMPTY_MONTH;
  const agents = canOpenAgentAccount(totals, asker)
    ? { ...month.agents, [agent]: getOwnProperty(month.agents, agent) ?? EMPTY_ACCOUNT }
    : month.agents;
  return {
    ...totals,
    months: { ...totals.months, [getMonthKey(at)]: { ...month, agents } },
    tickets: { ...totals.tickets, [ticket]: { ...(totals.tickets[ticket] ?? EMPTY_ACCOUNT), at } },
  };
}

export function addToAccounts(
  totals: LedgerTotals,
  held: GrantedReservation,
  by: { readonly spent: Micros; readonly reserved: Micros },
): LedgerTotals {
  const add = (account: Account): Account => ({
    ...account,
    spent: account.spent + by.spent,
    reserved: account.reserved + by.reserved,
  });
  const booked = listAccountScopes(held).reduce((sum, scope) => updateAccount(sum, scope, add), totals);
  if (by.spent === 0) return booked;
  const day = getDayKey(held.at);
  return { ...booked, days: { ...booked.days, [day]: (booked.days[day] ?? 0) + by.spent } };
}

/**
 * Prunes old entries from the ledger. If there are too many ticket accounts, evicts the least recently active ones,
 * except those still awaiting a model call's final cost (`pinned`). An evicted ticket starts a new account on its next
 * request.
 */
export function pruneLedgerTotals(
  totals: LedgerTotals,
  { now, pinned }: { now: Instant; pinned: ReadonlySet<string> },
): LedgerTotals {
  const last = getPreviousMonth(getMonthKey(now));
  const kept = Object.keys(totals.months).sort().slice(-RETENTION_MONTHS);
  const months = kept.flatMap((key) => {
    const month = totals.months[key];
    return month ? [[key, key < last ? { ...month, agents: {} } : month] as const] : [];
  });
  return {
    months: Object.fromEntries(months),
    days: Object.fromEntries(Object.entries(totals.days).filter(([day]) => getMonthKey(day) >= last)),
    tickets: pruneTickets(totals.tickets, pinned),
  };
}

function pruneTickets(tickets: LedgerTotals['tickets'], pinned: ReadonlySet<string>): LedgerTotals['tickets'] {
  const all = Object.entries(tickets);
  const excess = all.length - MAX_TICKETS;
  if (excess <= 0) return tickets;
  const idle = all.filter(([ticket]) => !pinned.has(ticket)).sort(([, a], [, b]) => (a.at < b.at ? -1 : 1));
  const dropped = new Set(idle.slice(0, excess).map(([ticket]) => ticket));
  return Object.fromEntries(all.filter(([ticket]) => !dropped.has(ticket)));
}
