import type { AlertReport } from '../../../src/domain/dispatch/alert.js';
import { type Hearing, isOutage } from '../../../src/domain/monitor/outage.js';
import { isAlert, type Violation, withoutDetails } from '../../../src/domain/monitor/violation.js';
import type { WatchFindings } from '../../../src/domain/monitor/watch-state.js';
import { toSymptomTopic } from '../../../src/domain/paging/facts.js';

export interface Outage {
  /** The same on every worker, and after a restart. */
  readonly id: string;
  readonly subject: string;
  symptom: Violation;
  /** When the latest sample or alert showed it. `null` if it did not, although the outage has not cleared yet. */
  seenMs: number | null;
  /** When it began, according to the latest sample or alert that showed it. */
  seenSince?: Violation['since'];
  /** True once this worker has paged for the failure that began at `seenSince`, even if another resolves that page. */
  hasPaged?: boolean;
  /** For an alert, when a poll last listed it. */
  listedMs?: number;
  /** When it began, or when it was last silenced or part of a known mass failure. */
  unheardSinceMs: number;
  hearing: Hearing;
  /** When its ticket was last read, or that was tried. */
  askedMs: number;
  /** What that read showed, for the page. */
  progress?: string;
}

/** An alert storm is one page, whatever its size. Checks are limited by the monitor. */
const MAX_OUTAGES_PER_SERVICE = 200;
/** An alert can be much older than Medic's knowledge of it, and its ticket should get the chance to page first. */
const MAX_ALERT_DELAY_MS = 15_000;
/** A restarted Alertmanager lacks its alerts until Prometheus sends them again. */
const UNLISTED_MS = 5 * 60_000;

/** The outages that this worker has seen and that have not cleared. It does no I/O, so nothing can hold it up. */
export class Outages {
  readonly #bySubject = new Map<string, Map<string, Outage>>();

  constructor(private readonly now: () => number) {}

  list(): Outage[] {
    return [...this.#bySubject.values()].flatMap((own) => [...own.values()]);
  }

  /** @param checks - The names of all the service's checks. A restored outage may be of one that has been removed. */
  noteFindings(subject: string, { active, suspect, judged }: WatchFindings, checks: readonly string[]): void {
    const failing = new Map(active.filter(isOutage).map((one) => [`${subject} ${toSymptomTopic(one)}`, one]));
    for (const outage of this.#bySubject.get(subject)?.values() ?? []) {
      if (failing.has(outage.id) || isAlert(outage.symptom)) continue;
      const { fingerprint, invariant } = outage.symptom;
      outage.seenMs = null;
      if (!suspect.includes(fingerprint) && (judged.includes(invariant) || !checks.includes(invariant)))
        this.remove(outage);
    }
    for (const [id, symptom] of failing) this.#see({ id, subject, symptom }, Date.parse(symptom.since));
  }

  /** Alerts come here on arrival, and again once they are `placed`, which needs the store and may change their service. */
  noteAlerts(reports: readonly AlertReport[], stage: 'arrived' | 'placed'): void {
    const known = new Map(this.list().map((one) => [one.id, one]));
    for (const { subject, firing, over } of reports) {
      for (const outage of over.flatMap(({ key }) => known.get(key) ?? [])) this.remove(outage);
      for (const { key: id, violation } of firing.filter((one) => isOutage(one.violation))) {
        const before = known.get(id);
        if (before && stage === 'arrived') continue;
        if (before && before.subject !== subject) this.remove(before);
        const ageMs = Math.min(MAX_ALERT_DELAY_MS, Math.max(0, this.now() - Date.parse(violation.since)));
        this.#see({ id, subject, symptom: withoutDetails(violation) }, before?.unheardSinceMs ?? this.now() - ageMs);
      }
    }
  }

  /** Takes a complete poll's active alerts. The intake reports no end for an alert that it failed to store. */
  noteListing(keys: ReadonlySet<string>): void {
    for (const outage of this.list()) {
      if (keys.has(outage.id)) outage.seenMs = outage.listedMs = this.now();
      else if (outage.listedMs !== undefined) {
        outage.seenMs = null;
        if (this.now() - outage.listedMs >= UNLISTED_MS) this.remove(outage);
      }
    }
  }

  /** Adds an outage unless it is known. One that another process saw stays until this one has seen it clear. */
  add({ id, subject, symptom }: Pick<Outage, 'id' | 'subject' | 'symptom'>, unheardSinceMs = this.now()): Outage {
    const own = this.#bySubject.get(subject) ?? new Map<string, Outage>();
    const outage = own.get(id) ?? {
      id,
      subject,
      symptom,
      seenMs: null,
      unheardSinceMs,
      hearing: 'unheard',
      askedMs: 0,
    };
    this.#bySubject.set(subject, own.set(id, outage));
    return outage;
  }

  remove({ subject, id }: Outage): void {
    const own = this.#bySubject.get(subject);
    if (own?.delete(id) && own.size === 0) this.#bySubject.delete(subject);
  }

  #see(seen: Pick<Outage, 'id' | 'subject' | 'symptom'>, sinceMs: number): void {
    if (isAlert(seen.symptom) && (this.#bySubject.get(seen.subject)?.size ?? 0) >= MAX_OUTAGES_PER_SERVICE) return;
    const outage = this.add(seen, sinceMs);
    // Each run of the monitor dates a failure anew, and cannot tell whether it cleared since the last run.
    if (outage.seenSince !== seen.symptom.since) outage.hasPaged = false;
    outage.seenSince = seen.symptom.since;
    outage.symptom = { ...seen.symptom, since: outage.symptom.since };
    outage.seenMs = this.now();
  }
}
