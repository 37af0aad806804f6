import type { Client } from '@temporalio/client';
import { loadBudget } from '../../src/config/budget.js';
import { type BudgetView, viewBudget } from '../../src/domain/budget/budget-view.js';
import type { Ceilings } from '../../src/domain/budget/ceilings.js';
import { reserve } from '../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER } from '../../src/domain/budget/ledger-state.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { instant } from '../../src/domain/ids.js';
import { createSpendingJournal } from '../../src/evidence/spending-journal.js';
import { knownNames } from '../config/known-names.js';
import { createBudgetClient, readLedger } from './budget-client.js';
import { budgetFromJournal, keepBudget } from './kept-budget.js';

export interface InstanceBudgetOptions {
  readonly client: Client;
  readonly taskQueue: string;
  /** Absolute. Holds the journal of what was spent. */
  readonly home: string;
  readonly budgetFile: string;
  readonly now: () => number;
}

/**
 * What the journal of a home holds, for when its ledger does not answer; `null`: nothing was spent. What the last instants
 * brought may be missing.
 */
export async function viewOfJournal({
  home,
  budgetFile,
  now,
}: Pick<InstanceBudgetOptions, 'home' | 'budgetFile' | 'now'>): Promise<BudgetView | null> {
  const at = instant(now());
  const { carried } = await budgetFromJournal(createSpendingJournal({ home }), at);
  return carried ? viewBudget(carried.ledger, (await loadBudget(budgetFile)).ceilings, at) : null;
}

/**
 * The budget of a home on which nothing runs, for a verb that makes a call of its own: decided by the journal, and written
 * there, so that the next ledger begins with it.
 */
export function budgetByJournal({
  home,
  budgetFile,
  now,
}: Pick<InstanceBudgetOptions, 'home' | 'budgetFile' | 'now'>): BudgetPort {
  const journal = createSpendingJournal({ home });
  const decided: BudgetPort = {
    async reserve(asked) {
      const at = instant(now());
      const [{ carried }, { ceilings }] = await Promise.all([budgetFromJournal(journal, at), loadBudget(budgetFile)]);
      return reserve(carried?.ledger ?? EMPTY_LEDGER, asked, ceilings, at).answer;
    },
    settle: async () => {},
  };
  return keepBudget({ budget: decided, journal, now });
}

/** The budget of one instance: the ledger in Temporal, the journal in its home, the ceilings of the present configuration. */
export interface InstanceBudget {
  readonly port: BudgetPort;
  ceilings(): Promise<Ceilings>;
  /** The ledger as it is, or as the next reservation would begin it. */
  view(): Promise<BudgetView>;
}

export function createInstanceBudget(options: InstanceBudgetOptions): InstanceBudget {
  const { client, taskQueue, home, budgetFile, now } = options;
  const journal = createSpendingJournal({ home });
  const ceilings = async () => (await loadBudget(budgetFile, await knownNames())).ceilings;
  const begin = () => budgetFromJournal(journal, instant(now()));
  return {
    port: keepBudget({ budget: createBudgetClient({ client, taskQueue, ceilings, begin, now }), journal, now }),
    ceilings,
    async view() {
      const ledger = (await readLedger(client)) ?? (await begin()).carried?.ledger ?? null;
      return viewBudget(ledger, await ceilings(), instant(now()));
    },
  };
}
