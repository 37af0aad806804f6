import { type Ceilings, formatAccountName, getCeiling, hasReachedWarning } from './ceilings.js';
import { type AccountScope, getAccount, type LedgerTotals, updateAccount } from './ledger-totals.js';
import { formatUsd } from './money.js';

export interface BudgetNotice {
  readonly kind: 'warning' | 'reached' | 'overrun';
  /** The message, as a complete sentence. */
  readonly text: string;
}

/** The updated totals record the notices, so that each is sent only once. */
export interface NoticeResult {
  readonly books: LedgerTotals;
  readonly notices: readonly BudgetNotice[];
}

/**
 * Adds a warning for each budget account (month, agent or ticket) that has reached its warning threshold. Each account
 * triggers one warning, and another only if its ceiling is raised. No warning is sent if the account has already been
 * reported as having reached its ceiling.
 */
export function addBudgetWarnings(
  totals: LedgerTotals,
  scopes: readonly AccountScope[],
  ceilings: Ceilings,
): NoticeResult {
  let books = totals;
  const notices: BudgetNotice[] = [];
  for (const scope of scopes) {
    const account = getAccount(books, scope);
    const ceiling = getCeiling(scope, ceilings);
    if (!account || ceiling === null || !hasReachedWarning(account, ceiling, ceilings.warnAt)) continue;
    if (ceiling <= Math.max(account.warned ?? 0, account.reached ?? 0)) continue;
    const percent = Math.round(ceilings.warnAt * 100);
    const text = `${percent}% of the ${formatUsd(ceiling)} budget for ${formatAccountName(scope)} has been spent: ${formatUsd(account.spent)}.`;
    books = updateAccount(books, scope, (a) => ({ ...a, warned: ceiling }));
    notices.push({ kind: 'warning', text });
  }
  return { books, notices };
}

/**
 * Records that a model call was refused because a month, agent or ticket reached its spending limit. Notifies once, and
 * again only if the limit is raised and reached again. No notification is sent for an agent that has not used its
 * budget this month, because its tickets already show the refusal.
 */
export function recordCeilingReached(
  totals: LedgerTotals,
  scope: AccountScope,
  { ceiling, reason }: { ceiling: number; reason: string },
): NoticeResult {
  const account = getAccount(totals, scope);
  const isAlreadyNotified = !account || ceiling <= (account.reached ?? -1);
  return {
    books: updateAccount(totals, scope, (before) => ({
      ...before,
      refusing: ceiling,
      reached: Math.max(ceiling, before.reached ?? 0),
    })),
    notices: isAlreadyNotified
      ? []
      : [{ kind: 'reached', text: `A model call was refused: ${reason}. ${CONSEQUENCE}` }],
  };
}

const CONSEQUENCE = 'Tickets continue with the built-in rules instead of a model, or are handed off to a person.';
