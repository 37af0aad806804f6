import type { Client } from '@temporalio/client';
import pLimit from 'p-limit';
import { loadBudget } from '../../src/config/budget.js';
import { type BudgetView, buildBudgetView } from '../../src/domain/budget/budget-view.js';
import type { Ceilings } from '../../src/domain/budget/ceilings.js';
import { MAX_USD } from '../../src/domain/budget/ceilings.js';
import { reserveBudget, settleReservation } from '../../src/domain/budget/ledger.js';
import { EMPTY_LEDGER, findOriginalResponse, type Ledger } from '../../src/domain/budget/ledger-state.js';
import { getMonthKey } from '../../src/domain/budget/ledger-totals.js';
import type { BudgetPort, Settlement } from '../../src/domain/budget/reservation.js';
import { getErrorMessage, MedicError } from '../../src/domain/errors.js';
import { type Instant, instant } from '../../src/domain/ids.js';
import type { SpendingEntry, SpendingJournal } from '../../src/evidence/spending-journal.js';
import { createSpendingJournal } from '../../src/evidence/spending-journal.js';
import type { BudgetInput } from '../../workflows/contract.js';
import { knownNames } from '../config/known-names.js';
import { createBudgetClient, readLedger } from './budget-client.js';

interface JournaledBudgetDeps {
  readonly budget: BudgetPort;
  readonly journal: SpendingJournal;
  readonly now: () => number;
  readonly isOffline?: true;
}

/** Journals each reservation before the call, and the actual cost after the wrapped budget is charged. */
export function createJournaledBudget({ budget, journal, now, isOffline }: JournaledBudgetDeps): BudgetPort {
  return {
    async reserve(reserved) {
      const answer = await budget.reserve(reserved);
      if (answer.granted) await journal.write({ at: instant(now()), reserved, ...(isOffline && { isOffline }) });
      return answer;
    },
    async settle(settled) {
      await budget.settle(settled);
      await journal.write({ at: instant(now()), settled });
    },
  };
}

/** Rebuilds this month's spending, to initialise the ledger if Temporal does not have one. */
export async function restoreBudgetFromJournal(journal: SpendingJournal, now: Instant): Promise<BudgetInput> {
  const spendings = await journal.read(now);
  if (spendings.length === 0) return {};
  return { carried: { v: 1, ledger: spendings.reduce(applySpending, EMPTY_LEDGER), untold: [] } };
}

/** Spending in the journal was allowed at the time, so it must count even if it exceeds today's limits. */
const NO_CEILINGS = { monthUsd: MAX_USD, agents: {}, ticketUsd: MAX_USD, warnAt: 1 };

function applySpending(ledger: Ledger, spending: SpendingEntry): Ledger {
  const { ledger: next } =
    'reserved' in spending
      ? reserveBudget(ledger, spending.reserved, NO_CEILINGS, spending.at)
      : settleReservation(ledger, spending.settled, spending.at);
  return { ...next, ceilings: null };
}

interface BudgetFiles {
  /** Absolute path of the home directory, which contains the spending journal. */
  readonly home: string;
  readonly budgetFile: string;
  readonly now: () => number;
}

export interface InstanceBudgetOptions extends BudgetFiles {
  readonly client: Client;
  readonly taskQueue: string;
}

/** For use when the budget workflow is not responding. The latest entries may be missing. */
export async function readBudgetViewFromJournal({ home, budgetFile, now }: BudgetFiles): Promise<BudgetView | null> {
  const at = instant(now());
  const { carried } = await restoreBudgetFromJournal(createSpendingJournal({ home }), at);
  return carried ? buildBudgetView(carried.ledger, (await loadBudget(budgetFile)).ceilings, at) : null;
}

/**
 * Creates a budget for a CLI command that calls the model itself while Medic is not running. Requests are checked
 * against the spending journal on disk and recorded in it, from where their cost later reaches the ledger.
 */
export function createOfflineBudget({ home, budgetFile, now }: BudgetFiles): BudgetPort {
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
  const { reserve, settle } = createJournaledBudget({ budget: decided, journal, now, isOffline: true });
  // Each decision must see the reservations before it, also if several tickets ask at once.
  const oneByOne = pLimit(1);
  return { reserve: (reservation) => oneByOne(() => reserve(reservation)), settle };
}

/**
 * The ledger forgets the ID of a call after 240 others have ended, of which 96 can have begun before it. A call is
 * therefore known to be missed only if the ledger has heard of fewer later ones than this.
 */
const MAX_LATER_CALLS = 120;

/**
 * Lists what the ledger has not heard of this month's offline calls. A command that began while Medic was not running
 * writes only to the journal, even if Medic starts in the middle of one of its calls.
 */
function listMissedSpending(entries: readonly SpendingEntry[], ledger: Ledger, now: Instant): SpendingEntry[] {
  const calls = entries.filter((one) => 'reserved' in one).filter(({ at }) => getMonthKey(at) === getMonthKey(now));
  const heard = new Set(calls.filter((one) => !one.isOffline || findOriginalResponse(ledger, one.reserved.id)));
  const oldest = [...heard].at(-MAX_LATER_CALLS);
  const recent = calls.slice(oldest ? calls.indexOf(oldest) : 0);
  const missed = new Set(recent.flatMap((one) => (heard.has(one) ? [] : one.reserved.id)));
  const awaits = ({ id, outcome }: Settlement) =>
    missed.has(id) ||
    ledger.open.some((held) => held.id === id) ||
    (outcome.kind !== 'unknown' && ledger.unknown.some((held) => held.id === id));
  return entries.filter((one) => ('reserved' in one ? missed.has(one.reserved.id) : awaits(one.settled)));
}

/**
 * One Medic instance's budget for model calls. It combines the configured limits, the running totals in Temporal (the
 * ledger) and the log of spending on disk (the journal).
 */
export interface InstanceBudget {
  readonly port: BudgetPort;
  ceilings(): Promise<Ceilings>;
  /** Includes what only the journal has so far, as the next reservation would. It changes nothing. */
  view(): Promise<BudgetView>;
}

export function createInstanceBudget(options: InstanceBudgetOptions): InstanceBudget {
  const { client, taskQueue, home, budgetFile, now } = options;
  const journal = createSpendingJournal({ home });
  const ceilings = async () => (await loadBudget(budgetFile, await knownNames())).ceilings;
  const getInitialState = () => restoreBudgetFromJournal(journal, instant(now()));
  const connection = { client, taskQueue, getInitialState, now };
  const port = createJournaledBudget({ budget: createBudgetClient({ ...connection, ceilings }), journal, now });

  async function addOfflineSpending(): Promise<void> {
    const at = instant(now());
    const entries = await journal.read(at);
    // A ledger that does not exist yet starts from the whole journal.
    const ledger = entries.some((one) => 'isOffline' in one) && (await readLedger(client));
    if (!ledger) return;
    const { reserve, settle } = createBudgetClient({ ...connection, ceilings: async () => NO_CEILINGS });
    for (const one of listMissedSpending(entries, ledger, at))
      await ('reserved' in one ? reserve(one.reserved) : settle(one.settled));
  }
  const oneByOne = pLimit(1);
  return {
    port: {
      ...port,
      async reserve(reservation) {
        await oneByOne(addOfflineSpending).catch((error: unknown) => {
          throw new MedicError('MEDIC_BUDGET_UNREACHABLE', `cannot count earlier spending: ${getErrorMessage(error)}`);
        });
        return port.reserve(reservation);
      },
    },
    ceilings,
    async view() {
      const at = instant(now());
      const ledger = await readLedger(client);
      if (!ledger) return buildBudgetView((await getInitialState()).carried?.ledger ?? null, await ceilings(), at);
      // The ledger's own totals are still of use while the store is down.
      const missed = listMissedSpending(await journal.read(at).catch(() => []), ledger, at);
      return buildBudgetView(missed.reduce(applySpending, ledger), await ceilings(), at);
    },
  };
}
