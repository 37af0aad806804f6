import type { Check, Severity } from '../../../src/domain/monitor/violation.js';
import type { Store } from '../picture.js';

interface Together {
  readonly isHit: (store: Store) => boolean;
  readonly words: (count: number) => string;
  /** @default 'critical' */
  readonly severity?: Severity;
}

/** Minimum number of affected stores that counts as one event. Fewer may have failed independently. */
const AT_ONCE = 3;

/**
 * Merges violations that affect most stores at once into one cluster-wide violation, since no single store is the
 * cause.
 */
export function asOne(
  check: Check,
  stores: readonly Store[],
  { isHit, words, severity = 'critical' }: Together,
): Check {
  const hit = stores.filter(isHit).map(({ name }) => name);
  if (hit.length < AT_ONCE || 2 * hit.length <= stores.length) return check;
  const whole = { target: 'cluster', severity, message: words(hit.length) };
  return {
    ...check,
    broken: [whole, ...check.broken.filter(({ target }) => target === null || !hit.includes(target))],
    unjudged: [...new Set([...(check.unjudged ?? []), ...hit])],
  };
}
