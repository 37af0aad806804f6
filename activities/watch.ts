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
  type WatchFindings,
} from '../src/domain/monitor/watch-state.js';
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
const KEEP_ALIVE_MS = 60_000;
const HEARTBEAT_INTERVAL_MS = 1_000;

/**
 * Creates `watch`, the polling activity of the monitor workflow. Each run of the activity starts with empty state, so
 * after a restart no violation clears until its target is seen healthy again. An ongoing violation is reported with the
 * same fingerprint and joins its existing ticket.
 */
export function createWatchActivities(deps: WatchDeps): WatchActivities {
  // Shared across runs of the activity, so that the next run still knows that a data source worked before it failed.
  const histories = new Map<string, CheckHistories>();
  return {
    async watch({ subject }) {
      const context = getSubjectContext(deps.subjectContexts, subject);
      // A monitor outlives the worker that started it, so it has to be told when the setting has changed.
      const { heartbeatMs } = deps;
      if (heartbeatMs !== undefined && heartbeatMs !== Context.current().info.heartbeatTimeoutMs)
        return { heartbeatMs };
      const stop = startHeartbeat(HEARTBEAT_INTERVAL_MS);
      const end = deps.share?.begin(subject);
      try {
        await watchSubject(deps, context, histories);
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
  histories: Map<string, CheckHistories>,
): Promise<void> {
  const subject = subjectContext.subject.name;
  const definitions = subjectContext.subject.checks.filter(({ use }) => use === 'files');
  const context = Context.current();
  const sendReport = createReporter(deps, subjectContext.subject);
  let state = INITIAL_WATCH_STATE;
  for (let sample = 0; sample < SAMPLES_PER_WATCH; sample += 1) {
    const began = deps.now();
    const clusterState = await subjectContext.observer.observe('vitals', getCancellationSignal());
    await stopIfCancelled();
    const checks = definitions.map((healthCheck) => healthCheck.check(clusterState));
    subjectContext.onSample?.(clusterState, checks);
    const sources = listMissingSources(subjectContext, clusterState);
    const at = instant(began);
    const next = advanceWatchState(state, checks, { subject, at, ...subjectContext.watch });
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
    if (hasNoViolations(findings) && deps.share?.isOverloaded()) return;
    await context.sleep(Math.max(0, began + subjectContext.watch.sampleMs - deps.now()));
  }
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
function createReporter({ desk, now, warn }: WatchDeps, { name: subject, rules }: SubjectContext['subject']) {
  const watch = randomUUID();
  const givenOutMs = Context.current().info.currentAttemptScheduledTimestampMs;
  let seq = 0;
  let lastReport = { text: '', at: Number.NEGATIVE_INFINITY };
  return async (findings: WatchFindings, at: Instant): Promise<boolean> => {
    const text = summariseFindings(findings);
    if (text === lastReport.text && now() - lastReport.at < KEEP_ALIVE_MS) return false;
    seq += 1;
    try {
      const active = findings.active.map((violation) => withPriority(rules, violation));
      await desk.report({ subject, watch, seq, at, givenOutMs, ...findings, active });
      lastReport = { text, at: now() };
      return true;
    } catch (error) {
      warn('failed to send a report to the dispatcher', { subject, error: String(error) });
      return false;
    }
  };
}

/**
 * Summarises findings for change detection. Covers active violations with their severity and cause, and the suspected and
 * evaluated checks. Ignores messages, because they contain elapsed times that change with every sample.
 */
const summariseFindings = ({ active, suspect, judged }: WatchFindings): string =>
  JSON.stringify([
    active.map((v) => `${v.fingerprint} ${v.severity} ${v.causedBy}`).sort(),
    [...suspect].sort(),
    [...judged].sort(),
  ]);
