import type { HttpCall } from '../../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../../src/domain/ids.js';
import type { Severity } from '../../../../src/domain/monitor/violation.js';
import type { CandidateCause, RepairPlan } from '../../../../src/subject/candidate.js';
import type { HealthCheck } from '../../../../src/subject/health-check.js';
import { open, refuted, supported } from '../../../shared/verdicts/assessment.js';
import { broken, checkEach, type Finding, PASSED, unknownWithout } from '../../../shared/verdicts/check.js';
import { getDurationMs, predatesMedic } from '../../state/durations.js';
import { getSampleMs } from '../../state/lookup.js';
import type { RedisState } from '../../state.js';

/** Takes the place of a node name for a problem that belongs to no single node. */
export const CLUSTER: Target = 'cluster';

/**
 * A kind of failure whose cause is known as soon as it is detected. Both its health check and its diagnosis rule are
 * built from its `find` method.
 */
export interface FailureMode {
  /** The health check's name, and a title that states what is true while the check passes. */
  readonly check: Pick<HealthCheck<RedisState>, 'name' | 'title' | 'explains'>;
  /** The cause class's name, and a title that describes the fault. */
  readonly cause: { readonly name: string; readonly title: string };
  /** The nodes whose responses `find` needs. */
  readonly reads: 'servers' | 'sentinels';
  /** Lists the problems in one cluster state, however briefly they have existed. The most important comes first. */
  find(state: RedisState): readonly Problem[];
}

export interface Problem {
  readonly target: Target;
  readonly severity: Severity;
  /** Describes the problem, including the values that show it. */
  readonly message: string;
  /** What a person could do next. */
  readonly advice: string;
  /** A read-only command whose reply shows the problem. */
  readonly query: HttpCall;
  /**
   * Set if the condition is normal for a short time. The problem is then reported only after it has been found with the
   * same `id` for `samples` consecutive samples.
   */
  readonly lasts?: { readonly samples: number; readonly id: string };
  readonly repair?: RepairPlan;
  /** Other nodes whose violations belong on the same ticket. */
  readonly involves?: readonly Target[];
}

export const getProblemKey = ({ check }: FailureMode, { lasts }: Problem): string => `${check.name} ${lasts?.id ?? ''}`;

const hasLasted = (mode: FailureMode, problem: Problem, state: RedisState): boolean =>
  state.history?.isOnDemand === true ||
  getDurationMs(state, getProblemKey(mode, problem)) >= (problem.lasts?.samples ?? 0) * getSampleMs(state);

/**
 * Returns the target's first problem that has lasted long enough to be reported. If none has, returns the target's
 * first problem.
 */
function findLeadingProblem(mode: FailureMode, state: RedisState, problems: readonly Problem[], target: Target | null) {
  const own = problems.filter((problem) => problem.target === target);
  return own.find((problem) => hasLasted(mode, problem, state)) ?? own[0];
}

export const buildModeCheck = (mode: FailureMode): HealthCheck<RedisState> => ({
  ...mode.check,
  use: 'files',
  optional: true,
  check(state) {
    const problems = mode.find(state);
    const readings = new Map(
      state[mode.reads].map((node) => [node.name, 'info' in node ? node.info : node.watched] as const),
    );
    const hasData = readings.size === 0 || [...readings.values()].some(({ known }) => known);
    const names = new Set([...(hasData ? [CLUSTER] : []), ...readings.keys(), ...problems.map(({ target }) => target)]);
    const result = checkEach(
      mode.check.name,
      [...names].map((name) => ({ name })),
      ({ name }): Finding => {
        const own = problems.filter(({ target }) => target === name);
        const lasting = own.find((problem) => hasLasted(mode, problem, state));
        if (lasting) return broken(lasting.severity, lasting.message);
        // After a restart, Medic does not know how long an existing problem has lasted. Report the check as unknown
        // rather than passing, so that an ongoing problem is not cleared from its ticket.
        if (own.some((problem) => predatesMedic(state, getProblemKey(mode, problem))))
          return { kind: 'unknown', unavailable: true };
        const reading = readings.get(name);
        return reading && !reading.known ? unknownWithout(reading) : PASSED;
      },
    );
    const failures = result.broken.map((failure) => {
      const { advice, involves } = findLeadingProblem(mode, state, problems, failure.target) ?? {};
      return { ...failure, advice: `${advice}.`, involves };
    });
    return { ...result, broken: failures };
  },
});

/**
 * Lists two candidate causes: the failure mode itself, and the alternative that the problem was transient and has
 * already ended.
 */
export function listModeCandidates(
  mode: FailureMode,
  target: Target,
  state: RedisState,
): readonly CandidateCause<RedisState>[] {
  const findProblem = (seen: RedisState) => findLeadingProblem(mode, seen, mode.find(seen), target);
  const first = findProblem(state);
  const queries = first ? [first.query] : [];
  return [
    {
      cause: { class: mode.cause.name, target },
      claim: mode.cause.title,
      ...(first && { advice: `${first.advice}.` }),
      queries,
      assess({ state: seen, stateId, getResponse }) {
        const problem = findProblem(seen);
        if (!problem) return refuted('the latest observation does not show this problem', { against: [stateId] });
        const evidenceIds = [getResponse(problem.query)?.evidence.id ?? null, stateId];
        return supported(0.95, problem.message, { for: evidenceIds });
      },
      ...(first?.repair && { repair: first.repair }),
    },
    {
      cause: { class: 'brief-state', target },
      claim: 'the problem was transient and has resolved itself',
      queries,
      assess: ({ state: seen, stateId }) =>
        findProblem(seen)
          ? refuted('the latest observation still shows the problem', { against: [stateId] })
          : open(0.3, 'the latest observation does not show the problem', { for: [stateId] }),
    },
  ];
}

const MAX_NAMES = 4;

/** Joins the first few items, and says how many are left out. */
export const formatList = (items: readonly string[], separator = ', '): string =>
  items.slice(0, MAX_NAMES).join(separator) + (items.length > MAX_NAMES ? ` and ${items.length - MAX_NAMES} more` : '');
