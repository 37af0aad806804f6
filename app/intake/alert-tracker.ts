import pLimit from 'p-limit';
import type { AlertReport } from '../../src/domain/dispatch/alert.js';
import {
  type AlertTracker,
  type AlertUpdate,
  applyAlertReport,
  buildAlertUpdate,
  isAlertSummary,
  keepFingerprints,
  NO_ALERTS,
} from '../../src/domain/dispatch/alert-tracker.js';
import { isImplicitSubject } from '../../src/domain/ids.js';
import { ALERT_PREFIX, type Violation } from '../../src/domain/monitor/violation.js';
import type { SubjectStateStore } from '../../src/subject/type.js';

export interface AlertTrackerOptions {
  /** Returns the storage that persists a service's alert state across restarts. */
  readonly getStateStore: (subject: string) => SubjectStateStore;
  /** True if other workers write to the same storage. */
  readonly isShared?: boolean;
  /** Sends alert changes to the service's dispatcher. Rejects if the dispatcher is unreachable. */
  readonly report: (subject: string, news: AlertUpdate) => Promise<void>;
  /** Stores the full list of firing alerts as evidence. Used when there are too many alerts to report individually. */
  readonly storeAlertList: (lines: readonly string[]) => Promise<Violation['kept']>;
}

/**
 * Tracks firing and resolved alerts, and forwards them to the dispatcher (the workflow that opens tickets). If more
 * alerts are firing than a ticket can store, the dispatcher receives the oldest ones and a count of the rest. Reports
 * that arrive during a send are batched, so an alert storm results in only a few messages. Each call resolves once the
 * dispatcher has been notified.
 */
export function createAlertTracker(options: AlertTrackerOptions): (report: AlertReport) => Promise<void> {
  const subjects = new Map<string, (report: AlertReport) => Promise<void>>();
  return (report) => {
    const take = subjects.get(report.subject) ?? createSubjectTracker(report.subject, options);
    subjects.set(report.subject, take);
    return take(report);
  };
}

function createSubjectTracker(subject: string, options: AlertTrackerOptions): (report: AlertReport) => Promise<void> {
  const memory = options.getStateStore(subject);
  const oneByOne = pLimit(1);
  let trackerState: AlertTracker | null = null;
  let waiting: AlertReport[] = [];
  let next: Promise<void> | null = null;

  async function takeAll(): Promise<void> {
    const received = waiting;
    [waiting, next] = [[], null];
    const before = (options.isShared ? null : trackerState) ?? restoreAlertState(await memory.read());
    const reports = keepFingerprints(before, received);
    const after = reports.reduce(applyAlertReport, before);
    // Keep the new state even if notifying the dispatcher (the workflow that opens tickets) fails. The alert's sender
    // will then retry its request, and the unsent changes are forwarded at that point.
    trackerState = after;
    const { news, told } = buildAlertUpdate({ before, after, reports });
    await reportUpdate(news, after);
    trackerState = told;
    await memory.write({ firing: [...told.firing], told: [...told.told] });
  }

  async function reportUpdate(
    { active, cleared, ...rest }: AlertUpdate,
    { firing, told }: AlertTracker,
  ): Promise<void> {
    const withAll = async (one: Violation): Promise<Violation> =>
      isAlertSummary(one) && !told.has(one.fingerprint)
        ? {
            ...one,
            kept: await options.storeAlertList(
              formatFiringAlerts(firing, isImplicitSubject(subject) ? one.target : null),
            ),
          }
        : one;
    const first = { ...rest, active: await Promise.all(active.map(withAll)), cleared: cleared.slice(0, MAX_CLEARED) };
    if (first.active.length + first.cleared.length > 0) await options.report(subject, first);
    for (let from = MAX_CLEARED; from < cleared.length; from += MAX_CLEARED)
      await options.report(subject, { ...rest, active: [], cleared: cleared.slice(from, from + MAX_CLEARED) });
  }

  return (report) => {
    waiting.push(report);
    // Defer, so that other calls in the same tick join the batch.
    next ??= Promise.resolve().then(() => oneByOne(takeAll));
    return next;
  };
}

/** Leaves out PagerDuty incidents, which need no expiry because PagerDuty always reports their resolution. */
export async function listTrackedAlerts(subject: string, store: SubjectStateStore) {
  return [...restoreAlertState(await store.read()).firing]
    .filter(([, { violation }]) => !violation.invariant.startsWith(`${ALERT_PREFIX}pagerduty-`))
    .flatMap(([fingerprint, { violation, keys }]) =>
      keys.map((key) => ({ key, since: violation.since, subject, fingerprint, target: violation.target })),
    );
}

/** Maximum number of resolved alerts in one message to the dispatcher (the workflow that opens tickets). */
const MAX_CLEARED = 1_000;

/** Lists the alerts of one target, or all of them if that target has none. */
function formatFiringAlerts(firing: AlertTracker['firing'], of: Violation['target']): string[] {
  const own = [...firing.values()].filter(({ violation }) => of && violation.target === of);
  return (own.length > 0 ? own : [...firing.values()]).map(
    ({ violation: { since, severity, target, message }, keys }) =>
      [since, severity, target ?? '-', message, ...(keys.length > 1 ? [`(${keys.length} times)`] : [])].join(' '),
  );
}

interface StoredAlertState {
  readonly firing: Iterable<[string, { readonly violation: Violation; readonly keys: readonly string[] }]>;
  readonly told: Iterable<string>;
}

function restoreAlertState(kept: unknown): AlertTracker {
  if (kept === null) return NO_ALERTS;
  const { firing, told } = kept as StoredAlertState;
  return { firing: new Map(firing), told: new Set(told) };
}
