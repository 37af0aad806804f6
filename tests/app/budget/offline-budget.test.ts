import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { createOfflineBudget } from '../../../app/budget/instance-budget.js';
import { ticketId } from '../../../src/domain/ids.js';

it('keeps tickets that reserve at once within the monthly budget while Medic is not running', async () => {
  const home = mkdtempSync(join(tmpdir(), 'medic-budget-'));
  const budgetFile = join(home, 'budget.yaml');
  writeFileSync(budgetFile, 'version: 1\nmonth: 2\nticket: 2\nagents: {}\nwarnAt: 80%\n');
  const { reserve } = createOfflineBudget({ home, budgetFile, now: Date.now });
  const call = { agent: 'on-call-triage', model: 'any', micros: 800_000 };
  const answers = await Promise.all([1, 2, 3].map((n) => reserve({ ...call, id: `${n}`, ticket: ticketId('db', n) })));
  rmSync(home, { recursive: true });
  expect(answers.map(({ granted }) => granted)).toEqual([true, true, false]);
});
