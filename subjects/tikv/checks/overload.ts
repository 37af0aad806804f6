import type { Gap } from '../../../src/domain/monitor/reading.js';
import { isFullyEvaluated } from '../../../src/domain/monitor/violation.js';
import type { HealthCheck } from '../../../src/subject/health-check.js';
import { type Finding, LATE, unknownWithout } from '../../shared/verdicts/check.js';
import type { TikvState } from '../state.js';

/**
 * Returns the "unknown" health check result for data that is missing, or that is unreliable because Medic's own machine
 * is overloaded.
 */
export const gapToFinding = (gap: Gap, { late }: TikvState): Finding =>
  gap.reason === late ? LATE : unknownWithout(gap);

/**
 * Wraps a health check that depends on heartbeats, elections or timeouts. If the cluster runs on Medic's own machine, as
 * a lab does, a failure counts as unknown while that machine is overloaded. A pass still counts.
 */
export const ignoreWhenOverloaded = (healthCheck: HealthCheck<TikvState>): HealthCheck<TikvState> => ({
  ...healthCheck,
  check(state) {
    const check = healthCheck.check(state);
    if (state.late === undefined || check.broken.length === 0) return check;
    return { ...check, known: false, broken: [], ...(isFullyEvaluated(check) && { late: true }) };
  },
});
