import { getAccount, type LedgerTotals, changeAccount, type Scope } from './budget-books.js';
import { type Ceilings, getCeiling, isWarning, formatAccountName } from './ceilings.js';
import { dollars } from './money.js';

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
export const warn = (books: LedgerTotals, scopes: readonly Scope[], ceilings: Ceilings): NoticeResult =>
  scopes.reduce<NoticeResult>((told, scope) => addAccountWarning(told, scope, ceilings), { books, notices: [] });

function addAccountWarning(told: NoticeResult, scope: Scope, ceilings: Ceilings): NoticeResult {
  const account = getAccount(told.books, scope);
  const ceiling = getCeiling(scope, ceilings);
  if (!account || ceiling === null || !isWarning(account, ceiling, ceilings.warnAt)) return told;
  if (ceiling <= Math.max(account.warned ?? 0, account.reached ?? 0)) return told;
  const percent = Math.round(ceilings.warnAt * 100);
  const text = `${percent} % of the ceiling of ${dollars(ceiling)} for ${formatAccountName(scope)} is spent: ${dollars(account.spent)}.`;
  return {
    books: changeAccount(told.books, scope, (a) => ({ ...a, warned: ceiling })),
    notices: [...told.notices, { kind: 'warning', text }],
  };
}

/**
 * Records that this account's ceiling refused a call, and notifies once, as with warnings. There is no notice for an
 * agent without an account, because its tickets show the refusal.
 */
export function recordCeilingReached(
  books: LedgerTotals,
  scope: Scope,
  { ceiling, reason }: { ceiling: number; reason: string },
): NoticeResult {
  const account = getAccount(books, scope);
  const isTold = !account || ceiling <= (account.reached ?? -1);
  return {
    books: changeAccount(books, scope, (before) => ({
      ...before,
      refusing: ceiling,
      reached: Math.max(ceiling, before.reached ?? 0),
    })),
    notices: isTold ? [] : [{ kind: 'reached', text: `A paid call was refused: ${reason}. ${CONSEQUENCE}` }],
  };
}

const CONSEQUENCE = 'Tickets go on with rules, or are handed over to a person.';
