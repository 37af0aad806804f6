import pTimeout from 'p-timeout';
import { z } from 'zod';
import type { OpenTicket } from '../domain/dispatch/correlation.js';
import { CLUSTER, type Target } from '../domain/ids.js';
import type { SubjectStateStore } from '../subject/type.js';
import type { Check } from './definition.js';
import { type CheckHistory, listReferenceTerms, StoredTerm } from './history.js';

export interface HistoryKeeperDeps {
  /** If omitted, nothing is stored. */
  readonly historyMemory?: SubjectStateStore;
  /** Lists the service's open tickets, and those that were closed while their checks still fail. */
  readonly listTickets?: () => Promise<readonly OpenTicket[]>;
  /** Set if another worker may take the service over without notice. The windows of passing checks are then stored too. */
  readonly isShared?: boolean;
  readonly now: () => number;
  readonly warn: (why: string) => void;
}

const Stored = z.object({ atMs: z.number(), terms: z.array(StoredTerm) });

const SAVE_INTERVAL_MS = { least: 30_000, failing: 60_000, passing: 5 * 60_000 };
/** A worker that has not monitored the service for this long reads what the one that does has stored. */
const MONITORING_MS = 30_000;
const TICKETS_INTERVAL_MS = 60_000;
const TICKETS_TIMEOUT_MS = 5_000;
/** After this long, samples go on without the stored past until it arrives, as they do while the store is down. */
const LOAD_WAIT_MS = 10_000;

/** Carries the past of a service's checks across restarts and workers. Only the worker that monitors it writes. */
export class HistoryKeeper {
  #saved = { atMs: Number.NEGATIVE_INFINITY, version: 0, isFailing: false, isEmpty: true };
  #sampledAtMs = Number.NEGATIVE_INFINITY;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #beganAtMs: number | undefined;
  #loading: Promise<void> | undefined;
  #saving: Promise<void> | undefined;
  #hasLoaded = false;

  constructor(
    private readonly history: CheckHistory,
    private readonly checks: readonly Check[],
    private readonly deps: HistoryKeeperDeps,
  ) {}

  /** Call it before the checks are evaluated. */
  load(listNodes: () => readonly Target[]): Promise<void> | undefined {
    if (this.#hasLoaded && this.deps.now() - this.#sampledAtMs < MONITORING_MS) return undefined;
    if (this.#loading) return this.#loading;
    const reading = this.#load(listNodes())
      .catch((error: Error) => this.deps.warn(`cannot read the past values of the checks: ${error.message}`))
      .finally(() => {
        this.#loading = undefined;
      });
    this.#loading = pTimeout(reading, { milliseconds: LOAD_WAIT_MS, fallback() {} });
    return this.#loading;
  }

  /** Call it after each of the monitor's samples. */
  onSample(): void {
    this.#sampledAtMs = this.deps.now();
    this.#saving ??= this.#store(() => this.#saveIfDue().then(() => this.#releaseAccepted()));
  }

  async saveAll(): Promise<void> {
    await this.#saving;
    this.#saving = this.#store(() => this.#save(true));
    await this.#saving;
  }

  #store(work: () => Promise<void>): Promise<void> | undefined {
    // What could not be read must not be overwritten.
    if (!this.#hasLoaded) return undefined;
    return work()
      .catch((error: Error) => this.deps.warn(`cannot store the past values of the checks: ${error.message}`))
      .finally(() => {
        this.#saving = undefined;
      });
  }

  async close(): Promise<void> {
    await this.#saving;
  }

  async #load(nodes: readonly Target[]): Promise<void> {
    const stored = Stored.safeParse(await this.deps.historyMemory?.read()).data;
    if (stored && stored.atMs > this.#saved.atMs) {
      this.history.restore(this.checks, stored.terms);
      this.#saved = { atMs: stored.atMs, version: this.history.version, isFailing: true, isEmpty: false };
    }
    // Earlier versions stored no past. The basic checks use a peak only to clear a little below their threshold.
    const comparing = this.checks.filter((check) => !check.isBasic && listReferenceTerms(check).length > 0);
    if (!stored && !this.#hasLoaded && comparing.length > 0)
      for (const { invariant, target } of (await this.#listSymptoms())?.open ?? []) {
        const check = comparing.find(({ id }) => id === invariant);
        if (check) this.history.requireReference(check, target ?? CLUSTER, nodes);
      }
    this.#hasLoaded = true;
  }

  async #saveIfDue(): Promise<void> {
    const { version, atMs, isFailing } = this.#saved;
    this.#beganAtMs ??= this.deps.now();
    // While the past is short, each sample adds much to it, so the interval grows with it.
    const intervalMs = Math.min(atMs - this.#beganAtMs, SAVE_INTERVAL_MS[isFailing ? 'failing' : 'passing']);
    const isDue = this.deps.now() - atMs >= Math.max(SAVE_INTERVAL_MS.least, intervalMs);
    if (isDue || version !== this.history.version) await this.#save(this.deps.isShared ?? false);
  }

  async #save(hasAllWindows: boolean): Promise<void> {
    const [atMs, { version }, last] = [this.deps.now(), this.history, this.#saved];
    const terms = structuredClone(this.history.save(hasAllWindows));
    const isEmpty = terms.length === 0;
    if (!isEmpty || !last.isEmpty) await this.deps.historyMemory?.write({ atMs, terms });
    this.#saved = { atMs, version, isEmpty, isFailing: terms.some(({ isTrue }) => isTrue) };
  }

  /** Whoever closes a ticket while its check still fails accepts the current values. */
  async #releaseAccepted(): Promise<void> {
    if (this.deps.now() - this.#askedAtMs < TICKETS_INTERVAL_MS) return;
    this.#askedAtMs = this.deps.now();
    const held = this.history.listReferences();
    const symptoms = held.length > 0 && (await this.#listSymptoms());
    if (!symptoms) return;
    for (const { check, target, state } of held) {
      const isIn = (list: typeof symptoms.open) =>
        list.some((one) => one.invariant === check.id && (target === CLUSTER || one.target === target));
      if (!isIn(symptoms.open) && (isIn(symptoms.accepted) || !state.reference?.values))
        this.history.releaseReference(state);
    }
  }

  /** Returns `null` if the tickets cannot be listed. */
  async #listSymptoms() {
    const listing = this.deps.listTickets?.();
    const tickets = await (listing && pTimeout(listing, { milliseconds: TICKETS_TIMEOUT_MS }).catch(() => null));
    if (!tickets) return null;
    return {
      open: tickets.flatMap(({ quiet, active }) => (quiet ? [] : active)),
      accepted: tickets.flatMap(({ quiet, active }) => (quiet ? active : [])),
    };
  }
}
