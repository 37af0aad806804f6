import { type Instant, instant } from '../ids.js';
import { addBudgetWarnings, recordCeilingReached } from './budget-notice.js';
import { type Ceilings, describeBudgetRefusal, getCeiling } from './ceilings.js';
import {
  countCall,
  findOriginalResponse,
  incrementCounter,
  incrementMonthCounter,
  type Ledger,
  type LedgerUpdate,
} from './ledger-state.js';
import {
  type AccountScope,
  addToAccounts,
  canOpenAgentAccount,
  type GrantedReservation,
  getAccount,
  getMonthKey,
  listAccountScopes,
  MAX_AGENTS,
  openAccounts,
  pruneLedgerTotals,
  updateAccount,
} from './ledger-totals.js';
import { formatUsd, type Micros } from './money.js';
import type { Reservation, ReserveResult, Settlement } from './reservation.js';

/** A call takes minutes at most, as limited by `callTimeout`. */
export const EXPIRY_MS = 20 * 60_000;

/**
 * Maximum length of each list of budget reservations: `open` (cost not yet reported), `unknown` (charged at the
 * worst-case cost), `done` (cost is final) and `refused`. When a list overflows, its oldest entry moves from `open` to
 * `unknown`, moves from `unknown` to `done`, or is dropped from `done` or `refused`.
 */
const MAX_ENTRIES = { open: 64, unknown: 32, done: 240, refused: 32 } as const;

/**
 * Grants a reservation if its worst-case cost, added to what is already spent and reserved, stays within the month's,
 * agent's and ticket's ceilings.
 *
 * Repeating a request with the same ID returns the original response, even after the call's cost is recorded. If the ID
 * has since been dropped from the ledger, the request is treated as new. A call may therefore be counted twice, but is
 * never left uncounted.
 */
export function reserveBudget(
  ledger: Ledger,
  reservation: Reservation,
  ceilings: Ceilings,
  now: Instant,
): LedgerUpdate & { readonly answer: ReserveResult } {
  const first = findOriginalResponse(ledger, reservation.id);
  if (first) return { ledger, notices: [], answer: first };
  const expired = expireReservations({ ...ledger, ceilings }, now);
  const { id, ticket, agent, micros } = reservation;
  const held: GrantedReservation = { id, ticket, agent, micros, at: now };
  const opened = { ...expired.ledger, books: openAccounts(expired.ledger.books, held) };
  const refusal = findRefusal(opened, held, ceilings);
  const decided = refusal
    ? refuseReservation(opened, held, refusal)
    : { ...grantReservation(opened, held), answer: { granted: true } as const };
  const { ledger: done, notices } = addWarnings(decided.ledger, [held], now);
  return {
    answer: decided.answer,
    ledger: trimLedger(done, now),
    notices: [...expired.notices, ...decided.notices, ...notices],
  };
}

/**
 * Records a model call's actual cost against the month in which it was reserved. A cost that is already final is never
 * changed. If the call's outcome was unknown, the first definite report replaces its worst-case charge. A cost above
 * the reserved amount is still recorded, and triggers a notice.
 */
export function settleReservation(ledger: Ledger, settlement: Settlement, now: Instant): LedgerUpdate {
  const expired = expireReservations(ledger, now);
  const { id } = settlement;
  const open = expired.ledger.open.find((held) => held.id === id);
  const lost = expired.ledger.unknown.find((held) => held.id === id);
  const held = open ?? lost;
  if (!held)
    return findOriginalResponse(ledger, id)
      ? expired
      : { ...expired, ledger: incrementCounter(expired.ledger, 'strays') };
  const settled = open ? settleOpen(expired.ledger, open, settlement) : settleUnknown(expired.ledger, held, settlement);
  const { ledger: done, notices } = addWarnings(settled.ledger, [held], now);
  return { ledger: trimLedger(done, now), notices: [...expired.notices, ...settled.notices, ...notices] };
}

/** Charges the worst-case cost for each model call whose actual cost was not reported in time. */
export function expireReservations(ledger: Ledger, now: Instant): LedgerUpdate {
  const latest = instant(Date.parse(now) - EXPIRY_MS);
  const late = ledger.open.filter(({ at }) => at <= latest);
  if (late.length === 0) return { ledger, notices: [] };
  const warned = addWarnings(late.reduce(chargeWorstCase, ledger), late, now);
  return { ledger: trimLedger(warned.ledger, now), notices: warned.notices };
}

export function getNextExpiry({ open: [oldest] }: Ledger): Instant | null {
  return oldest ? instant(Date.parse(oldest.at) + EXPIRY_MS) : null;
}

interface Refusal {
  readonly scope: AccountScope;
  readonly ceiling: Micros;
  readonly reason: string;
}

function findRefusal({ books }: Ledger, held: GrantedReservation, ceilings: Ceilings): Refusal | null {
  for (const scope of listAccountScopes(held)) {
    const account = getAccount(books, scope);
    const ceiling = getCeiling(scope, ceilings);
    if (!account || ceiling === null || account.spent + account.reserved + held.micros <= ceiling) continue;
    return { scope, ceiling, reason: describeBudgetRefusal(scope, account, ceiling, held.micros) };
  }
  if (canOpenAgentAccount(books, held)) return null;
  const reason = `${MAX_AGENTS} agents have already made paid calls in ${getMonthKey(held.at)}, and the budget cannot track more agents`;
  return { scope: { kind: 'agent', month: getMonthKey(held.at), agent: held.agent }, ceiling: 0, reason };
}

function refuseReservation(
  ledger: Ledger,
  { id, at }: GrantedReservation,
  { scope, ceiling, reason }: Refusal,
): LedgerUpdate & { answer: ReserveResult } {
  const { books, notices } = recordCeilingReached(ledger.books, scope, { ceiling, reason });
  const refused = [...ledger.refused, { id, ceiling: scope.kind, reason }];
  const { refused: before } = ledger.counts;
  const counts = { ...ledger.counts, refused: { ...before, [scope.kind]: before[scope.kind] + 1 } };
  return {
    ledger: { ...ledger, refused, counts, books: incrementMonthCounter(books, at, 'refused') },
    notices,
    answer: { granted: false, ceiling: scope.kind, reason },
  };
}

function grantReservation(ledger: Ledger, held: GrantedReservation): LedgerUpdate {
  const free = listAccountScopes(held).reduce(
    (totals, scope) => updateAccount(totals, scope, (account) => ({ ...account, refusing: undefined })),
    ledger.books,
  );
  const books = incrementMonthCounter(addToAccounts(free, held, { spent: 0, reserved: held.micros }), held.at, 'calls');
  return { ledger: incrementCounter({ ...ledger, books, open: [...ledger.open, held] }, 'granted'), notices: [] };
}

function settleOpen(ledger: Ledger, held: GrantedReservation, { outcome }: Settlement): LedgerUpdate {
  if (outcome.kind === 'unknown') return { ledger: chargeWorstCase(ledger, held), notices: [] };
  const spent = outcome.kind === 'used' ? outcome.micros : 0;
  const open = removeReservation(ledger.open, held);
  return finalizeReservation({ ...ledger, open }, held, { spent, reserved: -held.micros });
}

function settleUnknown(ledger: Ledger, held: GrantedReservation, { outcome }: Settlement): LedgerUpdate {
  if (outcome.kind === 'unknown') return { ledger, notices: [] };
  const spent = outcome.kind === 'used' ? outcome.micros : 0;
  const found = countCall({ ...ledger, unknown: removeReservation(ledger.unknown, held) }, held.at, 'found');
  return finalizeReservation(found, held, { spent: spent - held.micros, reserved: 0 });
}

/** For use when Medic does not know whether the provider billed the call. */
function chargeWorstCase(ledger: Ledger, held: GrantedReservation): Ledger {
  const books = addToAccounts(ledger.books, held, { spent: held.micros, reserved: -held.micros });
  const open = removeReservation(ledger.open, held);
  return countCall({ ...ledger, books, open, unknown: [...ledger.unknown, held] }, held.at, 'lost');
}

/** `by` adjusts the spent and reserved totals. A positive sum means that the call overran its reservation. */
function finalizeReservation(
  ledger: Ledger,
  held: GrantedReservation,
  by: { readonly spent: Micros; readonly reserved: Micros },
): LedgerUpdate {
  const done = { ...ledger, books: addToAccounts(ledger.books, held, by), done: [...ledger.done, held.id] };
  const excess = by.spent + by.reserved;
  if (excess <= 0) return { ledger: done, notices: [] };
  const isFirst = ledger.books.months[getMonthKey(held.at)]?.overruns === 0;
  const cost = formatUsd(held.micros + excess);
  const text = `A model call for ticket ${held.ticket} cost ${cost}, more than its worst-case estimate of ${formatUsd(held.micros)}. The cost was recorded; the estimate was too low.`;
  return { ledger: countCall(done, held.at, 'overruns'), notices: isFirst ? [{ kind: 'overrun', text }] : [] };
}

/** Warns about the accounts that these reservations are charged to. Accounts of past months are skipped. */
function addWarnings(ledger: Ledger, touched: readonly GrantedReservation[], now: Instant): LedgerUpdate {
  if (!ledger.ceilings) return { ledger, notices: [] };
  const scopes = touched
    .flatMap(listAccountScopes)
    .filter((scope) => scope.kind === 'ticket' || scope.month === getMonthKey(now));
  const { books, notices } = addBudgetWarnings(ledger.books, scopes, ledger.ceilings);
  return { ledger: { ...ledger, books }, notices };
}

function trimLedger(ledger: Ledger, now: Instant): Ledger {
  const early = ledger.open.slice(0, -MAX_ENTRIES.open).reduce(chargeWorstCase, ledger);
  const final = early.unknown.slice(0, -MAX_ENTRIES.unknown).map(({ id }) => id);
  const unknown = early.unknown.slice(-MAX_ENTRIES.unknown);
  const pinned = new Set([...early.open, ...unknown].map(({ ticket }) => ticket));
  return {
    ...early,
    unknown,
    done: [...early.done, ...final].slice(-MAX_ENTRIES.done),
    refused: early.refused.slice(-MAX_ENTRIES.refused),
    books: pruneLedgerTotals(early.books, { now, pinned }),
  };
}

const removeReservation = (
  held: readonly GrantedReservation[],
  one: GrantedReservation,
): readonly GrantedReservation[] => held.filter(({ id }) => id !== one.id);
