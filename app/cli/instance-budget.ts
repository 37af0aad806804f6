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

/** The home directory that records the spending, and the Claude settings that set the spending limits. */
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

/**
 * Reports an instance's model spending and limits without using Temporal, by reading the spending journal in its home
 * directory. Returns `null` if the journal is empty.
 */
export const readJournalBudget = ({ home, claude }: BudgetOwner): Promise<BudgetView | null> =>
  readBudgetViewFromJournal({ home: resolve(home), budgetFile: getBudgetFile(claude), now: Date.now });

/**
 * Returns the budget of the running instance. If none is running, uses the spending recorded in the home directory's
 * journal. Throws `MEDIC_BUDGET_UNREACHABLE`.
 */
export function getSessionBudget({ client, isSilent, why }: Session, { home, claude }: BudgetOwner): BudgetPort {
  if (client !== null) return openInstanceBudget({ home, claude }, client).port;
  if (isSilent)
    throw new MedicError('MEDIC_BUDGET_UNREACHABLE', `the budget workflow for ${home} is not responding: ${why}`);
  return createOfflineBudget({ home: resolve(home), budgetFile: getBudgetFile(claude), now: Date.now });
}
