import pTimeout from 'p-timeout';
import { getTicketSubject, instant, type TicketId } from '../../../src/domain/ids.js';
import { isOutage, listOutageTopics } from '../../../src/domain/monitor/outage.js';
import type { SelfProblem } from '../../../src/domain/monitor/self-monitor.js';
import { findWorst, type Violation } from '../../../src/domain/monitor/violation.js';
import { toSymptomTopic } from '../../../src/domain/paging/facts.js';
import { getSentPages } from '../../../src/domain/paging/record.js';
import { maskSecrets } from '../../../src/domain/text/clean.js';
import { isPage, type NoticeKind, OUTAGE_PREFIX } from '../../../src/domain/ticket/notification.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { hashText } from '../../../src/util/hash-text.js';
import type { Outbox } from '../../client/outbox.js';
import type { OpenPages, PageEntry } from './open-pages.js';
import type { Outage, Outages } from './outages.js';
import { describeOutages } from './page-text.js';

export interface PagerDeps {
  readonly outbox: Pick<Outbox, 'sendDirectly'>;
  readonly readTicket: (id: TicketId) => Promise<Ticket>;
  readonly hasEnded: (id: TicketId) => Promise<boolean>;
  /** Checks whether it is this worker that would see the end of a service's ticket or symptom. */
  readonly isOwn: (what: { readonly subject: string; readonly symptom?: Violation }) => boolean;
  readonly hasService: (subject: string) => boolean;
  readonly listProblems: () => readonly SelfProblem[];
  readonly secrets: readonly string[];
  readonly warn: (message: string) => void;
  readonly now: () => number;
}

/** A page waits no longer than this for the store or for a ticket. */
const READ_TIMEOUT_MS = 2_000;
/** Workers that page at the same moment have not seen each other's entries, so the time alone names a page. */
const NAME_STEP_MS = 10_000;

/** Every worker's part of one failure is due by then. Nobody would notice a later addition to the page. */
const JOIN_WITHIN_MS = 120_000;

const readBriefly = <T>(reading: Promise<T>) => pTimeout(reading, { milliseconds: READ_TIMEOUT_MS }).catch(() => null);

/** Sends, updates and resolves the deadline's pages. */
export class OutagePager {
  /** The pages that this worker has had a part in, and must see resolved. */
  readonly #unresolved = new Set<string>();
  /** The entries whose outages this worker follows. The absence of any other outage means nothing. */
  readonly #followed = new WeakSet<PageEntry>();
  /** A page that failed may still have arrived, so its next attempt has the same name. */
  #attempted: string | undefined;

  constructor(
    private readonly deps: PagerDeps,
    private readonly pages: OpenPages,
  ) {}

  listUnpaged(outages: readonly Outage[]): Outage[] {
    const topics = this.#mapTopics();
    return outages.filter((one) => !one.hasPaged && !topics.has(one.id) && !findEntry(topics, one));
  }

  /** Pages once for all. If another worker's page went out while these were failing too, it is updated instead. */
  async page(outages: readonly Outage[]): Promise<void> {
    const { outbox, listProblems, secrets, warn, now } = this.deps;
    await readBriefly(this.pages.sync());
    const unpaged = this.listUnpaged(outages).filter(({ seenMs }) => seenMs !== null);
    const worst = findWorst(unpaged.map(({ symptom }) => symptom));
    if (!worst) return;
    const sinceMs = Math.min(...unpaged.map(({ unheardSinceMs }) => unheardSinceMs));
    const joined = this.pages.list().find(({ sentMs }) => sentMs >= Math.max(sinceMs, now() - JOIN_WITHIN_MS));
    this.#attempted ??= OUTAGE_PREFIX + instant(now() - (now() % NAME_STEP_MS)).replace(/\W|000Z/g, '');
    const { page, sentMs } = joined ?? { page: this.#attempted, sentMs: now() };
    const text = maskSecrets(describeOutages(unpaged, listProblems()), { known: secrets });
    await outbox.sendDirectly({
      ...this.#describe(page, hashText(unpaged.map(({ id }) => id).join())),
      ...(joined && { updates: page }),
      severity: worst.severity,
      text,
    });
    warn(`paged for an outage: ${text}`);
    this.#attempted = undefined;
    for (const outage of unpaged) outage.hasPaged = true;
    for (const { id, subject, symptom } of unpaged) {
      const entry = { kind: 'outage', page, sentMs, id, subject, symptom: { ...symptom, message: '' } } as const;
      this.pages.add(entry);
      this.#followed.add(entry);
    }
    await readBriefly(this.pages.sync());
  }

  /** Returns the open page that a ticket's notice belongs to. A second request, or a failed repair, pages anew. */
  async findUpdated({ ticket: id, kind }: { ticket: TicketId; kind: NoticeKind }): Promise<string | undefined> {
    const subject = getTicketSubject(id);
    if (!isPage(kind) && kind !== 'taken') return undefined;
    await readBriefly(this.pages.sync());
    const entries = this.pages.list().filter((one) => one.subject === subject);
    const ticket = entries.length > 0 && (await readBriefly(this.deps.readTicket(id)));
    if (!ticket) return undefined;
    const topics = this.#mapTopics();
    const found = ticket.violations.filter(isOutage).map((symptom) => findEntry(topics, { subject, symptom }));
    if (kind === 'taken') return (entries.find((one) => one.id === id) ?? found.find(Boolean))?.page;
    const latest = found.toSorted((a, b) => (b?.sentMs ?? 0) - (a?.sentMs ?? 0))[0];
    if (!latest || found.includes(undefined)) return undefined;
    const { page, sentMs } = latest;
    const { episodes, lastActAt, taken } = ticket;
    // Up to version 0.5, a ticket recorded its pages only if it had episodes, and only until a person took it.
    if (!episodes || taken || [getSentPages(ticket)?.at, lastActAt].some((at) => at && at >= instant(sentMs)))
      return undefined;
    this.pages.add({ kind: 'ticket', page, sentMs, id, subject });
    return page;
  }

  async isOpen(page: string): Promise<boolean> {
    await readBriefly(this.pages.sync());
    return this.pages.list().some((one) => one.page === page);
  }

  /** Takes on the stored outages that are now this worker's, and drops the entries of those that have cleared. */
  follow(outages: Outages): void {
    const standing = new Set(outages.list().map(({ id }) => id));
    for (const entry of this.pages.list()) {
      if (!this.deps.isOwn(entry)) {
        this.#followed.delete(entry);
        continue;
      }
      this.#unresolved.add(entry.page);
      if (entry.kind === 'ticket') continue;
      const hasCleared = this.#followed.has(entry) && !standing.has(entry.id);
      if (hasCleared || !this.deps.hasService(entry.subject)) this.pages.remove(entry);
      else outages.add(entry);
      this.#followed.add(entry);
    }
  }

  /** Resolves each page whose outages have cleared, and whose tickets have closed. */
  async resolveEnded(): Promise<void> {
    const { outbox, isOwn, hasEnded } = this.deps;
    await readBriefly(this.pages.sync());
    for (const page of this.#unresolved) {
      const listLeft = () => this.pages.list().filter((one) => one.page === page);
      if (listLeft().some(({ kind }) => kind === 'outage')) continue;
      for (const entry of listLeft().filter(isOwn)) {
        if (entry.kind !== 'ticket' || !(await readBriefly(hasEnded(entry.id)))) break;
        this.pages.remove(entry);
      }
      if (listLeft().length > 0) continue;
      const text = 'resolved: the symptoms of this page have cleared, or are no longer monitored';
      await outbox.sendDirectly({ ...this.#describe(page, 'over'), severity: 'high', over: true, text });
      this.#unresolved.delete(page);
    }
  }

  #describe(about: string, event: string) {
    return { event: `${about}-${event}`, at: instant(this.deps.now()), ticket: null, kind: 'trouble', about } as const;
  }

  /** Maps the ID and the topic of each outage that has paged to its entry. */
  #mapTopics(): Map<string, PageEntry> {
    const listKeys = (one: PageEntry) =>
      one.kind === 'outage' ? [one.id, `${one.subject} ${toSymptomTopic(one.symptom)}`] : [];
    return new Map(this.pages.list().flatMap((one) => listKeys(one).map((key) => [key, one] as const)));
  }
}

const findEntry = (topics: ReadonlyMap<string, PageEntry>, { subject, symptom }: Pick<Outage, 'subject' | 'symptom'>) =>
  listOutageTopics(symptom).flatMap((topic) => topics.get(`${subject} ${topic}`) ?? [])[0];
