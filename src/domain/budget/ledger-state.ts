import type { Instant } from '../ids.js';
import type { BudgetNotice } from './budget-notice.js';
import type { Ceilings } from './ceilings.js';
import {
  EMPTY_TOTALS,
  type GrantedReservation,
  getMonthKey,
  type LedgerTotals,
  type MonthAccount,
  updateMonth,
} from './ledger-totals.js';
import type { CeilingKind, ReserveResult } from './reservation.js';

/**
 * The spending ledger of one Medic instance. It never exceeds 100 KiB as JSON, so it can always be passed to the next
 * run when Temporal restarts the workflow with a fresh history (continue-as-new).
 */
export interface Ledger {
  readonly books: LedgerTotals;
  /** Reservations that are granted but whose actual cost is not yet recorded, oldest first. */
  readonly open: readonly GrantedReservation[];
  /**
   * Calls with an unknown outcome, charged at their worst-case cost. The charge is corrected if the actual cost is
   * reported later.
   */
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
  /**
   * Number of reports of a call's actual cost that were ignored, because the ledger had never seen the reservation ID
   * or had already discarded it.
   */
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
  /** Notifications to send. */
  readonly notices: readonly BudgetNotice[];
}

/** Returns the original response for a known reservation ID, or `null` for an unknown one. */
export function findOriginalResponse({ open, unknown, done, refused }: Ledger, id: string): ReserveResult | null {
  const refusal = refused.find((one) => one.id === id);
  if (refusal) return { granted: false, ceiling: refusal.ceiling, reason: refusal.reason };
  const isKnown = done.includes(id) || [...open, ...unknown].some((held) => held.id === id);
  return isKnown ? { granted: true } : null;
}

type LifetimeCounters = Omit<LedgerCounts, 'refused'>;

/** Increments the ledger's lifetime counters. */
export function incrementCounters(ledger: Ledger, by: Partial<LifetimeCounters>): Ledger {
  const entries = Object.entries(by) as [keyof LifetimeCounters, number][];
  const added = Object.fromEntries(entries.map(([name, more]) => [name, ledger.counts[name] + more]));
  return { ...ledger, counts: { ...ledger.counts, ...added } };
}

type MonthCounter = 'calls' | 'refused' | 'lost' | 'found' | 'overruns';

/** Increments a month's counters. */
export function incrementMonthCounters(
  totals: LedgerTotals,
  at: Instant,
  by: Partial<Record<MonthCounter, number>>,
): LedgerTotals {
  const entries = Object.entries(by) as [MonthCounter, number][];
  return updateMonth(totals, getMonthKey(at), (month: MonthAccount) => ({
    ...month,
    ...Object.fromEntries(entries.map(([name, more]) => [name, month[name] + more])),
  }));
}
