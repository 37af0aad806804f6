import type { Target } from '../domain/ids.js';
import type { HealthCheck } from '../subject/health-check.js';
import type { Tuning } from './definition.js';
import { getChecksState, type RecordedTuning } from './outcome.js';

/** Applies a user's changes to a subject's coded checks. */
export function tuneChecks(
  checks: readonly HealthCheck<unknown>[],
  tunings: readonly RecordedTuning[],
): readonly HealthCheck<unknown>[] {
  return checks.flatMap((check) => {
    const tuning = tunings.find(({ id }) => id === check.name);
    if (tuning?.enabled === false) return [];
    return [tuning ? tuneCheck(check, tuning) : check];
  });
}

const tuneCheck = (original: HealthCheck<unknown>, { id, severity }: RecordedTuning): HealthCheck<unknown> => ({
  ...original,
  use: severity === undefined ? original.use : severity === 'info' ? 'evidence' : 'files',
  check(state) {
    const result = original.check(state);
    const { pending = [], sinceStart } = getChecksState(state)?.tuned?.find((one) => one.id === id) ?? {};
    const broken = result.broken
      .filter(({ target }) => !pending.includes(target))
      .map((failure) => ({ ...failure, severity: severity ?? failure.severity }));
    // After a restart, a failure that continues must not clear its ticket while `for` is counted again.
    const isUndecided = sinceStart === true && broken.length === 0;
    return isUndecided ? { ...result, known: false, broken, unavailable: true } : { ...result, broken };
  },
});

/** Creates a function that records the tunings for a cluster state, with the failures that `for` still holds back. */
export function createTuningRecorder(
  checks: readonly HealthCheck<unknown>[],
  tunings: readonly Tuning[],
): (state: unknown, nowMs: number) => readonly RecordedTuning[] {
  const recorders = tunings.map(({ forMs, ...recorded }) => {
    const check = checks.find(({ name }) => name === recorded.id);
    if (!check || !forMs || recorded.enabled === false) return () => recorded;
    let failingSinceMs = new Map<Target | null, number>();
    let hasPassed = false;
    return (state: unknown, nowMs: number): RecordedTuning => {
      const { known, broken } = check.check(state);
      if (!known) return recorded;
      failingSinceMs = new Map(broken.map(({ target }) => [target, failingSinceMs.get(target) ?? nowMs]));
      hasPassed ||= broken.length === 0;
      const pending = [...failingSinceMs].filter(([, sinceMs]) => nowMs - sinceMs < forMs).map(([target]) => target);
      return pending.length === 0 ? recorded : { ...recorded, pending, ...(!hasPassed && { sinceStart: true }) };
    };
  });
  return (state, nowMs) => recorders.map((record) => record(state, nowMs));
}
