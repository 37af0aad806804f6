/** @jest-sandbox The size tests use thousands of distinct object keys, which is slow in a shared V8 context. */
import { describe, expect, it } from '@jest/globals';
import type { Ceilings } from '../../../../src/domain/budget/ceilings.js';
import {
  EXPIRY_MS,
  expireReservations,
  getNextExpiry,
  reserveBudget,
  settleReservation,
} from '../../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, type Ledger } from '../../../../src/domain/budget/ledger-state.js';
import type { Reservation, Settlement } from '../../../../src/domain/budget/reservation.js';
import { type Instant, instant, ticketId } from '../../../../src/domain/ids.js';

const USD = 1_000_000;
const NOW = '2026-11-30T12:00:00.000Z';
const ceilings = (part: Partial<Ceilings> = {}): Ceilings => ({
  monthUsd: 50,
  agents: { triage: 40 },
  ticketUsd: 2,
  warnAt: 0.8,
  ...part,
});
const call = (id: string, micros: number, part: Partial<Reservation> = {}): Reservation => ({
  id,
  ticket: ticketId('tikv', 1),
  agent: 'triage',
  model: 'm',
  micros,
  ...part,
});
const used = (id: string, micros: number): Settlement => ({ id, outcome: { kind: 'used', micros } });
const released = (id: string): Settlement => ({ id, outcome: { kind: 'released', why: 'overloaded' } });
const unknown = (id: string): Settlement => ({ id, outcome: { kind: 'unknown', why: 'timeout' } });
const later = (ms: number, from: Instant = NOW): Instant => instant(Date.parse(from) + ms);

/** Wraps a spending ledger and collects its budget notifications in `notices`. */
function createTestLedger(start: Ledger = EMPTY_LEDGER) {
  const notices: string[] = [];
  let ledger = start;
  let now = NOW;
  return {
    notices,
    get ledger() {
      return ledger;
    },
    at: (time: Instant) => {
      now = time;
    },
    reserve: (reservation: Reservation, under = ceilings()) => {
      const result = reserveBudget(ledger, reservation, under, now);
      ledger = result.ledger;
      notices.push(...result.notices.map((n) => `${n.kind}: ${n.text}`));
      return result.answer;
    },
    settle: (settlement: Settlement) => {
      const result = settleReservation(ledger, settlement, now);
      ledger = result.ledger;
      notices.push(...result.notices.map((n) => `${n.kind}: ${n.text}`));
    },
    expire: () => {
      ledger = expireReservations(ledger, now).ledger;
    },
    /** Returns the spent and reserved amounts for the month, the agent and the ticket. */
    sums: (month = '2026-11') => {
      const { months, tickets } = ledger.books;
      const getTotals = (account?: { spent: number; reserved: number }) => account && [account.spent, account.reserved];
      return [getTotals(months[month]), getTotals(months[month]?.agents.triage), getTotals(tickets['tikv/1'])];
    },
  };
}
const forAllAccounts = (spent: number, reserved: number) => [
  [spent, reserved],
  [spent, reserved],
  [spent, reserved],
];

describe('a reservation', () => {
  it('counts as its worst-case cost until it is settled, and as its actual cost afterwards', () => {
    const harness = createTestLedger();
    expect(harness.reserve(call('a', 500_000))).toEqual({ granted: true });
    expect(harness.sums()).toEqual(forAllAccounts(0, 500_000));
    harness.settle(used('a', 120_000));
    expect(harness.sums()).toEqual(forAllAccounts(120_000, 0));
    expect(harness.ledger.books.days).toEqual({ '2026-11-30': 120_000 });
  });

  it('costs nothing when released, and its worst case when the outcome is unknown', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 500_000));
    harness.settle(released('a'));
    expect(harness.sums()).toEqual(forAllAccounts(0, 0));
    harness.reserve(call('b', 300_000));
    harness.settle(unknown('b'));
    expect(harness.sums()).toEqual(forAllAccounts(300_000, 0));
  });

  it('is idempotent, even after it has been settled', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 500_000));
    expect(harness.reserve(call('a', 500_000))).toEqual({ granted: true });
    expect(harness.sums()).toEqual(forAllAccounts(0, 500_000));
    harness.settle(used('a', 100_000));
    const before = harness.ledger;
    expect(harness.reserve(call('a', 500_000), ceilings({ monthUsd: 0 }))).toEqual({ granted: true });
    expect(harness.ledger).toBe(before);
  });

  it('stays refused for the same ID, with the same reason', () => {
    const harness = createTestLedger();
    const refused = harness.reserve(call('a', 3 * USD));
    expect(refused).toMatchObject({ granted: false, ceiling: 'ticket' });
    expect(harness.reserve(call('a', 3 * USD), ceilings({ ticketUsd: 10 }))).toEqual(refused);
    expect(harness.reserve(call('b', 3 * USD), ceilings({ ticketUsd: 10 }))).toEqual({ granted: true });
  });

  it.each([
    [ceilings({ monthUsd: 1 }), 'month', 'not enough is left of the 1.00 USD budget for the month 2026-11'],
    [
      ceilings({ agents: { triage: 1 } }),
      'agent',
      'not enough is left of the 1.00 USD budget for agent triage in 2026-11',
    ],
    [ceilings({ ticketUsd: 1 }), 'ticket', 'not enough is left of the 1.00 USD budget for ticket tikv/1'],
  ] as const)('is refused by the first limit that it would exceed: %j', (under, ceiling, expectedText) => {
    const harness = createTestLedger();
    harness.reserve(call('a', 700_000), under);
    harness.settle(used('a', 600_000));
    harness.reserve(call('b', 300_000), under);
    const sums = harness.sums();
    expect(harness.reserve(call('c', 100_001), under)).toEqual({
      granted: false,
      ceiling,
      reason: `${expectedText}: 0.6000 USD spent, 0.3000 USD reserved, 0.1000 USD requested`,
    });
    expect(harness.sums()).toEqual(sums);
    expect(harness.reserve(call('d', 100_000), under)).toEqual({ granted: true });
  });

  it('is bounded by the monthly limit when its agent has no limit', () => {
    const harness = createTestLedger();
    const under = ceilings({ agents: {}, ticketUsd: 100 });
    expect(harness.reserve(call('a', 50 * USD, { agent: 'constructor' }), under)).toEqual({ granted: true });
    expect(harness.reserve(call('b', 1, { agent: 'constructor' }), under)).toMatchObject({ ceiling: 'month' });
  });
});

describe('a settlement', () => {
  it('changes nothing when repeated, even with a different outcome', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 500_000));
    harness.settle(used('a', 100_000));
    const before = harness.ledger;
    for (const again of [used('a', 100_000), used('a', 200_000), released('a'), unknown('a')]) harness.settle(again);
    expect(harness.ledger).toEqual(before);
  });

  it('for an unknown ID is counted and changes nothing else', () => {
    const harness = createTestLedger();
    harness.settle(used('x', 100_000));
    expect(harness.ledger).toEqual({ ...EMPTY_LEDGER, counts: { ...EMPTY_LEDGER.counts, strays: 1 } });
  });

  it('above its reservation is recorded in full, counted as an overrun, and reported once a month', () => {
    const harness = createTestLedger();
    for (const id of ['a', 'b']) {
      harness.reserve(call(id, 100_000));
      harness.settle(used(id, 150_000));
    }
    expect(harness.sums()).toEqual(forAllAccounts(300_000, 0));
    expect(harness.ledger.counts.overruns).toBe(2);
    expect(harness.notices).toEqual([
      'overrun: A model call for ticket tikv/1 cost 0.1500 USD, more than its worst-case estimate of 0.1000 USD. The cost was recorded; the estimate was too low.',
    ]);
  });

  it('records each call at the prices of its reservation when prices change mid-month', () => {
    const tokens = { in: 20_000, out: 1_000, worstOut: 4_000 };
    const at = (perIn: number, perOut: number, out: number) => tokens.in * perIn + out * perOut;
    const harness = createTestLedger();
    harness.reserve(call('old', at(3, 15, tokens.worstOut)));
    harness.reserve(call('new', at(6, 30, tokens.worstOut)));
    harness.settle(used('new', at(6, 30, tokens.out)));
    harness.settle(used('old', at(3, 15, tokens.out)));
    expect(harness.sums()).toEqual(forAllAccounts(at(3, 15, tokens.out) + at(6, 30, tokens.out), 0));
    expect(harness.ledger.counts.overruns).toBe(0);
  });
});

describe('an unsettled reservation', () => {
  it('counts as spent at its worst-case cost after 20 minutes', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 500_000));
    expect(getNextExpiry(harness.ledger)).toBe(later(EXPIRY_MS));
    harness.at(later(EXPIRY_MS - 1));
    harness.expire();
    expect(harness.sums()).toEqual(forAllAccounts(0, 500_000));
    harness.at(later(EXPIRY_MS));
    harness.expire();
    expect(harness.sums()).toEqual(forAllAccounts(500_000, 0));
    expect([getNextExpiry(harness.ledger), harness.ledger.counts.lost]).toEqual([null, 1]);
  });

  it.each([
    [used('a', 120_000), 120_000],
    [released('a'), 0],
  ])('is corrected once by a late settlement: %j', (found, spent) => {
    const harness = createTestLedger();
    harness.reserve(call('a', 500_000));
    harness.at(later(EXPIRY_MS));
    harness.settle(unknown('a'));
    expect(harness.sums()).toEqual(forAllAccounts(500_000, 0));
    harness.settle(found);
    harness.settle(used('a', 400_000));
    expect(harness.sums()).toEqual(forAllAccounts(spent, 0));
    expect(harness.ledger.counts).toMatchObject({ lost: 1, found: 1, strays: 0 });
  });
});

describe('month rollover', () => {
  it('opens new accounts, and charges an earlier reservation to the previous month', () => {
    const harness = createTestLedger();
    harness.at('2026-11-30T23:59:00.000Z');
    harness.reserve(call('a', USD), ceilings({ monthUsd: 1 }));
    harness.at('2026-12-01T00:01:00.000Z');
    expect(harness.reserve(call('b', USD), ceilings({ monthUsd: 1 }))).toEqual({ granted: true });
    harness.settle(used('a', 600_000));
    expect(harness.sums('2026-11').slice(0, 2)).toEqual([
      [600_000, 0],
      [600_000, 0],
    ]);
    expect(harness.sums('2026-12').slice(0, 2)).toEqual([
      [0, USD],
      [0, USD],
    ]);
    expect(harness.ledger.books.days).toEqual({ '2026-11-30': 600_000 });
  });

  it('does not reset the spending limit of a ticket', () => {
    const harness = createTestLedger();
    harness.at('2026-11-30T23:59:00.000Z');
    harness.reserve(call('a', 2 * USD));
    harness.settle(used('a', 1_500_000));
    harness.at('2026-12-01T00:01:00.000Z');
    expect(harness.reserve(call('b', 500_001))).toMatchObject({ granted: false, ceiling: 'ticket' });
    expect(harness.reserve(call('c', 500_000))).toEqual({ granted: true });
  });

  it('applies a late correction of an unknown call to the month of that call', () => {
    const harness = createTestLedger();
    harness.at('2026-11-30T23:59:00.000Z');
    harness.reserve(call('a', USD));
    harness.at('2026-12-01T01:00:00.000Z');
    harness.expire();
    expect(harness.sums('2026-11')[0]).toEqual([USD, 0]);
    harness.settle(used('a', 1));
    expect(harness.sums('2026-11').slice(0, 2)).toEqual([
      [1, 0],
      [1, 0],
    ]);
    expect(harness.ledger.books.months['2026-12']).toBeUndefined();
  });
});

describe('a person', () => {
  const wide = ceilings({ monthUsd: 10, agents: {}, ticketUsd: 100 });

  it('is warned once a month when 80% of a limit is spent, not counting reservations', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 9 * USD), wide);
    expect(harness.notices).toEqual([]);
    harness.settle(used('a', 8 * USD));
    harness.reserve(call('b', USD), wide);
    harness.settle(used('b', USD));
    expect(harness.notices).toEqual([
      'warning: 80% of the 10.00 USD budget for the month 2026-11 has been spent: 8.00 USD.',
    ]);
    harness.at('2026-12-05T00:00:00.000Z');
    harness.reserve(call('c', 9 * USD), wide);
    harness.settle(used('c', 9 * USD));
    expect(harness.notices).toHaveLength(2);
  });

  it('is notified once a month that calls are refused, and gets no warning after that', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 7 * USD), wide);
    for (const id of ['b', 'c', 'd']) harness.reserve(call(id, 4 * USD), wide);
    harness.settle(used('a', 7 * USD));
    harness.reserve(call('e', 2 * USD), wide);
    harness.settle(used('e', 2 * USD));
    expect(harness.notices).toEqual([
      'reached: A model call was refused: not enough is left of the 10.00 USD budget for the month 2026-11: 0.00 USD spent, ' +
        '7.00 USD reserved, 4.00 USD requested. Tickets continue with the built-in rules instead of a model, or are handed off to a person.',
    ]);
  });

  it('is warned again after the limit is raised, but not after it is lowered', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 8 * USD), wide);
    harness.settle(used('a', 8 * USD));
    harness.reserve(call('b', USD), { ...wide, monthUsd: 9.5 });
    harness.settle(used('b', USD));
    expect(harness.notices).toHaveLength(1);
    harness.reserve(call('c', 10 * USD), { ...wide, monthUsd: 20 });
    harness.settle(used('c', 8 * USD));
    expect(harness.notices).toEqual([
      expect.stringContaining('80% of the 10.00 USD budget'),
      expect.stringContaining('80% of the 20.00 USD budget'),
    ]);
  });

  it('is warned immediately when a lower limit puts spending over the warning threshold', () => {
    const harness = createTestLedger();
    harness.reserve(call('a', 5 * USD), wide);
    harness.settle(used('a', 5 * USD));
    harness.reserve(call('b', 1), { ...wide, monthUsd: 6 });
    expect(harness.notices).toEqual([
      'warning: 80% of the 6.00 USD budget for the month 2026-11 has been spent: 5.00 USD.',
    ]);
  });
});

describe('the size of a ledger', () => {
  const bytes = (ledger: Ledger) => Buffer.byteLength(JSON.stringify(ledger));
  const name = (kind: string, n: number, length: number) => `${kind}${String(n).padStart(length - kind.length, '0')}`;
  /**
   * Builds a call that takes the most space in the ledger, with maximum-length names and a different ticket and agent
   * each time. The tests simulate more than a year of such calls.
   */
  const worst = (n: number) =>
    call(name('r', n, 64), 1_000_000, {
      ticket: ticketId(name('s', n, 33), 100_000 + (n % 900_000)),
      agent: name('a', n % 40, 40),
    });
  const broad: Ceilings = {
    monthUsd: 999_999.99,
    agents: Object.fromEntries(Array.from({ length: 16 }, (_, n) => [name('a', n, 40), 999_999.99])),
    ticketUsd: 1.05,
    warnAt: 0.8,
  };

  it('stays below 100 KiB over 10,000 reservations that are never settled', () => {
    const harness = createTestLedger();
    let maxSeen = 0;
    for (let n = 0; n < 5_000; n += 1) {
      harness.at(later(n * 7_200_000));
      harness.reserve(worst(n), broad);
      harness.reserve(
        call(name('x', n, 64), 900_000_000_000, { ticket: worst(n).ticket, agent: worst(n).agent }),
        broad,
      );
      if (n % 61 === 0) maxSeen = Math.max(maxSeen, bytes(harness.ledger));
    }
    expect(maxSeen).toBeLessThan(100 * 1024);
  });

  it('stays below 100 KiB over 10,000 reservations within a minute, some settled, some lost, some refused', () => {
    const harness = createTestLedger();
    let maxSeen = 0;
    for (let n = 0; n < 5_000; n += 1) {
      harness.at(later(n * 12));
      harness.reserve(worst(n), broad);
      harness.reserve(call(name('x', n, 64), 2_000_000, { ticket: worst(n).ticket, agent: worst(n).agent }), broad);
      if (n % 3 === 0) harness.settle(used(worst(n).id, 1_049_999));
      if (n % 3 === 1) harness.settle(unknown(worst(n).id));
      if (n % 61 === 0) maxSeen = Math.max(maxSeen, bytes(harness.ledger));
    }
    expect(Object.keys(harness.ledger.books.tickets)).toHaveLength(100);
    expect(harness.ledger.done).toHaveLength(240);
    // Check that the ledger did grow. Otherwise it could have stayed within the size limit simply by refusing every
    // call.
    expect(maxSeen).toBeGreaterThan(60 * 1024);
    expect(maxSeen).toBeLessThan(100 * 1024);
  });

  it('is bounded by evicting tickets, but keeps those with a call in flight and all monthly totals', () => {
    const harness = createTestLedger();
    harness.reserve(call('kept', 900_000), broad);
    for (let n = 0; n < 300; n += 1) {
      harness.reserve(call(`r${n}`, 10, { ticket: ticketId('tikv', n + 2) }), broad);
      harness.settle(used(`r${n}`, 10));
    }
    expect(harness.ledger.books.tickets['tikv/1']).toMatchObject({ reserved: 900_000 });
    expect(harness.ledger.books.tickets['tikv/2']).toBeUndefined();
    expect(harness.ledger.books.months['2026-11']).toMatchObject({ spent: 3_000, reserved: 900_000 });
  });

  it('is bounded by counting the oldest open call as spent, which a settlement can still correct', () => {
    const harness = createTestLedger();
    for (let n = 0; n < 65; n += 1) harness.reserve(call(`r${n}`, 10), ceilings({ ticketUsd: 50 }));
    expect(harness.sums()).toEqual(forAllAccounts(10, 640));
    harness.settle(used('r0', 1));
    expect(harness.sums()).toEqual(forAllAccounts(1, 640));
  });

  it('is bounded by refusing calls from a 17th agent in a month', () => {
    const harness = createTestLedger();
    const under = ceilings({ agents: {} });
    for (let n = 0; n < 16; n += 1)
      expect(harness.reserve(call(`r${n}`, 1, { agent: `a${n}` }), under).granted).toBe(true);
    expect(harness.reserve(call('x', 1, { agent: 'more' }), under)).toEqual({
      granted: false,
      ceiling: 'agent',
      reason: '16 agents have already made paid calls in 2026-11, and the budget cannot track more agents',
    });
    harness.at('2026-12-01T00:00:00.000Z');
    expect(harness.reserve(call('y', 1, { agent: 'more' }), under).granted).toBe(true);
  });
});
