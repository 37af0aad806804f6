import { describe, it } from '@jest/globals';
import fc from 'fast-check';
import type { Ceilings } from '../../../../src/domain/budget/ceilings.js';
import {
  EXPIRY_MS,
  expireReservations,
  reserveBudget,
  settleReservation,
} from '../../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, type Ledger } from '../../../../src/domain/budget/ledger-state.js';
import { usdToMicros } from '../../../../src/domain/budget/money.js';
import type { Settlement } from '../../../../src/domain/budget/reservation.js';
import { instant, ticketId } from '../../../../src/domain/ids.js';

const AGENTS = ['triage', 'rca'] as const;
const CALLS = 24;

/** An operation on a ledger. IDs come from a small pool, so that repeats are frequent. */
type LedgerOperation =
  | {
      readonly do: 'reserve';
      readonly id: number;
      readonly ticket: number;
      readonly agent: number;
      readonly micros: number;
    }
  | { readonly do: 'settle'; readonly id: number; readonly kind: Settlement['outcome']['kind']; readonly part: number }
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'expire' }
  | { readonly do: 'configure'; readonly factor: number };

const id = fc.integer({ min: 0, max: CALLS - 1 });
const arbitraryOperation = (factor: fc.Arbitrary<number>): fc.Arbitrary<LedgerOperation> =>
  fc.oneof(
    {
      weight: 5,
      arbitrary: fc.record({
        do: fc.constant('reserve' as const),
        id,
        ticket: fc.integer({ min: 1, max: 4 }),
        agent: fc.integer({ min: 0, max: 1 }),
        micros: fc.integer({ min: 0, max: 600_000 }),
      }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        do: fc.constant('settle' as const),
        id,
        kind: fc.constantFrom('used' as const, 'released' as const, 'unknown' as const),
        part: fc.double({ min: 0, max: 1, noNaN: true }),
      }),
    },
    {
      weight: 2,
      // The durations include a minute, a day, a month, and the boundary at which a budget reservation expires.
      arbitrary: fc.record({
        do: fc.constant('wait' as const),
        ms: fc.constantFrom(1, 60_000, EXPIRY_MS - 1, EXPIRY_MS, 86_400_000, 31 * 86_400_000),
      }),
    },
    { weight: 1, arbitrary: fc.constant({ do: 'expire' as const }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('configure' as const), factor }) },
  );

const CEILINGS: Ceilings = { monthUsd: 2, agents: { triage: 1.2 }, ticketUsd: 0.9, warnAt: 0.8 };
const scaleCeilings = (factor: number): Ceilings => ({
  monthUsd: CEILINGS.monthUsd * factor,
  agents: { triage: 1.2 * factor },
  ticketUsd: CEILINGS.ticketUsd * factor,
  warnAt: 0.8,
});

/** The test's own record of a model call and its cost. The budget ledger is checked against these records. */
interface Call {
  readonly ticket: string;
  readonly agent: string;
  readonly day: string;
  readonly micros: number;
  readonly answer: { readonly granted: boolean };
  readonly atMs: number;
  state: 'open' | 'unknown' | 'final';
  spent: number;
}

function run(
  events: readonly LedgerOperation[],
  check: (ledger: Ledger, calls: Map<string, Call>, nowMs: number) => void,
) {
  let ledger = EMPTY_LEDGER;
  let ceilings = CEILINGS;
  let nowMs = Date.parse('2026-11-29T22:00:00.000Z');
  const calls = new Map<string, Call>();
  const pass = () => {
    for (const call of calls.values())
      if (call.state === 'open' && nowMs - call.atMs >= EXPIRY_MS)
        Object.assign(call, { state: 'unknown', spent: call.micros });
  };
  for (const what of events) {
    const now = instant(nowMs);
    switch (what.do) {
      case 'wait':
        nowMs += what.ms;
        break;
      case 'configure':
        ceilings = scaleCeilings(what.factor);
        break;
      case 'expire':
        pass();
        ledger = expireReservations(ledger, now).ledger;
        break;
      case 'reserve': {
        const key = `run.${what.id}`;
        const ticket = ticketId('tikv', what.ticket);
        const agent = AGENTS[what.agent] ?? 'triage';
        const reserveResult = reserveBudget(
          ledger,
          { id: key, ticket, agent, model: 'm', micros: what.micros },
          ceilings,
          now,
        );
        const known = calls.get(key);
        if (known) {
          assertTrue(
            JSON.stringify(reserveResult.answer) === JSON.stringify(known.answer),
            () => `${key}: another answer`,
          );
          assertTrue(reserveResult.ledger === ledger, () => `${key}: a repeat changed the ledger`);
          break;
        }
        ledger = reserveResult.ledger;
        pass();
        const { granted } = reserveResult.answer;
        const rest = { state: granted ? 'open' : 'final', spent: 0 } as const;
        calls.set(key, {
          ticket,
          agent,
          day: now.slice(0, 10),
          micros: what.micros,
          answer: reserveResult.answer,
          atMs: nowMs,
          ...rest,
        });
        if (granted) assertWithinLimits(ledger, ceilings, { ticket, agent, month: now.slice(0, 7) });
        break;
      }
      case 'settle': {
        const key = `run.${what.id}`;
        const call = calls.get(key);
        const micros = Math.floor((call?.micros ?? 0) * what.part);
        pass();
        const outcome = what.kind === 'used' ? { kind: what.kind, micros } : { kind: what.kind, why: 'w' };
        ledger = settleReservation(ledger, { id: key, outcome }, now).ledger;
        if (!call || call.state === 'final' || !call.answer.granted) break;
        if (what.kind !== 'unknown') Object.assign(call, { state: 'final', spent: what.kind === 'used' ? micros : 0 });
        else Object.assign(call, { state: 'unknown', spent: call.micros });
      }
    }
    check(ledger, calls, nowMs);
  }
}

/** Lightweight assertion. There are about a million comparisons, and `expect` is slow. */
function assertTrue(condition: boolean, getMessage: () => string): void {
  if (!condition) throw new Error(getMessage());
}

interface Sums {
  readonly spent: number;
  readonly reserved: number;
}
const assertSameSums = (what: string, got: Sums, want: Sums) =>
  assertTrue(
    got.spent === want.spent && got.reserved === want.reserved,
    () => `${what}: ${got.spent} spent, ${got.reserved} reserved; should be ${want.spent} and ${want.reserved}`,
  );
const assertAtMost = (what: string, got: Sums | undefined, usd: number) =>
  assertTrue(
    !got || got.spent + got.reserved <= usdToMicros(usd),
    () => `${what}: ${got?.spent} spent and ${got?.reserved} reserved pass ${usd} USD`,
  );

/**
 * Asserts that the monthly, per-agent and per-ticket totals are within their spending limits right after a budget
 * reservation is granted.
 */
function assertWithinLimits(
  ledger: Ledger,
  ceilings: Ceilings,
  accountKeys: { ticket: string; agent: string; month: string },
) {
  const { months, tickets } = ledger.books;
  const month = months[accountKeys.month];
  assertAtMost(accountKeys.month, month, ceilings.monthUsd);
  assertAtMost(
    accountKeys.agent,
    month?.agents[accountKeys.agent],
    ceilings.agents[accountKeys.agent] ?? ceilings.monthUsd,
  );
  assertAtMost(accountKeys.ticket, tickets[accountKeys.ticket], ceilings.ticketUsd);
}

const LONG_SEQUENCE = { minLength: 20, maxLength: 120, size: 'max' } as const;

describe('a ledger under any sequence of operations', () => {
  it('never lets spent plus reserved exceed an unchanged limit', () => {
    const steady = fc.array(arbitraryOperation(fc.constant(1)), LONG_SEQUENCE);
    fc.assert(
      fc.property(steady, (events) => {
        run(events, ({ books }) => {
          for (const [key, month] of Object.entries(books.months)) {
            assertAtMost(key, month, CEILINGS.monthUsd);
            assertAtMost('triage', month.agents.triage, 1.2);
          }
          for (const [key, ticket] of Object.entries(books.tickets)) assertAtMost(key, ticket, CEILINGS.ticketUsd);
        });
      }),
      { numRuns: 300 },
    );
  });

  it('counts each call exactly once, despite repeats, expiry, late settlement and limit changes', () => {
    const any = fc.array(arbitraryOperation(fc.constantFrom(0, 0.3, 1, 2)), LONG_SEQUENCE);
    fc.assert(
      fc.property(any, (events) => {
        run(events, (ledger, calls) => {
          const granted = [...calls.values()].filter((call) => call.answer.granted);
          const total = (callList: readonly Call[]) => ({
            spent: callList.reduce((sum, call) => sum + call.spent, 0),
            reserved: callList.reduce((sum, call) => sum + (call.state === 'open' ? call.micros : 0), 0),
          });
          for (const [key, month] of Object.entries(ledger.books.months)) {
            const ofMonth = granted.filter((call) => call.day.startsWith(key));
            assertSameSums(key, month, total(ofMonth));
            assertTrue(month.calls === ofMonth.length, () => `${key}: ${month.calls} calls of ${ofMonth.length}`);
            for (const [agent, account] of Object.entries(month.agents))
              assertSameSums(agent, account, total(ofMonth.filter((call) => call.agent === agent)));
          }
          for (const [ticket, account] of Object.entries(ledger.books.tickets))
            assertSameSums(ticket, account, total(granted.filter((call) => call.ticket === ticket)));
          for (const [day, spent] of Object.entries(ledger.books.days))
            assertSameSums(
              day,
              { spent, reserved: 0 },
              { ...total(granted.filter((call) => call.day === day)), reserved: 0 },
            );
        });
      }),
      { numRuns: 300 },
    );
  });
});
