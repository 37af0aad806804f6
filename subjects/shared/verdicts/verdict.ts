import { isUnavailable, type Reading } from '../../../src/domain/monitor/reading.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';

export const yes = (reason: string): CheckVerdict => ({ verdict: 'yes', reason });
export const no = (reason: string): CheckVerdict => ({ verdict: 'no', reason });
export const unknown = (reason: string): CheckVerdict => ({ verdict: 'unknown', reason });

/** Any `no` gives `no`, and otherwise any `unknown` gives `unknown`. Keeps the deciding verdicts' reasons. */
export function allOf(...parts: readonly CheckVerdict[]): CheckVerdict {
  const decides = (['no', 'unknown', 'yes'] as const).find((verdict) => parts.some((part) => part.verdict === verdict));
  const verdict = decides ?? 'unknown';
  const reasons = parts.filter((part) => part.verdict === verdict).map(({ reason }) => reason);
  return { verdict, reason: [...new Set(reasons)].join('; ') || 'nothing was queried' };
}

/**
 * Returns `verdicts`, or an empty list if Medic has no access to the data source that they need. A source that is
 * merely failing still counts as accessible. When passing the result to `allOf`, include at least one other verdict,
 * because `allOf` returns `unknown` for an empty list.
 */
export const ifAvailable = (source: Reading<unknown>, ...verdicts: readonly CheckVerdict[]): readonly CheckVerdict[] =>
  isUnavailable(source) ? [] : verdicts;
