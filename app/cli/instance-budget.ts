import { resolve } from 'node:path';
import type { Client } from '@temporalio/client';
import type { ClaudeConfig } from '../../src/config/claude.js';
import type { BudgetView } from '../../src/domain/budget/budget-view.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { MedicError } from '../../src/domain/errors.js';
import {
  createInstanceBudget,
  createOfflineBudget,
  type InstanceBudget,
  readBudgetViewFromJournal,
} from '../budget/instance-budget.js';
import { getBudgetFile } from '../config/claude.js';
import { readInstance } from '../instance/process/instance.js';
import type { Session } from './session.js';

export interface BudgetOwner {
  readonly home: string;
  readonly claude: ClaudeConfig | undefined;
}

/** Returns the budget of the instance running in a home directory. Throws `MEDIC_INSTANCE_NOT_RUNNING`. */
export const openInstanceBudget = ({ home, claude }: BudgetOwner, client: Client): InstanceBudget =>
  createInstanceBudget({
    client,
    taskQueue: readInstance({ home }).taskQueuePrefix,
    home: resolve(home),
    budgetFile: getBudgetFile(claude),
    now: Date.now,
  });

/** Works without Temporal. Returns `null` if the spending journal is empty. */
export const readJournalBudget = ({ home, claude }: BudgetOwner): Promise<BudgetView | null> =>
  readBudgetViewFromJournal({ home: resolve(home), budgetFile: getBudgetFile(claude), now: Date.now });

/** Falls back to the spending journal if no instance is running. Throws `MEDIC_BUDGET_UNREACHABLE`. */
export function getSessionBudget({ client, isSilent, why }: Session, { home, claude }: BudgetOwner): BudgetPort {
  if (client !== null) return openInstanceBudget({ home, claude }, client).port;
  if (isSilent)
    throw new MedicError('MEDIC_BUDGET_UNREACHABLE', `the budget workflow for ${home} is not responding: ${why}`);
  return createOfflineBudget({ home: resolve(home), budgetFile: getBudgetFile(claude), now: Date.now });
}
