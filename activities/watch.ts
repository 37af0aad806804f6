import { randomUUID } from 'node:crypto';
import { Context } from '@temporalio/activity';
import { type Instant, instant } from '../src/domain/ids.js';
import { groupByCause } from '../src/domain/monitor/consequences.js';
import { type CheckHistories, type Coverage, trackUnknownChecks } from '../src/domain/monitor/unknown-checks.js';
import { type CheckResult, isFullyEvaluated } from '../src/domain/monitor/violation.js';
import {
  advanceWatchState,
  INITIAL_WATCH_STATE,
  listCurrentViolations,
  listUnconfirmedViolations,
  type WatchFindings,
} from '../src/domain/monitor/watch-state.js';
import type { Pacer, Priority } from '../src/host/pacer.js';
import { withPriority } from '../src/reasoner/rules/matching.js';
import type { MissingSource } from '../src/subject/capabilities/status-reporting.js';
import { listMissingSources } from '../src/subject/coverage.js';
import type { WatchActivities } from '../workflows/activity-contract.js';
import type { DispatcherPort } from '../workflows/contract.js';
import { getCancellationSignal, stopIfCancelled } from './cancellation.js';
import { startHeartbeat } from './heartbeats.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface WatchDeps {
  readonly subjectContexts: SubjectContexts;
  readonly desk: DispatcherPort;
  readonly now: () => number;
  /**
   * This worker's share of the monitored subjects. If omitted, the worker monitors all subjects and never hands one
   * over.
   */
  readonly share?: WatchShare;
  /** The heartbeat timeout that monitors should use. If omitted, each keeps the one that it was started with. */
  readonly heartbeatMs?: number;
  /** Delays samples while the worker is overloaded. If omitted, each sample starts when it is due. */
  readonly pacer?: Pacer;
  /** Counts how often this worker was considered lost. A monitor ends when the count changes. */
  readonly countLapses?: () => number;
  /** Called after each sample to update metrics and `medic status`. */
  readonly onSample: (subject: string, at: Instant, reported: boolean, gaps: SampleGaps) => void;
  readonly warn: (message: string, fields: Record<string, unknown>) => void;
}

/** Readings that were missing from one sample. */
export interface SampleGaps {
  /** Health checks that had no result for any target. */
  readonly unknown: readonly string[];
  readonly coverage: Coverage;
}

/** Tracks the subjects that one worker monitors when there are several workers. */
export interface WatchShare {
  /** Records that this worker is monitoring a subject. Returns a function to call when it stops. */
  begin(subject: string): () => void;
  /** Checks whether this worker has too many subjects and should hand the current one to another worker. */
  isOverloaded(): boolean;
}

/**
 * Number of samples per `watch` activity. The monitor workflow then starts a new one, which picks up the worker's
 * current code.
 */
const SAMPLES_PER_WATCH = 600;
/** Delayed samples must not take the activity beyond its timeout of an hour. */
const MAX_WATCH_MS = 50 * 60_000;
/**
 * Intervals at which an unchanged report is repeated. Temporal Cloud bills each report, so a subject that has been healthy
 * for `HEALTHY_AFTER_MS` reports less often.
 */
const KEEP_ALIVE_MS = { usual: 60_000, healthy: 300_000 };
const HEALTHY_AFTER_MS = 10 * 60_000;
/** Limit on the reports that a worker sends for changes that cannot open a ticket, across all its subjects. */
const ROUTINE_REPORTS_PER_SECOND = 2;
const HEARTBEATS_PER_TIMEOUT = 5;

/**
 * Creates `watch`, the polling activity of the monitor workflow. Each run of the activity starts with empty state, so
 * after a restart no violation clears until its target is seen healthy again. An ongoing violation is reported with the
 * same fingerprint and joins its existing ticket.
 */
export function createWatchActivities(deps: WatchDeps): WatchActivities {
  // Shared across runs of the activity, so that the next run still knows that a data source worked before it failed.
  const histories = new Map<string, CheckHistories>();
  const newestAttemptMs = new Map<string, number>();
  return {
    async watch({ subject }) {
      const context = getSubjectContext(deps.subjectContexts, subject);
      // A monitor outlives the worker that started it, so it has to be told when the setting has changed.
      const { heartbeatMs } = deps;
      if (heartbeatMs !== undefined && heartbeatMs !== Context.current().info.heartbeatTimeoutMs)
        return { heartbeatMs };
      // Temporal tells an attempt that it was replaced only at its next heartbeat, which can be minutes away.
      const [attemptMs, lapses] = [Context.current().info.currentAttemptScheduledTimestampMs, deps.countLapses?.()];
      newestAttemptMs.set(subject, Math.max(attemptMs, newestAttemptMs.get(subject) ?? 0));
      const isReplaced = () => newestAttemptMs.get(subject) !== attemptMs || deps.countLapses?.() !== lapses;
      const stop = startHeartbeat((heartbeatMs ?? 5_000) / HEARTBEATS_PER_TIMEOUT);
      const end = deps.share?.begin(subject);
      try {
        await watchSubject(deps, context, { histories, isReplaced });
        return undefined;
      } finally {
        stop();
        end?.();
      }
    },
  };
}

async function watchSubject(
  deps: WatchDeps,
  subjectContext: SubjectContext,
  { histories, isReplaced }: { readonly histories: Map<string, CheckHistories>; readonly isReplaced: () => boolean },
): Promise<void> {
  const { sampleMs, graceSamples, confirmMs } = subjectContext.watch;
  const context = Context.current();
  const takeSample = createSampler(deps, subjectContext, histories);
  const endMs = deps.now() + MAX_WATCH_MS;
  let sample: Sample | undefined;
  for (let count = 0; count < SAMPLES_PER_WATCH && deps.now() < endMs; count += 1) {
    await waitForTurn(deps, sample?.isSuspect ? 'confirmation' : 'sample');
    if (isReplaced()) throw new Error('another attempt has taken over this monitor');
    const began = deps.now();
    sample = await takeSample();
    for (let taken = 1; confirmMs && taken < graceSamples && sample.toConfirm.size > 0; taken += 1) {
      await context.sleep(confirmMs);
      await waitForTurn(deps, 'confirmation');
      sample = await takeSample(sample.toConfirm);
    }
    if (hasNoViolations(sample.findings) && deps.share?.isOverloaded()) return;
    await context.sleep(Math.max(0, began + sampleMs - deps.now()));
  }
}

/** Waits until the worker has time for a sample. Throws if the activity is cancelled in the meantime. */
function waitForTurn({ pacer }: WatchDeps, priority: Priority): Promise<void> | undefined {
  const signal = getCancellationSignal();
  return (
    pacer &&
    new Promise<void>((resolve) => {
      const proceed = () => {
        signal.removeEventListener('abort', proceed);
        resolve();
      };
      signal.addEventListener('abort', proceed);
      pacer.schedule(priority, proceed);
    }).then(stopIfCancelled)
  );
}

interface Sample {
  readonly findings: WatchFindings;
  /** True if a failure is within its grace period and no other has been reported, so the subject has no ticket yet. */
  readonly isSuspect: boolean;
  /** The health checks that have a definite failure within its grace period. */
  readonly toConfirm: ReadonlySet<string>;
}

/**
 * Creates a function that observes the subject once, evaluates its health checks and reports the findings. Its argument
 * is set for an extra sample, and names the checks that the sample confirms.
 */
function createSampler(deps: WatchDeps, subjectContext: SubjectContext, histories: Map<string, CheckHistories>) {
  const subject = subjectContext.subject.name;
  const definitions = subjectContext.subject.checks.filter(({ use }) => use === 'files');
  const sendReport = createReporter(deps, subjectContext.subject);
  let state = INITIAL_WATCH_STATE;
  return async (confirming?: ReadonlySet<string>): Promise<Sample> => {
    const at = instant(deps.now());
    const clusterState = await subjectContext.observer.observe('vitals', getCancellationSignal());
    await stopIfCancelled();
    const checks = definitions.map((healthCheck) => healthCheck.check(clusterState));
    subjectContext.onSample?.(clusterState, checks);
    const sources = listMissingSources(subjectContext, clusterState);
    const next = advanceWatchState(state, checks, { subject, at, confirming, ...subjectContext.watch });
    state = next.state;
    const unknown = trackUnknownChecks(histories.get(subject) ?? {}, {
      subject,
      at,
      definitions,
      checks,
      broken: listCurrentViolations(state),
      reason: describeFailure(sources),
    });
    histories.set(subject, unknown.histories);
    const grouped = groupByCause(next.findings, { ...subjectContext.watch, subject, at, definitions, checks });
    const findings = { ...grouped, active: [...grouped.active, ...unknown.violations] };
    deps.onSample(subject, at, await sendReport(findings, at), collectSampleGaps(checks, sources));
    const unconfirmed = listUnconfirmedViolations(state);
    const definite = unconfirmed.filter(
      ({ invariant, target }) =>
        target !== null && definitions.find(({ name }) => name === invariant)?.isDefinite?.(clusterState, target),
    );
    return {
      findings,
      isSuspect: unconfirmed.length > 0 && findings.active.length === 0,
      toConfirm: new Set(definite.map(({ invariant }) => invariant)),
    };
  };
}

function describeFailure(sources: readonly MissingSource[]): string | null {
  const failed = sources.find(({ unavailable }) => !unavailable);
  return failed ? `no data from ${failed.name}: ${failed.reason}` : null;
}

const collectSampleGaps = (checks: readonly CheckResult[], sources: readonly MissingSource[]): SampleGaps => ({
  unknown: checks.filter(({ known }) => !known).map(({ invariant }) => invariant),
  coverage: {
    unknownChecks: checks
      .filter((check) => !isFullyEvaluated(check) && !check.unavailable && check.broken.length === 0)
      .map(({ invariant }) => invariant),
    missingSources: sources.map(({ name }) => name),
  },
});

/**
 * Checks that there are no active or suspected violations. Only then can the subject safely move to another worker,
 * because the new worker restarts the count of failing samples from zero.
 */
const hasNoViolations = ({ active, suspect }: WatchFindings): boolean => active.length + suspect.length === 0;

/**
 * Creates a function that sends findings to the dispatcher when they change, and periodically as a keep-alive. A failed
 * report is retried with the next sample.
 */
function createReporter(
  { desk, now, warn, subjectContexts }: WatchDeps,
  { name: subject, rules }: SubjectContext['subject'],
) {
  const watch = randomUUID();
  const givenOutMs = Context.current().info.currentAttemptScheduledTimestampMs;
  const routineGapMs = (1_000 * (subjectContexts.size - 1)) / ROUTINE_REPORTS_PER_SECOND;
  let seq = 0;
  let last = { active: '', progress: '', atMs: Number.NEGATIVE_INFINITY };
  let activeAtMs = Number.NEGATIVE_INFINITY;
  return async (findings: WatchFindings, at: Instant): Promise<boolean> => {
    const summary = summariseFindings(findings);
    if (findings.active.length > 0) activeAtMs = now();
    const keepAliveMs = now() - activeAtMs < HEALTHY_AFTER_MS ? KEEP_ALIVE_MS.usual : KEEP_ALIVE_MS.healthy;
    const waitMs = summary.progress === last.progress ? keepAliveMs : Math.min(routineGapMs, keepAliveMs);
    if (summary.active === last.active && now() - last.atMs < waitMs) return false;
    seq += 1;
    try {
      const active = findings.active.map((violation) => withPriority(rules, violation));
      await desk.report({ subject, watch, seq, at, givenOutMs, ...findings, active });
      last = { ...summary, atMs: now() };
      return true;
    } catch (error) {
      warn('failed to send a report to the dispatcher', { subject, error: String(error) });
      return false;
    }
  };
}

/**
 * Summarises findings for change detection. `active` covers the violations with their severity and cause. `progress`
 * covers the suspected and the evaluated checks. Messages are ignored, because they contain elapsed times that change
 * with every sample.
 */
const summariseFindings = ({ active, suspect, judged }: WatchFindings) => ({
  active: JSON.stringify(active.map((v) => `${v.fingerprint} ${v.severity} ${v.causedBy}`).sort()),
  progress: JSON.stringify([[...suspect].sort(), [...judged].sort()]),
});
