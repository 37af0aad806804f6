import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createInstanceBudget, createOfflineBudget } from '../../../app/budget/instance-budget.js';
import { reserveBudget, settleReservation } from '../../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER } from '../../../src/domain/budget/ledger-state.js';
import { instant, ticketId } from '../../../src/domain/ids.js';

function createHome() {
  const home = mkdtempSync(join(tmpdir(), 'medic-budget-'));
  const budgetFile = join(home, 'budget.yaml');
  writeFileSync(budgetFile, 'version: 1\nmonth: 2\nticket: 2\nagents: {}\nwarnAt: 80%\n');
  return { home, budgetFile, now: Date.now };
}

const call = (n: number) => ({
  id: `${n}`,
  ticket: ticketId('db', n),
  agent: 'on-call-triage',
  model: 'any',
  micros: 800_000,
});

it('keeps tickets that reserve at once within the monthly budget while Medic is not running', async () => {
  const files = createHome();
  const { reserve } = createOfflineBudget(files);
  const answers = await Promise.all([1, 2, 3].map((n) => reserve(call(n))));
  rmSync(files.home, { recursive: true });
  expect(answers.map(({ granted }) => granted)).toEqual([true, true, false]);
});

it('counts what was spent while Medic was stopped in its existing ledger, once', async () => {
  const files = createHome();
  const offline = createOfflineBudget(files);
  await offline.reserve(call(1));
  await offline.settle({ id: '1', outcome: { kind: 'used', micros: 700_000 } });
  let ledger = EMPTY_LEDGER;
  const workflow = {
    query: async () => ledger,
    async executeUpdate(_name, { args: [body] }) {
      const at = instant(Date.now());
      const result = body.outcome
        ? settleReservation(ledger, body, at)
        : reserveBudget(ledger, body.reservation, body.ceilings, at);
      ledger = result.ledger;
      return result.answer;
    },
  };
  const client = { withDeadline: (_at, work) => work(), workflow: { getHandle: () => workflow } };
  const start = () => createInstanceBudget({ ...files, client, taskQueue: 'medic' });
  const answers = [await start().port.reserve(call(2)), await start().port.reserve(call(3))];
  const { total } = await start().view();
  rmSync(files.home, { recursive: true });
  expect([answers.map(({ granted }) => granted), total.spentMicros]).toEqual([[true, false], 700_000]);
});
