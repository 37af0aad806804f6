import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { createInstanceBudget, createOfflineBudget } from '../../../app/budget/instance-budget.js';
import { EXPIRY_MS, reserveBudget, settleReservation } from '../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER } from '../../../src/domain/budget/ledger-state.js';
import type { BudgetPort } from '../../../src/domain/budget/reservation.js';
import { instant, ticketId } from '../../../src/domain/ids.js';

let home: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'medic-budget-'));
});
afterEach(() => rmSync(home, { recursive: true }));

/** Has a limit of 2 USD, and a ledger in place of Temporal's. */
function createHome() {
  const budgetFile = join(home, 'budget.yaml');
  writeFileSync(budgetFile, 'version: 1\nmonth: 2\nticket: 2\nagents: {}\nwarnAt: 80%\n');
  const state = { ledger: EMPTY_LEDGER, nowMs: Date.parse('2026-11-10T12:00:00Z') };
  const workflow = {
    query: async () => state.ledger,
    async executeUpdate(_name, { args: [body] }) {
      const at = instant(state.nowMs);
      const result = body.outcome
        ? settleReservation(state.ledger, body, at)
        : reserveBudget(state.ledger, body.reservation, body.ceilings, at);
      state.ledger = result.ledger;
      return result.answer;
    },
  };
  const client = { withDeadline: (_at, work) => work(), workflow: { getHandle: () => workflow } };
  const files = { home, budgetFile, now: () => state.nowMs };
  const start = () => createInstanceBudget({ ...files, client, taskQueue: 'medic' });
  return { state, start, offline: createOfflineBudget(files) };
}

const call = (n: number, micros = 800_000) => ({
  id: `${n}`,
  ticket: ticketId('db', n),
  agent: 'on-call-triage',
  model: 'any',
  micros,
});

const used = (n: number, micros: number) => ({ id: `${n}`, outcome: { kind: 'used', micros } }) as const;

async function spend(budget: BudgetPort, n: number, micros: number): Promise<void> {
  expect(await budget.reserve(call(n, micros))).toEqual({ granted: true });
  await budget.settle(used(n, micros));
}

it('keeps tickets that reserve at once within the monthly budget while Medic is not running', async () => {
  const { reserve } = createHome().offline;
  const answers = await Promise.all([1, 2, 3].map((n) => reserve(call(n))));
  expect(answers.map(({ granted }) => granted)).toEqual([true, true, false]);
});

it('counts what was spent while Medic was stopped in its existing ledger, once', async () => {
  const { start, offline } = createHome();
  await offline.reserve(call(1));
  await offline.settle(used(1, 700_000));
  const answers = [await start().port.reserve(call(2)), await start().port.reserve(call(3))];
  const { total } = await start().view();
  expect([answers.map(({ granted }) => granted), total.spentMicros]).toEqual([[true, false], 700_000]);
});

it.each([
  ['seven minutes', 7 * 60_000],
  ['its reservation has expired', EXPIRY_MS + 1],
])('releases a call that began before Medic started and ended afterwards, after %s', async (_, laterMs) => {
  const { state, start, offline } = createHome();
  await offline.reserve(call(1, 235_000));
  const running = start();
  await spend(running.port, 2, 1_000);
  expect((await running.view()).total.reservedMicros).toBe(235_000);
  await offline.settle(used(1, 20_000));
  state.nowMs += laterMs;

  expect((await running.view()).total).toMatchObject({ reservedMicros: 0, spentMicros: 21_000 });
  await spend(running.port, 3, 1_900_000);
  expect(state.ledger).toMatchObject({ open: [], unknown: [], books: { months: { '2026-11': { spent: 1_921_000 } } } });
});

it("counts a command's further calls after Medic has started, also behind Medic's own", async () => {
  const { state, start, offline } = createHome();
  const [one, other] = [start(), start()];
  await spend(one.port, 1, 1_000);
  await spend(offline, 2, 700_000);
  expect((await one.view()).total.spentMicros).toBe(701_000);
  await Promise.all([spend(one.port, 3, 1_000), spend(offline, 4, 700_000), spend(other.port, 5, 1_000)]);
  expect(await one.port.reserve(call(6))).toMatchObject({ granted: false, ceiling: 'month' });
  expect(state.ledger.books.months['2026-11']).toMatchObject({ spent: 1_403_000, reserved: 0, calls: 5 });
});

it('does not count a call again once the ledger has forgotten its ID', async () => {
  const { state, start, offline } = createHome();
  await spend(offline, 1, 500_000);
  await spend(start().port, 2, 1_000);
  const [at, ceilings] = [instant(state.nowMs), await start().ceilings()];
  for (let n = 3; n <= 251; n += 1) {
    const [reserved, settled] = [call(n, 1_000), used(n, 1_000)];
    state.ledger = settleReservation(reserveBudget(state.ledger, reserved, ceilings, at).ledger, settled, at).ledger;
    const lines = [{ reserved }, { settled }].map((entry) => `${JSON.stringify({ at, ...entry })}\n`);
    appendFileSync(join(home, 'spending/2026-11.jsonl'), lines.join(''));
  }
  expect(state.ledger.done).not.toContain('1');
  expect((await start().view()).total).toMatchObject({ spentMicros: 750_000, calls: 251 });
});
