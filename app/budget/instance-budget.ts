import type { Client } from '@temporalio/client';
import { loadBudget } from '../../src/config/budget.js';
import { type BudgetView, buildBudgetView } from '../../src/domain/budget/budget-view.js';
import type { Ceilings } from '../../src/domain/budget/ceilings.js';
import { reserveBudget } from '../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER } from '../../src/domain/budget/ledger-state.js';
import type { BudgetPort } from '../../src/domain/budget/reservation.js';
import { instant } from '../../src/domain/ids.js';
import { createSpendingJournal } from '../../src/evidence/spending-journal.js';
import { knownNames } from '../config/known-names.js';
import { createBudgetClient, readLedger } from './budget-client.js';
import { createJournaledBudget, restoreBudgetFromJournal } from './journaled-budget.js';

export interface InstanceBudgetOptions {
  readonly client: Client;
  readonly taskQueue: string;
  /** Absolute path of the home directory, which contains the spending journal. */
  readonly home: string;
  readonly budgetFile: string;
  readonly now: () => number;
}

/**
 * Builds a budget view from the spending journal on disk, for use when the budget workflow is not responding. The
 * latest entries may be missing. Returns `null` if nothing was spent.
 */
export async function readBudgetViewFromJournal({
  home,
  budgetFile,
  now,
}: Pick<InstanceBudgetOptions, 'home' | 'budgetFile' | 'now'>): Promise<BudgetView | null> {
  const at = instant(now());
  const { carried } = await restoreBudgetFromJournal(createSpendingJournal({ home }), at);
  return carried ? buildBudgetView(carried.ledger, (await loadBudget(budgetFile)).ceilings, at) : null;
}

/**
 * Creates a budget for a CLI command that calls the model itself while Medic is not running. Requests are checked
 * against the spending journal on disk and recorded in it, so that their cost is included when the spending ledger is
 * later rebuilt from the journal.
 */
export function createOfflineBudget({
  home,
  budgetFile,
  now,
}: Pick<InstanceBudgetOptions, 'home' | 'budgetFile' | 'now'>): BudgetPort {
  const journal = createSpendingJournal({ home });
  const decided: BudgetPort = {
    async reserve(reservation) {
      const at = instant(now());
      const [{ carried }, { ceilings }] = await Promise.all([
        restoreBudgetFromJournal(journal, at),
        loadBudget(budgetFile),
      ]);
      return reserveBudget(carried?.ledger ?? EMPTY_LEDGER, reservation, ceilings, at).answer;
    },
    settle: async () => {},
  };
  return createJournaledBudget({ budget: decided, journal, now });
}

/**
 * One Medic instance's budget for model calls. It combines the configured limits, the running totals in Temporal (the
 * ledger) and the log of spending on disk (the journal).
 */
export interface InstanceBudget {
  readonly port: BudgetPort;
  ceilings(): Promise<Ceilings>;
  /**
   * Returns the current spending ledger. If Temporal has no ledger yet, returns the initial state with which the next
   * reservation would create it.
   */
  view(): Promise<BudgetView>;
}

export function createInstanceBudget(options: InstanceBudgetOptions): InstanceBudget {
  const { client, taskQueue, home, budgetFile, now } = options;
  const journal = createSpendingJournal({ home });
  const ceilings = async () => (await loadBudget(budgetFile, await knownNames())).ceilings;
  const getInitialState = () => restoreBudgetFromJournal(journal, instant(now()));
  return {
    port: createJournaledBudget({
      budget: createBudgetClient({ client, taskQueue, ceilings, getInitialState, now }),
      journal,
      now,
    }),
    ceilings,
    async view() {
      const ledger = (await readLedger(client)) ?? (await getInitialState()).carried?.ledger ?? null;
      return buildBudgetView(ledger, await ceilings(), instant(now()));
    },
  };
}
