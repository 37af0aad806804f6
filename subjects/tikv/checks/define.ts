import type { Target } from '../../../src/domain/ids.js';
import type { Gap } from '../../../src/domain/monitor/reading.js';
import { isFullyEvaluated, type Severity } from '../../../src/domain/monitor/violation.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { buildCheck, checkEach, type Finding, LATE, unknownWithout } from '../../shared/verdicts/check.js';
import type { Store, TikvState } from '../state.js';

export type TikvCheck = HealthCheck<TikvState>;
type Description = Omit<TikvCheck, 'check'>;

/** Defines a check with one finding, about `target` or, by default, about no node in particular. */
export const defineCheck = (
  { target = null, ...description }: Description & { readonly target?: Target | null },
  evaluate: (state: TikvState) => Finding,
): TikvCheck => ({ ...description, check: (state) => buildCheck(description.name, target, evaluate(state)) });

/** Describes a failure that most stores have at once, so that no single store is the cause. */
interface Widespread {
  isAffected(state: TikvState, store: Store): boolean;
  describe(state: TikvState, count: number): string;
  readonly severity: Severity;
  /** Set if the affected stores are only suspects, and count only while one of them fails the check. */
  readonly needsFailure?: true;
}

/** Minimum number of failing stores to report as one cluster-wide failure. Fewer may have failed independently. */
const MIN_STORES_TO_MERGE = 3;

export const defineStoreCheck = (
  { widespread, ...description }: Description & { readonly widespread?: Widespread },
  evaluate: (state: TikvState, store: Store) => Finding,
): TikvCheck => ({
  ...description,
  check(state) {
    const { stores } = state.health;
    const result = checkEach(description.name, stores, (store) => evaluate(state, store));
    if (!widespread || (widespread.needsFailure && result.broken.length === 0)) return result;
    const hit = stores.filter((store) => widespread.isAffected(state, store)).map(({ name }) => name);
    if (hit.length < MIN_STORES_TO_MERGE || 2 * hit.length <= stores.length) return result;
    const whole = { target: 'cluster', severity: widespread.severity, message: widespread.describe(state, hit.length) };
    return {
      ...result,
      broken: [whole, ...result.broken.filter(({ target }) => target === null || !hit.includes(target))],
      unjudged: [...new Set([...(result.unjudged ?? []), ...hit])],
    };
  },
});

/** The finding is unknown if the data is missing, or unreliable because Medic's own machine is overloaded. */
export const gapToFinding = (gap: Gap, { late }: TikvState): Finding =>
  gap.reason === late ? LATE : unknownWithout(gap);

/**
 * Wraps a health check that depends on heartbeats, elections or timeouts. If the cluster runs on Medic's own machine, as
 * a lab does, a failure counts as unknown while that machine is overloaded. A pass still counts.
 */
export const ignoreWhenOverloaded = (healthCheck: TikvCheck): TikvCheck => ({
  ...healthCheck,
  check(state) {
    const check = healthCheck.check(state);
    if (state.late === undefined || check.broken.length === 0) return check;
    return { ...check, known: false, broken: [], ...(isFullyEvaluated(check) && { late: true }) };
  },
});

export const LAGGING_STORE_EFFECTS = ['regions-no-pending-peer', 'regions-no-down-peer'];

export const LOST_STORE_EFFECTS = [...LAGGING_STORE_EFFECTS, 'regions-have-leader', 'regions-have-majority'];
