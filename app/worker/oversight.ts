import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { BudgetView } from '../../src/domain/budget/budget-view.js';
import { instant } from '../../src/domain/ids.js';
import { notWatched, type Trouble, troubleNews, unwatched } from '../../src/domain/monitor/oversight.js';
import type { Notification } from '../../src/domain/ticket/notification.js';
import type { Memory } from '../../src/subject/type.js';
import type { Outbox } from '../client/outbox.js';
import type { StoreWatch } from './store-watch.js';

export interface OversightOptions {
  readonly subjects: Iterable<string>;
  /** Workflow tasks that failed since the worker started. */
  readonly failures: () => Promise<number>;
  readonly stuck: () => Promise<Trouble | null>;
  /** Absent: this is the only worker. */
  readonly fleet?: FleetView;
  /** Absent: it has a store of its own. */
  readonly store?: Pick<StoreWatch, 'trouble'>;
  readonly budget: () => Promise<BudgetView>;
  readonly outbox: Outbox;
  /** Keeps what people were told, so that a restart neither repeats it nor forgets to say that it is over. */
  readonly memory: Memory;
  readonly log: Logger;
  readonly now: () => number;
  /** Default: 10 s. */
  readonly everyMs?: number;
}

/** What one of several workers sees of them all. */
export interface FleetView {
  /** Is it for this worker to look after all of them now? */
  isMine(): Promise<boolean>;
  /** Subjects that none of them has watched for too long. */
  unwatched(): Promise<readonly string[]>;
}

/** Looks after Medic itself: what does not work is told to people as a ticket is, and so is that it works again. */
export interface Oversight {
  /** A subject was sampled. */
  observed(subject: string): void;
  /** People were told of the budget. */
  toldBudget(): Promise<void>;
  /** Is that over which a notice without a ticket is about? */
  isOver(notice: Pick<Notification, 'about'>): boolean;
  /** Looks until it is stopped. */
  run(signal: AbortSignal): Promise<void>;
}

/** What people know. */
interface Told {
  readonly troubles: readonly Trouble[];
  /** When they last heard of the budget; `null`: what they heard is over. */
  readonly budgetMs: number | null;
}

const EVERY_MS = 10_000;
/** A machine whose clock went on for so long between two looks has slept. */
const SLEPT_MS = 30_000;
/** A notice of the budget stands at least so long. */
const BUDGET_MS = 3_600_000;

export function createOversight(options: OversightOptions): Oversight {
  const { subjects, store, outbox, memory, log, now, everyMs = EVERY_MS } = options;
  const lastMs = new Map([...subjects].map((subject) => [subject, now()]));
  const stuck = whenFailing(options);
  let told: Told | null = null;
  let troubles: readonly Trouble[] | null = null;
  let toldStore: Trouble | null = null;

  const isMine = async () => options.fleet?.isMine() ?? true;
  const notSeen = async (): Promise<Trouble | null> =>
    options.fleet ? notWatched(await options.fleet.unwatched(), lastMs.size) : unwatched(lastMs, now());
  const known = async (): Promise<Told> => {
    told ??= ((await memory.read()) as Told | null) ?? { troubles: [], budgetMs: null };
    return told;
  };
  const keep = async (part: Partial<Told>): Promise<void> => {
    told = { ...(await known()), ...part };
    await memory.write(told);
  };
  const leave = (notice: Pick<Notification, 'kind' | 'about' | 'over' | 'text'>) => {
    const at = instant(now());
    return outbox.leave({
      event: `${notice.about ?? notice.kind}-${at}`,
      at,
      ticket: null,
      severity: 'high',
      ...notice,
    });
  };

  async function tellBegun({ about, text }: Trouble): Promise<void> {
    log.error({ about }, text);
    await leave({ kind: 'trouble', about, text });
  }
  async function tellOver({ about, text }: Trouble): Promise<void> {
    log.info({ about }, 'over');
    await leave({ kind: 'trouble', about, over: true, text: `over: ${text.split('\n')[0]}` });
  }

  async function lookAtTroubles(): Promise<void> {
    const before = (await known()).troubles;
    troubles = [await notSeen(), await stuck()].filter((trouble) => trouble !== null);
    const { begun, over } = troubleNews(before, troubles);
    for (const trouble of begun) await tellBegun(trouble);
    for (const trouble of over) await tellOver(trouble);
    if (before.length + troubles.length > 0) await keep({ troubles });
  }

  /** What people heard of the store cannot be kept in it: the worker that told them says that it is over. */
  async function lookAtStore(): Promise<void> {
    const trouble = store?.trouble() ?? null;
    if (trouble && !toldStore && (await isMine())) await tellBegun(trouble);
    else if (toldStore && !trouble) await tellOver(toldStore);
    else return;
    toldStore = trouble;
  }

  /** Another worker looks. What it told, this one may have to tell on. */
  async function standBy(): Promise<void> {
    told = null;
    troubles = (await known()).troubles;
  }

  async function lookAtBudget(): Promise<void> {
    const { budgetMs } = await known();
    if (budgetMs === null || now() - budgetMs < BUDGET_MS || !isFree(await options.budget())) return;
    await leave({
      kind: 'budget',
      over: true,
      text: 'over: paid calls are granted, and no ceiling of the month is near',
    });
    await keep({ budgetMs: null });
  }

  const warn = (error: unknown) => log.warn({ error: String(error) }, 'Medic cannot look after itself');
  async function lookAround(): Promise<void> {
    for (const look of (await isMine()) ? [lookAtTroubles, lookAtBudget] : [standBy]) await look().catch(warn);
  }

  return {
    observed: (subject) => void lastMs.set(subject, now()),
    toldBudget: () => keep({ budgetMs: now() }),
    isOver({ about }) {
      if (about === undefined) return told !== null && told.budgetMs === null;
      if (about === 'store') return store?.trouble() === null;
      return troubles !== null && !troubles.some((trouble) => trouble.about === about);
    },
    async run(signal) {
      const nextLook = () => pause(everyMs, undefined, { signal }).catch(() => {});
      const lookingAtStore = async () => {
        while (!signal.aborted) await lookAtStore().catch(warn).then(nextLook);
      };
      const lookingAround = async () => {
        for (let at = now(), before = at; !signal.aborted; before = at) {
          await nextLook();
          at = now();
          // Nobody can have been watched meanwhile.
          if (at - before > SLEPT_MS) for (const subject of lastMs.keys()) lastMs.set(subject, now());
          if (!signal.aborted) await lookAround();
        }
      };
      // Without the store a look around takes long.
      await Promise.all([lookingAtStore(), lookingAround()]);
    },
  };
}

/** What one ticket has spent stays spent; months and agents begin anew, or get a higher ceiling. */
const isFree = ({ total, agents }: BudgetView): boolean => [total, ...agents].every(({ state }) => state === 'open');

/** Asks for stuck workflows only when a task has failed since, and then until there are none. */
function whenFailing({ failures, stuck }: OversightOptions): () => Promise<Trouble | null> {
  let seen = 0;
  let isStuck = false;
  return async () => {
    const failed = await failures();
    if (failed === seen && !isStuck) return null;
    const found = await stuck();
    isStuck = found !== null;
    seen = failed;
    return found;
  };
}
