import { type Ceilings, formatAccountName, getCeiling, hasReachedWarning } from './ceilings.js';
import { type AccountScope, getAccount, type LedgerTotals, updateAccount } from './ledger-totals.js';
import { formatUsd } from './money.js';

/** A budget notification. */
export interface BudgetNotice {
  readonly kind: 'warning' | 'reached' | 'overrun';
  /** The message, as a complete sentence. */
  readonly text: string;
}

/** Notices to send, and ledger totals that record them so that each is sent only once. */
export interface NoticeResult {
  readonly books: LedgerTotals;
  readonly notices: readonly BudgetNotice[];
}

/**
 * Warns about each account that has reached its warning threshold. A month, agent or ticket account is warned once, and
 * again only if its ceiling is raised. No warning follows a notice that the ceiling was reached.
 */
export const addBudgetWarnings = (
  books: LedgerTotals,
  scopes: readonly AccountScope[],
  ceilings: Ceilings,
): NoticeResult =>
  scopes.reduce<NoticeResult>((told, scope) => addAccountWarning(told, scope, ceilings), { books, notices: [] });

function addAccountWarning(told: NoticeResult, scope: AccountScope, ceilings: Ceilings): NoticeResult {
  const account = getAccount(told.books, scope);
  const ceiling = getCeiling(scope, ceilings);
  if (!account || ceiling === null || !hasReachedWarning(account, ceiling, ceilings.warnAt)) return told;
  if (ceiling <= Math.max(account.warned ?? 0, account.reached ?? 0)) return told;
  const percent = Math.round(ceilings.warnAt * 100);
  const text = `${percent}% of the ${formatUsd(ceiling)} budget for ${formatAccountName(scope)} has been spent: ${formatUsd(account.spent)}.`;
  return {
    books: updateAccount(told.books, scope, (a) => ({ ...a, warned: ceiling })),
    notices: [...told.notices, { kind: 'warning', text }],
  };
}

/**
 * Records that this account's ceiling refused a call, and notifies once, as with warnings. There is no notice for an
 * agent without an account, because its tickets show the refusal.
 */
export function recordCeilingReached(
  books: LedgerTotals,
  scope: AccountScope,
  { ceiling, reason }: { ceiling: number; reason: string },
): NoticeResult {
  const account = getAccount(books, scope);
  const isTold = !account || ceiling <= (account.reached ?? -1);
  return {
    books: updateAccount(books, scope, (before) => ({
      ...before,
      refusing: ceiling,
      reached: Math.max(ceiling, before.reached ?? 0),
    })),
    notices: isTold ? [] : [{ kind: 'reached', text: `A paid call was refused: ${reason}. ${CONSEQUENCE}` }],
  };
}

const CONSEQUENCE = 'Tickets continue with the rule-based reasoner, or are handed off to a person.';
