import { instant } from '../../src/domain/ids.js';
import { type CheckResult, isFullyEvaluated } from '../../src/domain/monitor/violation.js';
import type { SubjectHealth } from './api/schemas.js';

/** One sample taken by the monitor. `summarise` is called only when a page needs the summary. */
interface Sample {
  readonly at: number;
  readonly sampleMs: number;
  readonly results: readonly CheckResult[];
  readonly summarise: () => readonly string[];
}

/** The latest health sample of each service that this worker monitors. */
export interface SubjectStates {
  readonly names: readonly string[];
  record(subject: string, sample: Sample): void;
  describe(subject: string, now: number): SubjectHealth;
}

/** Maximum age of a sample, in sample intervals. If the latest sample is older, the service's state is unknown. */
const MAX_AGE_SAMPLES = 12;
const MAX_LISTED_FAILURES = 20;

export function createSubjectStates(names: readonly string[]): SubjectStates {
  const latest = new Map<string, Sample>();
  return {
    names,
    record: (subject, sample) => void latest.set(subject, sample),
    describe(subject, now) {
      const sample = latest.get(subject);
      const sampledAt = sample ? instant(sample.at) : null;
      if (!sample || now - sample.at > MAX_AGE_SAMPLES * sample.sampleMs)
        return { state: 'unknown', sampledAt, summary: [], failing: [], unknownChecks: [], passingChecks: 0 };
      const { results, summarise } = sample;
      const failures = results.flatMap(({ broken }) => broken).filter(({ severity }) => severity !== 'info');
      const quiet = results.filter(({ broken }) => broken.length === 0);
      const unknownChecks = quiet
        .filter((result) => !isFullyEvaluated(result) && !result.unavailable)
        .map(({ invariant }) => invariant);
      const passingChecks = quiet.filter(isFullyEvaluated).length;
      const isHealthy = passingChecks > 0 && unknownChecks.length === 0;
      return {
        state: failures.length > 0 ? 'failing' : isHealthy ? 'healthy' : 'unknown',
        sampledAt,
        summary: [...summarise()],
        failing: failures.slice(0, MAX_LISTED_FAILURES).map(({ message }) => message),
        unknownChecks,
        passingChecks,
      };
    },
  };
}
