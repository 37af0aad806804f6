import pTimeout from 'p-timeout';
import type { SubjectContexts } from '../../../activities/subject-context.js';
import type { WatchShare } from '../../../activities/watch.js';
import { memoizeByObject } from '../../../src/domain/memoize.js';
import type { Opening } from '../subject-contexts.js';
import type { Owners } from './owners.js';

export interface TenureOptions {
  readonly owners: Pick<Owners, 'all' | 'term' | 'isOwn' | 'getQueues' | 'confirm'>;
  readonly subjectContexts: SubjectContexts;
  /** True if other workers use the same store. */
  readonly isShared: boolean;
  /** Replaces a service's context with one that has read the store afresh. */
  readonly reopen: (subject: string, opening: Opening) => Promise<void>;
  /** Called when this worker starts or stops monitoring a service. */
  readonly onChange: (subject: string, isWatched: boolean) => void;
  readonly warn: (message: string) => void;
  readonly now: () => number;
}

/** One unbroken period in which this worker owns a service, with one context. */
interface Tenure {
  readonly term: number;
  /** How many services the context shares its polling budgets with. */
  readonly watched: number;
  opened: Promise<void>;
  isOpening: boolean;
  renewAtMs: number;
  isOver: boolean;
}

/**
 * A context is opened again once the worker's number of services has changed by this factor. That waits for the monitor's
 * next activity, because a worker that has just gained services has no time to spare.
 */
const MAX_SHARE_DRIFT = 1.5;
const RETRY_MS = 30_000;
/** Nobody samples a service while it changes worker, so this time comes out of an outage's two minutes. */
const STORE_WAIT_MS = 5_000;

/**
 * Opens a service afresh from the store when this worker gets it, and stores what it knows when it hands it on. A context
 * can write only during its own tenure, so an old copy never replaces what a later owner has stored.
 */
export class Tenures implements WatchShare {
  readonly #tenures = new Map<string, Tenure>();
  /** There can be several attempts for one service, because Temporal may retry one that is still running. */
  readonly #attempts = new Map<string, number>();
  readonly #countOwn;
  #openedCount = 0;

  constructor(private readonly options: TenureOptions) {
    const { subjectContexts, owners, isShared } = options;
    this.#countOwn = memoizeByObject(
      (_: object) => [...subjectContexts.keys()].filter((one) => owners.isOwn(one)).length,
    );
    // Without a shared store, the contexts that the worker started with are already its own.
    if (!isShared) for (const subject of subjectContexts.keys()) this.#tenures.set(subject, this.#create());
  }

  isWatching = (subject: string): boolean => this.#attempts.has(subject);

  /** False from the moment that a service becomes this worker's, until its monitor has begun here. */
  isHeld = (subject: string): boolean => this.#tenures.has(subject);

  findOtherQueue(subject: string): string | undefined {
    const { owners } = this.options;
    return owners.isOwn(subject) ? undefined : owners.getQueues(subject).watch;
  }

  async begin(subject: string) {
    this.#countAttempts(subject, 1);
    const before = this.#tenures.get(subject);
    const tenure =
      before && !this.#isOutdated(before) && !this.#hasDrifted(before) ? before : this.#take(subject, before);
    // While the store is down or hangs, monitoring goes on with the context that there is.
    await this.#waitForStore(tenure.opened);
    const wasOpening = tenure.isOpening;
    return {
      isOver: () =>
        (wasOpening && !tenure.isOpening) || this.#isOutdated(tenure) || !this.options.owners.isOwn(subject),
      end: async (isCancelled: boolean) => {
        const isLeaving = isCancelled || !this.options.owners.isOwn(subject);
        if (isLeaving && this.options.isShared && this.#attempts.get(subject) === 1)
          await this.#waitForStore(this.#release(subject, tenure, isCancelled));
        this.#countAttempts(subject, -1);
      },
    };
  }

  /** Makes a service's changed settings take effect. */
  async renew(subject: string): Promise<void> {
    const tenure = this.#tenures.get(subject);
    if (tenure) tenure.renewAtMs = 0;
    else await this.#open(subject, {});
  }

  #create(): Tenure {
    const { term, all } = this.options.owners;
    const watched = Math.max(1, this.#countOwn(all));
    return {
      term,
      watched,
      opened: Promise.resolve(),
      isOpening: false,
      renewAtMs: Number.POSITIVE_INFINITY,
      isOver: false,
    };
  }

  #isOutdated({ term, renewAtMs, isOver }: Tenure): boolean {
    const { owners, isShared, now } = this.options;
    return isOver || now() >= renewAtMs || (isShared && term !== owners.term);
  }

  #hasDrifted({ watched }: Tenure): boolean {
    const drift = Math.max(1, this.#countOwn(this.options.owners.all)) / watched;
    return this.options.isShared && Math.max(drift, 1 / drift) >= MAX_SHARE_DRIFT;
  }

  #take(subject: string, before: Tenure | undefined): Tenure {
    const { owners, isShared, now } = this.options;
    const tenure = this.#create();
    const mayWrite = async () => (!isShared || (await owners.confirm(tenure.term))) && !tenure.isOver;
    const open = async () => {
      if (before) await this.#finish(subject, before);
      if (!(await this.#open(subject, { mayWrite, watched: tenure.watched }))) tenure.renewAtMs = now() + RETRY_MS;
    };
    tenure.isOpening = true;
    tenure.opened = open().finally(() => {
      tenure.isOpening = false;
    });
    this.#tenures.set(subject, tenure);
    return tenure;
  }

  async #release(subject: string, tenure: Tenure, isCancelled: boolean): Promise<void> {
    await this.#finish(subject, tenure);
    if (this.#tenures.get(subject) !== tenure) return;
    this.#tenures.delete(subject);
    // This closes the connections that monitoring kept open.
    if (!isCancelled) await this.#open(subject, {});
  }

  async #finish(subject: string, tenure: Tenure): Promise<void> {
    await tenure.opened;
    if (!tenure.isOver) await this.options.subjectContexts.get(subject)?.saveHistory?.();
    tenure.isOver = true;
  }

  #open(subject: string, opening: Opening): Promise<boolean> {
    return this.options.reopen(subject, opening).then(
      () => {
        this.#openedCount += 1;
        return true;
      },
      (error: Error) => {
        this.options.warn(`cannot read the stored state of ${subject}: ${error.message}`);
        return false;
      },
    );
  }

  /** Services open a few at a time, so this waits for as long as any of them does. After that, `work` goes on by itself. */
  #waitForStore(work: Promise<void>): Promise<void> {
    const before = this.#openedCount;
    const fallback = async () => (this.#openedCount > before ? this.#waitForStore(work) : undefined);
    return pTimeout(work, { milliseconds: STORE_WAIT_MS, fallback });
  }

  #countAttempts(subject: string, change: 1 | -1): void {
    const attempts = (this.#attempts.get(subject) ?? 0) + change;
    if (attempts > 0) this.#attempts.set(subject, attempts);
    else this.#attempts.delete(subject);
    this.options.onChange(subject, attempts > 0);
  }
}
