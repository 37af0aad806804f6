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
import { pause } from '../src/util/pause.js';
import { listTicketingChecks } from './health.js';
import type { SubjectContext } from './subject-context.js';
import { createReporter, type ReporterDeps, type ReportMemory } from './watch-reports.js';

export interface SamplingDeps extends ReporterDeps {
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

/** One run of the `watch` activity, or of a stand-in for it. */
export interface WatchRun {
  readonly signal: AbortSignal;
  /** Is asked before each sample. */
  readonly isOver: () => boolean;
  /** When Temporal gave out the activity. A stand-in has none, so it cannot report to the dispatcher or open a ticket. */
  readonly givenOutMs?: number;
  /** Called after each sample in which a check fails, even within its grace period. */
  readonly onFailure?: () => void;
}

/** After this many samples, the monitor starts a new activity, which picks up the worker's current code. */
const SAMPLES_PER_WATCH = 600;
/** Ends a `watch` activity before its one-hour timeout, even if samples are delayed. */
const MAX_WATCH_MS = 50 * 60_000;

/** What a worker remembers about a service from one run of its monitor to the next. */
export interface SubjectMemory extends ReportMemory {
  /** The history of each health check, so that the next run knows whether a failing data source has ever worked. */
  histories: CheckHistories;
  ended?: WatchState['ended'];
}

/** Samples a service until the run is over. Throws the signal's reason if that aborts. */
export async function watchSubject(
  deps: SamplingDeps,
  subjectContext: SubjectContext,
  memory: SubjectMemory,
  run: WatchRun,
): Promise<void> {
  const { sampleMs, graceSamples, confirmMs } = subjectContext.watch;
  const takeSample = createSampler(deps, subjectContext, memory, run);
  const endMs = deps.now() + MAX_WATCH_MS;
  const sleep = (ms: number) => pause(ms, run.signal).then(() => run.signal.throwIfAborted());
  let sample: Sample | undefined;
  for (let count = 0; (count < SAMPLES_PER_WATCH && deps.now() < endMs) || deps.isTemporalLost?.(); count += 1) {
    await waitForTurn(deps, sample?.isSuspect ? 'confirmation' : 'sample', run.signal);
    if (run.isOver()) return;
    const began = deps.now();
    sample = await takeSample();
    for (let taken = 1; confirmMs && taken < graceSamples && sample.toConfirm.length > 0; taken += 1) {
      await sleep(confirmMs);
      await waitForTurn(deps, 'confirmation', run.signal);
      sample = await takeSample(sample.toConfirm);
    }
    await sleep(Math.max(0, began + sampleMs - deps.now()));
  }
}

/** Waits until the worker has time for a sample. Throws if `signal` aborts in the meantime. */
function waitForTurn({ pacer }: SamplingDeps, priority: Priority, signal: AbortSignal): Promise<void> | undefined {
  return (
    pacer &&
    new Promise<void>((resolve) => {
      const proceed = () => {
        signal.removeEventListener('abort', proceed);
        resolve();
      };
      signal.addEventListener('abort', proceed);
      pacer.schedule(priority, proceed);
    }).then(() => signal.throwIfAborted())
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
function createSampler(deps: SamplingDeps, subjectContext: SubjectContext, memory: SubjectMemory, run: WatchRun) {
  const subject = subjectContext.subject.name;
  const definitions = listTicketingChecks(subjectContext.subject);
  const sendReport = createReporter(deps, subjectContext.subject, memory, run.givenOutMs);
  let state: WatchState = { ...INITIAL_WATCH_STATE, ended: memory.ended };
  return async (confirming?: readonly string[]): Promise<Sample> => {
    const at = instant(deps.now());
    const clusterState = await subjectContext.observer.observe('vitals', run.signal);
    run.signal.throwIfAborted();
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
    if (findings.active.length + findings.suspect.length > 0) run.onFailure?.();
    const unconfirmed = listUnconfirmedViolations(state);
    const definite = unconfirmed.filter(
      ({ invariant, target }) =>
        target !== null && definitions.find(({ name }) => name === invariant)?.isDefinite?.(clusterState, target),
    );
    const isAlmostDue = (one: Violation) => state.tracks[one.fingerprint]?.bad === sampling.graceSamples - 1;
    if (
      run.givenOutMs !== undefined &&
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
