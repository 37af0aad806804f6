import type { CheckResult, Severity } from '../../../src/domain/monitor/violation.js';
import type { Store } from '../state.js';

interface MergeOptions {
  readonly isAffected: (store: Store) => boolean;
  readonly formatMessage: (count: number) => string;
  /** @default 'critical' */
  readonly severity?: Severity;
}

/** Minimum number of failing stores to report as one cluster-wide failure. Fewer may have failed independently. */
const MIN_STORES_TO_MERGE = 3;

/**
 * Merges violations that affect most stores at once into one cluster-wide violation, since no single store is the
 * cause.
 */
export function mergeWidespreadFailures(
  check: CheckResult,
  stores: readonly Store[],
  { isAffected, formatMessage, severity = 'critical' }: MergeOptions,
): CheckResult {
  const hit = stores.filter(isAffected).map(({ name }) => name);
  if (hit.length < MIN_STORES_TO_MERGE || 2 * hit.length <= stores.length) return check;
  const whole = { target: 'cluster', severity, message: formatMessage(hit.length) };
  return {
    ...check,
    broken: [whole, ...check.broken.filter(({ target }) => target === null || !hit.includes(target))],
    unjudged: [...new Set([...(check.unjudged ?? []), ...hit])],
  };
}
