import type { TikvState } from '../state.js';

/**
 * Describes the mismatch if PD's cluster ID differs from the one that Medic first saw, and otherwise returns `null`. PD
 * generates a new ID when it starts on empty data directories, and the stores then refuse to join it.
 */
export function describeClusterIdChange({ health: { clusterIdChange } }: TikvState): string | null {
  if (!clusterIdChange) return null;
  const { expected, found } = clusterIdChange;
  return `PD reports cluster ID ${found} instead of ${expected}: PD has lost its data, or belongs to another cluster`;
}
