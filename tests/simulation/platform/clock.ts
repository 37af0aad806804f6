import type { Alarm } from '../../support/virtual-temporal/clock.js';

/** Every history begins here. It is in the past, so that retention never takes a new file for an old one. */
export const START_MS = Date.parse('2026-01-05T00:00:00Z');

const realSetImmediate = setImmediate;

/** The process's only source of time. It moves when nothing else can happen, so the machine's speed decides nothing. */
class Clock {
  nowMs = START_MS;
  readonly alarms = new Set<Alarm>();
  private isDriven = false;
  private earlierHistoriesMs = 0;
  private readonly realWork: (() => Promise<void>)[] = [];

  /** Seconds since the history began. */
  get nowS(): number {
    return (this.nowMs - START_MS) / 1_000;
  }

  get monotonicMs(): number {
    return this.earlierHistoriesMs + this.nowMs - START_MS;
  }

  reset(): void {
    this.earlierHistoriesMs = this.monotonicMs;
    this.nowMs = START_MS;
    this.alarms.clear();
  }

  at(atS: number, fire: () => void): void {
    this.alarms.add({ dueAtMs: START_MS + Math.round(atS * 1_000), fire });
  }

  sleep(seconds: number): Promise<void> {
    return new Promise((resolve) => this.at(this.nowS + seconds, resolve));
  }

  /** Runs work that takes real time, while everything else stands still. */
  stopFor<T>(work: () => Promise<T>): Promise<T> {
    // Modules load before the first history.
    if (!this.isDriven) return work();
    return new Promise((resolve, reject) => this.realWork.push(() => work().then(resolve, reject)));
  }

  /** Fires the alarms, one at a time and in order, until `work` has ended. */
  async drive<T>(work: Promise<T>, listOtherAlarms: () => readonly Alarm[]): Promise<T> {
    this.isDriven = true;
    let hasEnded = false;
    void Promise.allSettled([work]).then(() => {
      hasEnded = true;
    });
    for (;;) {
      await new Promise((resolve) => realSetImmediate(resolve));
      if (this.realWork.length > 0) await this.realWork.shift()!();
      else if (hasEnded) return work;
      else this.fireFirst([...this.alarms, ...listOtherAlarms()]);
    }
  }

  private fireFirst(alarms: readonly Alarm[]): void {
    if (alarms.length === 0) throw new Error('the simulation waits for something that is not on its clock');
    if (process.getActiveResourcesInfo().some((name) => name.startsWith('FSReq')))
      throw new Error('a file operation is running in real time; replace it in install.ts');
    const next = alarms.reduce((first, one) => (one.dueAtMs < first.dueAtMs ? one : first));
    this.nowMs = Math.max(this.nowMs, next.dueAtMs);
    this.alarms.delete(next);
    next.fire();
  }
}

export const clock = new Clock();

export const toTimestamp = (atS: number): string => new Date(START_MS + atS * 1_000).toISOString();
