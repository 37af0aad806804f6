import type { Probe } from '../domain/diagnosis/probe.js';
import type { Call } from '../domain/diagnosis/query.js';
import { type Comparison, DIFF_API, type Difference, getDifferenceKey } from '../domain/drift/comparison.js';

/**
 * Returns the `fact` parameter of a call to the `diff` API, or `null` for any other call. The parameter names the
 * single node property to compare.
 */
export const getProbedFact = (call: Call): string | null =>
  call.kind === 'http' && call.api === DIFF_API ? new URLSearchParams(call.path.split('?')[1]).get('fact') : null;

/**
 * Searches the JSON response of a `diff` query, which lists how a node differs from its healthy state. Returns the
 * difference in the property that `call` asks about, such as a file's owner.
 */
export function findProbedDifference({ call }: Probe, comparisonJson: string): Difference | undefined {
  try {
    const { differences } = JSON.parse(comparisonJson) as Comparison;
    return differences.find((difference) => getDifferenceKey(difference) === getProbedFact(call));
  } catch {
    return undefined;
  }
}
