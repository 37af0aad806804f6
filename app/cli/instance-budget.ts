import { resolve } from 'node:path';
import type { Client } from '@temporalio/client';
import type { BudgetView } from '../../src/domain/budget/budget-view.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { MedicError } from '../../src/domain/errors.js';
import {
  budgetByJournal,
  createInstanceBudget,
  type InstanceBudget,
  viewOfJournal,
} from '../budget/instance-budget.js';
import { contentFiles } from '../config/content.js';
import { readInstance } from '../instance/process/instance.js';
import type { Session } from './session.js';

/** The budget of the instance that runs on a home. Throws `MEDIC_INSTANCE_NOT_RUNNING`. */
export const budgetOfHome = (home: string, client: Client): InstanceBudget =>
  createInstanceBudget({
    client,
    taskQueue: readInstance({ home }).taskQueuePrefix,
    home: resolve(home),
    budgetFile: contentFiles().budgetFile,
    now: Date.now,
  });

/** The budget of a home by its journal alone; `null`: the journal is empty. */
export const journalOfHome = (home: string): Promise<BudgetView | null> =>
  viewOfJournal({ home: resolve(home), budgetFile: contentFiles().budgetFile, now: Date.now });

/** Of the instance that runs on the home; without one, by what the home's journal says was spent. Throws `MEDIC_BUDGET_UNREACHABLE`. */
export function budgetOfSession({ client, isSilent, why }: Session, home: string): BudgetPort {
  if (client !== null) return budgetOfHome(home, client).port;
  if (isSilent) throw new MedicError('MEDIC_BUDGET_UNREACHABLE', `the budget of ${home} does not answer: ${why}`);
  return budgetByJournal({ home: resolve(home), budgetFile: contentFiles().budgetFile, now: Date.now });
}
