import type { Instant } from '../ids.js';
import type { BudgetNotice } from './budget-notice.js';
import type { Ceilings } from './ceilings.js';
import { EMPTY_TOTALS, type GrantedReservation, getMonthKey, type LedgerTotals, updateMonth } from './ledger-totals.js';
import type { CeilingKind, ReserveResult } from './reservation.js';

/** Never exceeds 100 KiB as JSON, so it can always be passed through Temporal's continue-as-new. */
export interface Ledger {
  readonly books: LedgerTotals;
  /** Reservations that are granted but whose actual cost is not yet recorded, oldest first. */
  readonly open: readonly GrantedReservation[];
  /** Calls with an unknown outcome, charged at their worst-case cost until the actual cost is reported. */
  readonly unknown: readonly GrantedReservation[];
  /** IDs of granted reservations whose cost is final. */
  readonly done: readonly string[];
  readonly refused: readonly RefusedReservation[];
  readonly counts: LedgerCounts;
  /** The spending limits applied to the latest request to reserve money, or `null` before the first request. */
  readonly ceilings: Ceilings | null;
}

export interface RefusedReservation {
  readonly id: string;
  readonly ceiling: CeilingKind;
  readonly reason: string;
}

/** Monotonic counters since the ledger was created. */
export interface LedgerCounts {
  readonly granted: number;
  readonly refused: Readonly<Record<CeilingKind, number>>;
  readonly lost: number;
  readonly found: number;
  readonly overruns: number;
  /** Cost reports that were ignored, because the ledger had never seen their ID or had discarded it. */
  readonly strays: number;
}

export const EMPTY_LEDGER: Ledger = {
  books: EMPTY_TOTALS,
  open: [],
  unknown: [],
  done: [],
  refused: [],
  counts: { granted: 0, refused: { month: 0, agent: 0, ticket: 0 }, lost: 0, found: 0, overruns: 0, strays: 0 },
  ceilings: null,
};

export interface LedgerUpdate {
  readonly ledger: Ledger;
  readonly notices: readonly BudgetNotice[];
}

export function findOriginalResponse({ open, unknown, done, refused }: Ledger, id: string): ReserveResult | null {
  const refusal = refused.find((one) => one.id === id);
  if (refusal) return { granted: false, ceiling: refusal.ceiling, reason: refusal.reason };
  const isKnown = done.includes(id) || [...open, ...unknown].some((held) => held.id === id);
  return isKnown ? { granted: true } : null;
}

type MonthCounter = 'calls' | 'refused' | 'lost' | 'found' | 'overruns';

export const incrementCounter = (ledger: Ledger, name: Exclude<keyof LedgerCounts, 'refused'>): Ledger => ({
  ...ledger,
  counts: { ...ledger.counts, [name]: ledger.counts[name] + 1 },
});

export const incrementMonthCounter = (totals: LedgerTotals, at: Instant, name: MonthCounter): LedgerTotals =>
  updateMonth(totals, getMonthKey(at), (month) => ({ ...month, [name]: month[name] + 1 }));

export const countCall = (ledger: Ledger, at: Instant, name: 'lost' | 'found' | 'overruns'): Ledger =>
  incrementCounter({ ...ledger, books: incrementMonthCounter(ledger.books, at, name) }, name);
