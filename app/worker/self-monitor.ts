import type { Logger } from 'pino';
import type { BudgetView } from '../../src/domain/budget/budget-view.js';
import { instant } from '../../src/domain/ids.js';
import {
  buildUnmonitoredProblem,
  detectUnmonitored,
  diffSelfProblems,
  explainByOverload,
  type SelfProblem,
} from '../../src/domain/monitor/self-monitor.js';
import type { Notification } from '../../src/domain/ticket/notification.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import { pause, repeat } from '../../src/util/pause.js';
import type { Outbox } from '../client/outbox.js';
import type { StoreWatch } from './store-watch.js';

export interface SelfMonitorOptions {
  readonly subjects: Iterable<string>;
  readonly countTaskFailures: () => Promise<number>;
  readonly findStuckWorkflows: () => Promise<SelfProblem | null>;
  /** Describes how far polling has fallen behind. Returns `null` if it is on time. */
  readonly describeDelay: () => string | null;
  /** Shows which services are being monitored across all workers. Omitted if this is the only worker. */
  readonly fleet?: FleetView;
  /** Reports problems with the shared store. Omitted if the worker does not use one. */
  readonly store?: Pick<StoreWatch, 'getProblem'>;
  readonly budget: () => Promise<BudgetView>;
  readonly outbox: Outbox;
  /** Stores what was sent, so that a restart neither repeats a notification nor misses the recovery one. */
  readonly memory: SubjectStateStore;
  readonly log: Logger;
  readonly now: () => number;
  /** Interval between checks. Defaults to 10 s. */
  readonly everyMs?: number;
}

/** One worker's view of the whole worker fleet. */
export interface FleetView {
  /** Checks whether this worker is currently responsible for checking the whole fleet. */
  isFleetMonitor(): Promise<boolean>;
  /** Returns the services that have gone unmonitored for too long. */
  listUnwatched(): Promise<readonly string[]>;
}

/** Monitors Medic itself. Problems and recoveries are sent to the same notification targets as tickets. */
export interface SelfMonitor {
  recordSample(subject: string): void;
  recordBudgetNotice(): Promise<void>;
  /** For notifications about problems with Medic itself, which have no ticket. */
  isResolved(notice: Pick<Notification, 'about'>): boolean;
  run(signal: AbortSignal): Promise<void>;
}

interface NotifiedProblems {
  readonly troubles: readonly SelfProblem[];
  /** Time of the last budget notification, or `null` if no budget problem is active. */
  readonly budgetMs: number | null;
}

const CHECK_INTERVAL_MS = 10_000;
/** A longer gap than this between two checks means that the machine was asleep. */
const SLEEP_THRESHOLD_MS = 30_000;
/** Minimum time after a budget notification before Medic may report that the budget problem is resolved. */
const MIN_BUDGET_NOTICE_MS = 3_600_000;

export function createSelfMonitor(options: SelfMonitorOptions): SelfMonitor {
  const { subjects, store, outbox, memory, log, now, everyMs = CHECK_INTERVAL_MS } = options;
  const lastMs = new Map([...subjects].map((subject) => [subject, now()]));
  const stuck = createStuckWorkflowCheck(options);
  let notified: NotifiedProblems | null = null;
  let troubles: readonly SelfProblem[] | null = null;
  let notifiedStoreProblem: SelfProblem | null = null;

  const isFleetMonitor = async () => options.fleet?.isFleetMonitor() ?? true;
  const notSeen = async (before: readonly SelfProblem[]): Promise<SelfProblem | null> =>
    options.fleet
      ? buildUnmonitoredProblem(await options.fleet.listUnwatched(), lastMs.size)
      : explainByOverload(detectUnmonitored(lastMs, now()), options.describeDelay(), before);
  const known = async (): Promise<NotifiedProblems> => {
    notified ??= ((await memory.read()) as NotifiedProblems | null) ?? { troubles: [], budgetMs: null };
    return notified;
  };
  const keep = async (part: Partial<NotifiedProblems>): Promise<void> => {
    notified = { ...(await known()), ...part };
    await memory.write(notified);
  };
  const leave = (notice: Pick<Notification, 'kind' | 'about' | 'over' | 'text'>) => {
    const at = instant(now());
    return outbox.enqueue({
      event: `${notice.about ?? notice.kind}-${at}`,
      at,
      ticket: null,
      severity: 'high',
      ...notice,
    });
  };

  async function notifyProblem({ about, text }: SelfProblem): Promise<void> {
    log.error({ about }, text);
    await leave({ kind: 'trouble', about, text });
  }
  async function notifyResolved({ about, text }: SelfProblem): Promise<void> {
    log.info({ about }, 'over');
    await leave({ kind: 'trouble', about, over: true, text: `resolved: ${text.split('\n')[0]}` });
  }

  async function checkProblems(): Promise<void> {
    const before = (await known()).troubles;
    troubles = [await notSeen(before), await stuck(before)].filter((problem) => problem !== null);
    const { begun, over } = diffSelfProblems(before, troubles);
    for (const problem of begun) await notifyProblem(problem);
    for (const problem of over) await notifyResolved(problem);
    if (before.length + troubles.length > 0) await keep({ troubles });
  }

  /**
   * Notifies operators when the shared store fails or recovers. The worker that reports the failure must also report
   * the recovery: the failure notification cannot be recorded while the store is down, so no other worker knows about
   * it.
   */
  async function checkStore(): Promise<void> {
    const problem = store?.getProblem() ?? null;
    if (problem && !notifiedStoreProblem && (await isFleetMonitor())) await notifyProblem(problem);
    else if (notifiedStoreProblem && !problem) await notifyResolved(notifiedStoreProblem);
    else return;
    notifiedStoreProblem = problem;
  }

  /** Reloads the notified problems while another worker checks the fleet, so that this one can take over. */
  async function standBy(): Promise<void> {
    notified = null;
    troubles = (await known()).troubles;
  }

  async function checkBudget(): Promise<void> {
    const { budgetMs } = await known();
    if (budgetMs === null || now() - budgetMs < MIN_BUDGET_NOTICE_MS || !isBudgetOpen(await options.budget())) return;
    await leave({
      kind: 'budget',
      over: true,
      text: 'resolved: paid model calls are allowed, and spending is not near any monthly limit',
    });
    await keep({ budgetMs: null });
  }

  const warn = (error: unknown) => log.warn({ error: String(error) }, 'self-monitoring failed');
  async function runChecks(): Promise<void> {
    for (const check of (await isFleetMonitor()) ? [checkProblems, checkBudget] : [standBy]) await check().catch(warn);
  }

  return {
    recordSample: (subject) => void lastMs.set(subject, now()),
    recordBudgetNotice: () => keep({ budgetMs: now() }),
    isResolved({ about }) {
      if (about === undefined) return notified !== null && notified.budgetMs === null;
      if (about === 'store') return store?.getProblem() === null;
      return troubles !== null && !troubles.some((problem) => problem.about === about);
    },
    async run(signal) {
      const runCheckLoop = async () => {
        for (let at = now(), before = at; !signal.aborted; before = at) {
          await pause(everyMs, signal);
          at = now();
          // No service could be sampled while the machine was asleep, so reset the sample times to avoid a false alarm.
          if (at - before > SLEEP_THRESHOLD_MS) for (const subject of lastMs.keys()) lastMs.set(subject, now());
          if (!signal.aborted) await runChecks();
        }
      };
      // Check the shared store in its own loop, because the other checks are slow while the store is down.
      await Promise.all([repeat(everyMs, signal, () => checkStore().catch(warn)), runCheckLoop()]);
    },
  };
}

/** Ignores per-ticket budgets, because an exhausted one never recovers and would keep the result false. */
const isBudgetOpen = ({ total, agents }: BudgetView): boolean =>
  [total, ...agents].every(({ state }) => state === 'open');

/** Queries Temporal only after a new workflow task failure, or while a workflow is known to be stuck. */
function createStuckWorkflowCheck({
  countTaskFailures,
  findStuckWorkflows,
}: SelfMonitorOptions): (known: readonly SelfProblem[]) => Promise<SelfProblem | null> {
  let seen = 0;
  return async (known) => {
    const failed = await countTaskFailures();
    if (failed === seen && !known.some(({ about }) => about === 'workflows')) return null;
    const found = await findStuckWorkflows();
    seen = failed;
    return found;
  };
}
