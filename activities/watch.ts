import { Context } from '@temporalio/activity';
import { type Instant, instant } from '../src/domain/ids.js';
import { groupByCause, limitFindings } from '../src/domain/monitor/consequences.js';
import { type CheckHistories, type Coverage, trackUnknownChecks } from '../src/domain/monitor/unknown-checks.js';
import { type CheckResult, isFullyEvaluated, type Violation } from '../src/domain/monitor/violation.js';
import {
  advanceWatchState,
  confirmViolations,
  INITIAL_WATCH_STATE,
  listCurrentViolations,
  listUnconfirmedViolations,
  type WatchState,
} from '../src/domain/monitor/watch-state.js';
import type { Pacer, Priority } from '../src/host/pacer.js';
import { listMissingSources } from '../src/subject/coverage.js';
import type { MissingSource } from '../src/subject/sources.js';
import type { WatchActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal, stopIfCancelled } from './cancellation.js';
import { listTicketingChecks } from './health.js';
import { startHeartbeat } from './heartbeats.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';
import { createReporter, type ReporterDeps, type ReportMemory } from './watch-reports.js';

export interface WatchDeps extends ReporterDeps {
  /** If omitted, this worker monitors all services and never hands one over. */
  readonly share?: WatchShare;
  /** The heartbeat timeout that monitors should use. If omitted, each monitor keeps its original timeout. */
  readonly heartbeatMs?: number;
  /** Delays samples while the worker is overloaded. If omitted, each sample starts when it is due. */
  readonly pacer?: Pacer;
  /** While this is true, a monitor does not end by itself, because Temporal could not start its next activity. */
  readonly isTemporalLost?: () => boolean;
  /** When one of Medic's steps last began or ended on each service. */
  readonly lastStepAt?: ReadonlyMap<string, Instant>;
  readonly onResults?: (context: SubjectContext, state: unknown, results: readonly CheckResult[]) => void;
  /** Called if the next sample, or the quick ones that confirm a definite failure, would open a ticket. */
  readonly onTicketDue?: (context: SubjectContext, state: unknown, suspects: readonly Violation[]) => void;
  /** Called after each sample to update metrics and `medic status`. */
  readonly onSample: (subject: string, at: Instant, reported: boolean, gaps: SampleGaps) => void;
}

export interface SampleGaps {
  /** Health checks that had no result for any node or other part of the service. */
  readonly unknown: readonly string[];
  readonly coverage: Coverage;
}

export interface WatchShare {
  /** Returns the monitoring queue of the service's owner, if that is another worker. */
  findOtherQueue(subject: string): string | undefined;
  /** Records that this worker is monitoring a service. Waits for its stored state, unless the store is down or hangs. */
  begin(subject: string): Promise<{
    /** True once the service has another owner, or its context has to be opened again. */
    isOver(): boolean;
    end(isCancelled: boolean): Promise<void>;
  }>;
}

/** After this many samples, the monitor starts a new activity, which picks up the worker's current code. */
const SAMPLES_PER_WATCH = 600;
/** Ends a `watch` activity before its one-hour timeout, even if samples are delayed. */
const MAX_WATCH_MS = 50 * 60_000;
const HEARTBEATS_PER_TIMEOUT = 5;
/** Two workers can disagree on an owner for a moment, and must not pass its monitor back and forth in a tight loop. */
const PASS_ON_MS = 1_000;

/**
 * Creates `watch`, the polling activity of the monitor workflow. A new run does not know which checks were failing
 * before, so it reports a failure as cleared only after seeing the target healthy. An ongoing failure is reported with
 * the same deduplication key (fingerprint) and joins its existing ticket.
 */
export function createWatchActivities(deps: WatchDeps): WatchActivities {
  const memories = new WeakMap<SubjectContext['observer'], SubjectMemory>();
  const newestAttemptMs = new Map<string, number>();
  return {
    async watch({ subject }) {
      const { share } = deps;
      const passOn = () => {
        const watchQueue = share?.findOtherQueue(subject);
        return watchQueue ? { watchQueue } : undefined;
      };
      if (passOn()) return Context.current().sleep(PASS_ON_MS).then(passOn);
      // If this worker's heartbeat timeout differs from the monitor workflow's, return the worker's value so that the
      // workflow uses it from now on. The workflow may have been started by an earlier worker with another setting.
      const { heartbeatMs } = deps;
      if (heartbeatMs !== undefined && heartbeatMs !== Context.current().info.heartbeatTimeoutMs)
        return { heartbeatMs };
      // Detect locally whether a newer attempt has replaced this one. Temporal reports that only in the response to the
      // next heartbeat, which can be minutes away.
      const attemptMs = Context.current().info.currentAttemptScheduledTimestampMs;
      newestAttemptMs.set(subject, Math.max(attemptMs, newestAttemptMs.get(subject) ?? 0));
      const isReplaced = () => newestAttemptMs.get(subject) !== attemptMs;
      const tenure = await share?.begin(subject);
      const stop = startHeartbeat((heartbeatMs ?? 5_000) / HEARTBEATS_PER_TIMEOUT);
      try {
        const context = getSubjectContext(deps.subjectContexts, subject);
        const memory = memories.get(context.observer) ?? { histories: {}, uncleared: new Map() };
        memories.set(context.observer, memory);
        await watchSubject(deps, context, { memory, isReplaced, isOver: () => tenure?.isOver() ?? false });
        return passOn();
      } finally {
        stop();
        await tenure?.end(getCancellationSignal().aborted);
      }
    },
  };
}

/** What a worker remembers about a service from one run of the activity to the next. */
interface SubjectMemory extends ReportMemory {
  /** The history of each health check, so that the next run knows whether a failing data source has ever worked. */
  histories: CheckHistories;
  ended?: WatchState['ended'];
}

async function watchSubject(
  deps: WatchDeps,
  subjectContext: SubjectContext,
  { memory, isReplaced, isOver }: { readonly memory: SubjectMemory } & Record<'isReplaced' | 'isOver', () => boolean>,
): Promise<void> {
  const { sampleMs, graceSamples, confirmMs } = subjectContext.watch;
  const context = Context.current();
  const takeSample = createSampler(deps, subjectContext, memory);
  const endMs = deps.now() + MAX_WATCH_MS;
  let sample: Sample | undefined;
  for (let count = 0; (count < SAMPLES_PER_WATCH && deps.now() < endMs) || deps.isTemporalLost?.(); count += 1) {
    await waitForTurn(deps, sample?.isSuspect ? 'confirmation' : 'sample');
    if (isReplaced()) throw new Error('a newer attempt of this monitor activity has taken over');
    if (isOver()) return;
    const began = deps.now();
    sample = await takeSample();
    for (let taken = 1; confirmMs && taken < graceSamples && sample.toConfirm.length > 0; taken += 1) {
      await context.sleep(confirmMs);
      await waitForTurn(deps, 'confirmation');
      sample = await takeSample(sample.toConfirm);
    }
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
  /** True if a check is failing within its grace period and nothing is reported, so there is no ticket yet. */
  readonly isSuspect: boolean;
  /**
   * Keys (fingerprints) of the check failures to recheck at once. They are still within their grace period, but
   * slowness cannot explain them. A refused connection is an example.
   */
  readonly toConfirm: readonly string[];
}

/**
 * Creates a function that observes the service once, evaluates its health checks and reports the findings. To take an
 * extra sample that only confirms suspected failures, pass their fingerprints to that function.
 */
function createSampler(deps: WatchDeps, subjectContext: SubjectContext, memory: SubjectMemory) {
  const subject = subjectContext.subject.name;
  const definitions = listTicketingChecks(subjectContext.subject);
  const sendReport = createReporter(deps, subjectContext.subject, memory);
  let state: WatchState = { ...INITIAL_WATCH_STATE, ended: memory.ended };
  return async (confirming?: readonly string[]): Promise<Sample> => {
    const at = instant(deps.now());
    const clusterState = await subjectContext.observer.observe('vitals', getCancellationSignal());
    await stopIfCancelled();
    const checks = definitions.map((healthCheck) => healthCheck.check(clusterState));
    subjectContext.onSample?.(clusterState, checks);
    deps.onResults?.(subjectContext, clusterState, checks);
    const sources = listMissingSources(subjectContext, clusterState);
    const sampling = { subject, at, lastStepAt: deps.lastStepAt?.get(subject), ...subjectContext.watch };
    const next = confirming
      ? confirmViolations(state, checks, sampling, confirming)
      : advanceWatchState(state, checks, sampling);
    state = next.state;
    memory.ended = state.ended;
    const unknown = trackUnknownChecks(memory.histories, {
      subject,
      at,
      definitions,
      checks,
      broken: listCurrentViolations(state),
      reason: describeFailure(sources),
    });
    memory.histories = unknown.histories;
    const grouped = groupByCause(next.findings, { ...subjectContext.watch, subject, at, definitions, checks });
    const evaluated = checks.filter(isFullyEvaluated).length;
    const findings = limitFindings(
      { ...grouped, evaluated, active: [...grouped.active, ...unknown.violations] },
      ({ fingerprint }) => memory.uncleared.has(fingerprint),
    );
    deps.onSample(subject, at, await sendReport(findings, at, clusterState), collectSampleGaps(checks, sources));
    const unconfirmed = listUnconfirmedViolations(state);
    const definite = unconfirmed.filter(
      ({ invariant, target }) =>
        target !== null && definitions.find(({ name }) => name === invariant)?.isDefinite?.(clusterState, target),
    );
    const isAlmostDue = (one: Violation) => state.tracks[one.fingerprint]?.bad === sampling.graceSamples - 1;
    if (
      findings.active.every(({ risk, unknown }) => risk || unknown) &&
      (definite.length > 0 || unconfirmed.some(isAlmostDue))
    )
      deps.onTicketDue?.(subjectContext, clusterState, unconfirmed);
    return {
      isSuspect: unconfirmed.length > 0 && findings.active.length === 0,
      toConfirm: definite.map(({ fingerprint }) => fingerprint),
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
