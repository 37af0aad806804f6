import type { Instant } from '../ids.js';
import { memoizeByObject } from '../memoize.js';
import {
  type CheckFailure,
  type CheckResult,
  fingerprint,
  isFullyEvaluated,
  type Report,
  type Violation,
} from './violation.js';

/** Plain JSON, whose size is bounded by the number of health checks and of current or recent violations. */
export interface WatchState {
  /** Violations that are failing or have not yet passed for long enough to clear, keyed by fingerprint. */
  readonly tracks: Readonly<Record<string, TrackedViolation>>;
  /** Number of consecutive samples, up to the current one, in which each health check had a result. It stops at `clearSamples`. */
  readonly knownRuns: Readonly<Record<string, number>>;
  /** For each health check that uses cached observations, the timestamp of the data on which it was last evaluated. */
  readonly toldAt?: Readonly<Record<string, Instant>>;
}

export interface TrackedViolation {
  readonly violation: Violation;
  /** Number of failing samples since the last passing one. Unknown samples neither count nor reset it. */
  readonly bad: number;
  /** Number of consecutive passing samples since the last failing one. An unknown sample resets it. */
  readonly good: number;
  /** True if the violation outlasted its grace period and has not been cleared since. */
  readonly filed: boolean;
}

export interface SamplingOptions {
  readonly subject: string;
  readonly at: Instant;
  /** Number of failing samples before a violation becomes active. */
  readonly graceSamples: number;
  /** Number of consecutive passing samples before a violation is cleared. */
  readonly clearSamples: number;
}

export type WatchFindings = Pick<Report, 'active' | 'suspect' | 'judged' | 'evaluated'>;

export const INITIAL_WATCH_STATE: WatchState = { tracks: {}, knownRuns: {} };

/**
 * Updates the monitor's state with one sample. An unknown result counts as neither a pass nor a failure, and a cached
 * response counts as a single sample however often it is seen. A cleared violation that returns gets a full grace
 * period again. An active violation that flaps stays active.
 *
 * @param checks - The results of this sample. A health check without a result counts as unknown.
 */
export function advanceWatchState(
  state: WatchState,
  checks: readonly CheckResult[],
  sampling: SamplingOptions,
): { readonly state: WatchState; readonly findings: WatchFindings } {
  const isRepeated = ({ invariant, asOf }: CheckResult) => asOf !== undefined && asOf === state.toldAt?.[invariant];
  const fresh = checks.filter((check) => !isRepeated(check));
  const repeated = new Set(checks.filter(isRepeated).map(({ invariant }) => invariant));
  const toldAt: Record<string, Instant> = {};
  for (const { invariant, asOf } of checks) if (asOf !== undefined) toldAt[invariant] = asOf;
  const next = {
    tracks: nextTracks(state, { checks: fresh, repeated }, sampling),
    knownRuns: nextKnownRuns(state, { checks: fresh, repeated }, sampling),
    toldAt,
  };
  return { state: next, findings: buildFindings(next, sampling) };
}

/** Lists the violations whose check failed when it last had a result, even within their grace period. */
export const listCurrentViolations = ({ tracks }: WatchState): readonly Violation[] =>
  Object.values(tracks).flatMap(({ bad, violation }) => (bad > 0 ? [violation] : []));

export const listUnconfirmedViolations = ({ tracks }: WatchState): readonly Violation[] =>
  Object.values(tracks).flatMap(({ bad, filed, violation }) => (bad > 0 && !filed ? [violation] : []));

/**
 * Applies an extra sample, taken to confirm the violations with these fingerprints. Other violations ignore it. Grace
 * periods are counted in samples, so an extra sample would end theirs early.
 */
export function confirmViolations(
  state: WatchState,
  checks: readonly CheckResult[],
  sampling: SamplingOptions,
  fingerprints: readonly string[],
): ReturnType<typeof advanceWatchState> {
  const advanced = advanceWatchState(state, checks, sampling).state.tracks;
  const tracks = Object.entries(state.tracks).flatMap(([id, before]) => {
    const track = fingerprints.includes(id) ? advanced[id] : before;
    return track ? [[id, track] as const] : [];
  });
  const next = { ...state, tracks: Object.fromEntries(tracks) };
  return { state: next, findings: buildFindings(next, sampling) };
}

/** A sample's new health check results. `repeated` names the checks that reused the same cached data as last time. */
interface SampleResults {
  readonly checks: readonly CheckResult[];
  readonly repeated: ReadonlySet<string>;
}

function nextTracks(
  state: WatchState,
  { checks, repeated }: SampleResults,
  sampling: SamplingOptions,
): Record<string, TrackedViolation> {
  if (Object.keys(state.tracks).length === 0 && checks.every(({ broken }) => broken.length === 0)) return {};
  const byCheckName = new Map(checks.map((check) => [check.invariant, check]));
  const broken = new Map(checks.flatMap((check) => listFailures(check, sampling.subject)));
  const kept = Object.entries(state.tracks).flatMap(([id, track]): [string, TrackedViolation][] => {
    if (repeated.has(track.violation.invariant)) return [[id, track]];
    const now = broken.get(id);
    broken.delete(id);
    if (now) return [[id, recordBadSample(track, now, sampling)]];
    const check = byCheckName.get(track.violation.invariant);
    if (check?.isSettling && track.filed) return [[id, { ...track, bad: 0, good: 0 }]];
    const next = isUnknown(check, track) ? { ...track, good: 0 } : recordGoodSample(track);
    return next.good >= (next.filed ? sampling.clearSamples : 1) ? [] : [[id, next]];
  });
  const fresh = [...broken].map(([id, now]): [string, TrackedViolation] => [id, recordBadSample(null, now, sampling)]);
  return Object.fromEntries([...kept, ...fresh]);
}

interface CurrentFailure extends CheckFailure {
  readonly invariant: string;
  readonly fingerprint: string;
}

function listFailures(check: CheckResult, subject: string): [string, CurrentFailure][] {
  if (!check.known) return [];
  return check.broken.map((broken) => {
    const id = fingerprint(subject, check.invariant, broken.target);
    return [id, { ...broken, invariant: check.invariant, fingerprint: id }];
  });
}

function isUnknown(check: CheckResult | undefined, { violation: { target } }: TrackedViolation): boolean {
  if (!check?.known) return true;
  return target !== null && (check.unjudged ?? []).includes(target);
}

function recordBadSample(
  track: TrackedViolation | null,
  now: CurrentFailure,
  { at, graceSamples }: SamplingOptions,
): TrackedViolation {
  const bad = (track?.bad ?? 0) + 1;
  const violation = { ...now, since: track?.violation.since ?? at };
  return { violation, bad, good: 0, filed: track?.filed === true || bad >= graceSamples };
}

const recordGoodSample = (track: TrackedViolation): TrackedViolation => ({ ...track, bad: 0, good: track.good + 1 });

const listNames = memoizeByObject((knownRuns: WatchState['knownRuns']) => Object.keys(knownRuns));

/** Most samples change no count, and then return the same object. */
function nextKnownRuns(
  { knownRuns }: WatchState,
  { checks, repeated }: SampleResults,
  { clearSamples }: SamplingOptions,
): WatchState['knownRuns'] {
  const getRunCount = (checkName: string) => knownRuns[checkName] ?? 0;
  const advance = (check: CheckResult) =>
    isFullyEvaluated(check) ? Math.min(clearSamples, getRunCount(check.invariant) + 1) : 0;
  const hasSameChecks = listNames(knownRuns).length === checks.length + repeated.size;
  if (hasSameChecks && checks.every((check) => advance(check) === knownRuns[check.invariant])) return knownRuns;
  return Object.fromEntries([
    ...[...repeated].map((checkName) => [checkName, getRunCount(checkName)]),
    ...checks.map((check) => [check.invariant, advance(check)]),
  ]);
}

function buildFindings({ tracks, knownRuns }: WatchState, { clearSamples }: SamplingOptions): WatchFindings {
  const all = Object.values(tracks);
  const active = all.filter((track) => track.filed && track.bad > 0);
  const candidate = all.filter((track) => !track.filed || track.bad === 0);
  return {
    active: active.map(({ violation }) => violation).sort(bySince),
    suspect: candidate.map(({ violation }) => violation.fingerprint).sort(),
    judged: listNames(knownRuns).filter((name) => (knownRuns[name] ?? 0) >= clearSamples),
  };
}

/** Sorts oldest first, then by fingerprint, so that equal states produce equal reports. */
function bySince(a: Violation, b: Violation): number {
  return a.since.localeCompare(b.since) || a.fingerprint.localeCompare(b.fingerprint);
}
