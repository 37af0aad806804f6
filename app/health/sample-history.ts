import {
  appendValues,
  createValueHistory,
  joinHistories,
  type ValueHistory,
} from '../../src/domain/monitor/value-history.js';
import type { CheckResult } from '../../src/domain/monitor/violation.js';
import { listGauges } from '../../src/subject/health.js';
import { MAX_SAMPLE_AGE, type TimedSample } from './latest-samples.js';

/** Consecutive samples with the same result. Times are in epoch ms. Between spans, the result is unknown. */
export interface CheckSpan {
  readonly from: number;
  readonly to: number;
  /** The failing targets, with `null` for a failure of the whole cluster. */
  readonly failing: readonly (string | null)[];
  /** The nodes or other parts of the service for which the check had no result. */
  readonly unknown: readonly string[];
}

/** For each check name, the periods during which the check's result stayed the same, oldest first. */
export type CheckSpans = Readonly<Record<string, readonly CheckSpan[]>>;

/** A size-limited history of a service's samples: the results for a ticket's plot, and the values for graphs. */
export interface SampleHistory {
  readonly checks: CheckSpans;
  readonly values: ValueHistory;
}

export const MAX_SPANS_PER_CHECK = 200;
/** Maximum number of failing or unknown targets in a check result. A result with more is recorded as unknown. */
const MAX_TARGETS = 50;
/** Maximum time between two samples, in sample intervals. A longer pause leaves a gap in the history. */
const MAX_PAUSE_SAMPLES = 3;

type OpenSpan = Omit<CheckSpan, 'to'> & { to: number };

/** The part of a service's history that this worker has sampled. It is updated in place. */
export interface Recording {
  readonly spans: Map<string, OpenSpan[]>;
  readonly values: ValueHistory;
  /** The time of the latest sample. A check had a result in it if its last span ends then. */
  sampledAt: number;
  isFailing: boolean;
  /** When a check last failed, in epoch ms. */
  failedAt: number;
}

export const createRecording = (): Recording => ({
  spans: new Map(),
  values: createValueHistory(),
  sampledAt: Number.NEGATIVE_INFINITY,
  isFailing: false,
  failedAt: Number.NEGATIVE_INFINITY,
});

/** Records every result. Values are recorded `pointSpacingMs` apart, and when the service begins or ceases to fail. */
export function recordSample(recording: Recording, sample: TimedSample, pointSpacingMs: number): void {
  const { at, sampleMs, results } = sample;
  const { values, isFailing: wasFailing } = recording;
  recordResults(recording, sample);
  recording.isFailing = results.some(({ broken }) => broken.length > 0);
  if (recording.isFailing) recording.failedAt = at;
  const lastAt = values.times.at(-1);
  if (lastAt !== undefined && at - lastAt < pointSpacingMs && recording.isFailing === wasFailing) return;
  if (at - (lastAt ?? at) > MAX_SAMPLE_AGE * sampleMs + pointSpacingMs) appendValues(values, at - 1, []);
  appendValues(values, at, listGauges(sample));
}

/** Continues a stored history, which may already include a part of the recording. */
export function joinRecording(stored: SampleHistory | null, { spans, values }: Recording): SampleHistory {
  const checks = new Map(Object.entries(stored?.checks ?? {}));
  for (const [check, recent] of spans) {
    const starts = new Set(recent.map(({ from }) => from));
    const others = (checks.get(check) ?? []).filter(({ from }) => !starts.has(from));
    checks.set(
      check,
      [...others, ...recent.map((span) => ({ ...span }))].sort((a, b) => a.from - b.from).slice(-MAX_SPANS_PER_CHECK),
    );
  }
  return { checks: Object.fromEntries(checks), values: stored ? joinHistories(stored.values, values) : values };
}

function recordResults(recording: Recording, { at, sampleMs, results }: TimedSample): void {
  const isInTime = at - recording.sampledAt <= MAX_PAUSE_SAMPLES * sampleMs;
  for (const result of results) {
    const failing = result.broken.length === 0 ? NONE : result.broken.map(({ target }) => target);
    const unknown = listUnknownTargets(result);
    if (!result.known || failing.length + unknown.length > MAX_TARGETS) continue;
    const spans = recording.spans.get(result.invariant) ?? [];
    const last = spans.at(-1);
    // A new span starts if the result changed or sampling had a gap.
    if (isInTime && last?.to === recording.sampledAt) {
      last.to = at;
      if (isSame(last.failing, failing) && isSame(last.unknown, unknown)) continue;
    }
    recording.spans.set(
      result.invariant,
      [...spans, { from: at, to: at, failing, unknown }].slice(-MAX_SPANS_PER_CHECK),
    );
  }
  recording.sampledAt = at;
}

const NONE: readonly string[] = [];

const listUnknownTargets = ({ unjudged = NONE, pending = NONE, waiting = NONE }: CheckResult) =>
  unjudged.length + pending.length + waiting.length === 0 ? NONE : [...unjudged, ...pending, ...waiting];

const isSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((target, at) => target === b[at]);
