import { assessWatched, lacksAllData, type Watched } from '../../src/checks/watched.js';
import { instant } from '../../src/domain/ids.js';
import { describeRestartWarnings, type RestartWarning } from '../../src/domain/lasting/restart-warning.js';
import type { NodeStatus, ObservedImpact } from '../../src/domain/monitor/health.js';
import { type CheckResult, isFullyEvaluated } from '../../src/domain/monitor/violation.js';
import { assessImpact, listNodeStatuses, type Sample } from '../../src/subject/health.js';
import type { NodePlaces } from './node-places.js';

export interface TimedSample extends Sample<unknown> {
  readonly at: number;
  readonly sampleMs: number;
  readonly warnings?: readonly RestartWarning[];
}

export interface ServiceState {
  readonly state: 'healthy' | 'failing' | 'unknown';
  readonly sampledAt: string | null;
  readonly summary: readonly string[];
  readonly failing: readonly string[];
  readonly unknownChecks: readonly string[];
  readonly passingChecks: number;
}

export interface ServiceHealth {
  readonly impact: ObservedImpact;
  readonly nodes: readonly NodeStatus[];
  readonly checks: readonly CheckStatus[];
  readonly watched: Watched;
}

export interface CheckStatus {
  readonly name: string;
  readonly title: string;
  readonly state: 'failing' | 'unknown' | 'passing';
  readonly failures: CheckResult['broken'];
  /** The nodes for which the check has no result, although it has one for others. */
  readonly unknownOn: readonly string[];
}

/** A sample as the service's owner publishes it for the other workers. */
export interface PublishedSample extends Pick<TimedSample, 'at' | 'sampleMs'> {
  readonly described: Omit<ServiceState, 'sampledAt'>;
  readonly health: ServiceHealth;
  readonly risks: readonly string[];
  readonly places: NodePlaces;
}

/** The latest sample of each service, from this worker or another. Nothing is derived from it until someone asks. */
export interface LatestSamples {
  readonly names: readonly string[];
  record(subject: string, sample: TimedSample): void;
  /** Takes another worker's sample, unless a later one is known. */
  adopt(subject: string, sample: PublishedSample): void;
  /** Each of these returns the latest sample, however old, if it is of that kind. */
  getOwn(subject: string): TimedSample | undefined;
  getPublished(subject: string): PublishedSample | undefined;
  describe(subject: string, now: number): ServiceState;
  /** Returns `null` if there is no recent sample. */
  inspect(subject: string, now: number): ServiceHealth | null;
  listRisks(subject: string, now: number): readonly string[];
}

/** In sample intervals. If the latest sample is older, the service's state is unknown. */
export const MAX_SAMPLE_AGE = 12;
const MAX_LISTED_FAILURES = 20;

export function createLatestSamples(names: readonly string[]): LatestSamples {
  const latest = new Map<string, TimedSample | PublishedSample>();
  const findRecent = (subject: string, now: number) => {
    const sample = latest.get(subject);
    return sample && now - sample.at <= MAX_SAMPLE_AGE * sample.sampleMs ? sample : null;
  };
  return {
    names,
    record: (subject, sample) => void latest.set(subject, sample),
    adopt(subject, sample) {
      if (sample.at > (latest.get(subject)?.at ?? 0)) latest.set(subject, sample);
    },
    getOwn(subject) {
      const sample = latest.get(subject);
      return sample && 'results' in sample ? sample : undefined;
    },
    getPublished(subject) {
      const sample = latest.get(subject);
      return sample && 'places' in sample ? sample : undefined;
    },
    describe(subject, now) {
      const at = latest.get(subject)?.at;
      const sampledAt = at === undefined ? null : instant(at);
      const sample = findRecent(subject, now);
      if (sample) return { ...('places' in sample ? sample.described : describeSample(sample)), sampledAt };
      return { state: 'unknown', sampledAt, summary: [], failing: [], unknownChecks: [], passingChecks: 0 };
    },
    inspect(subject, now) {
      const sample = findRecent(subject, now);
      return sample && ('places' in sample ? sample.health : inspectSample(sample));
    },
    listRisks(subject, now) {
      const sample = findRecent(subject, now);
      return !sample ? [] : 'places' in sample ? sample.risks : listRisks(sample);
    },
  };
}

export const summariseSample = (sample: TimedSample): Omit<PublishedSample, 'places'> => ({
  at: sample.at,
  sampleMs: sample.sampleMs,
  described: describeSample(sample),
  health: inspectSample(sample),
  risks: listRisks(sample),
});

const listRisks = ({ results, warnings = [] }: TimedSample): readonly string[] => [
  ...describeRestartWarnings(warnings),
  ...results.flatMap(({ broken }) => broken.flatMap(({ risk, message }) => (risk ? message : []))),
];

const hasResult = (result: CheckResult, state: unknown): boolean =>
  isFullyEvaluated(result) && !lacksAllData(state, result.invariant);

function describeSample({ service, state, results }: TimedSample): Omit<ServiceState, 'sampledAt'> {
  const failures = results.flatMap(({ broken }) => broken).filter(({ severity }) => severity !== 'info');
  const quiet = results.filter(({ broken }) => broken.length === 0);
  const unknownChecks = quiet
    .filter((result) => !isFullyEvaluated(result) && !result.unavailable)
    .map(({ invariant }) => invariant);
  const passingChecks = quiet.filter((result) => hasResult(result, state)).length;
  const isHealthy = passingChecks > 0 && unknownChecks.length === 0;
  return {
    state: failures.length > 0 ? 'failing' : isHealthy ? 'healthy' : 'unknown',
    summary: service.summary(state),
    failing: failures.slice(0, MAX_LISTED_FAILURES).map(({ message }) => message),
    unknownChecks,
    passingChecks,
  };
}

const inspectSample = (sample: TimedSample): ServiceHealth => ({
  impact: { ...assessImpact(sample), at: instant(sample.at) },
  nodes: listNodeStatuses(sample),
  watched: assessWatched(sample.service.checks, sample.state),
  checks: sample.results.map((result) => ({
    name: result.invariant,
    title: sample.service.checks.find(({ name }) => name === result.invariant)?.title ?? result.invariant,
    state: result.broken.length > 0 ? 'failing' : hasResult(result, sample.state) ? 'passing' : 'unknown',
    failures: result.broken,
    unknownOn: result.unjudged ?? [],
  })),
});
