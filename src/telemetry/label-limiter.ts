/** Label value used for all values beyond the limit. */
export const OVERFLOW_LABEL = 'other';

/**
 * Limits a label's cardinality, because each value costs memory here and in Prometheus. The first `max` distinct values
 * are kept and later ones become `other`. Values in `known` are always kept and do not count towards the limit.
 */
export function createLabelLimiter(max: number, known: ReadonlySet<string> = new Set()): (value: string) => string {
  const seen = new Set<string>();
  return (value) => {
    if (known.has(value)) return value;
    if (seen.size < max) seen.add(value);
    return seen.has(value) ? value : OVERFLOW_LABEL;
  };
}
