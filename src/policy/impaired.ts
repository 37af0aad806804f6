import type { Target } from '../domain/ids.js';
import type { Influence } from './classifier.js';
import type { QuorumState } from './quorum-state.js';

export interface ImpairedMember {
  readonly id: Target;
  readonly description: string;
  /** `false` if the only problem is that the member's liveness is unknown. */
  readonly certain: boolean;
}

export function listAffectedMembers({ members }: QuorumState, { touches, takesAway }: Influence): Target[] {
  const named = new Set([...touches, ...takesAway]);
  return members.filter(({ id }) => named.has(id)).map(({ id }) => id);
}

export function listOtherImpairedMembers({ members }: QuorumState, acted: readonly Target[]): ImpairedMember[] {
  return members
    .filter(({ id, votes }) => !acted.includes(id) && votes !== false)
    .filter(({ alive, impaired }) => impaired !== null || alive !== 'yes')
    .map(({ id, alive, impaired }) => ({
      id,
      description: impaired ?? (alive === 'no' ? 'down' : 'possibly down'),
      certain: impaired !== null || alive === 'no',
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

const CLUSTER_TARGET = 'cluster';

/**
 * Checks whether `target` is contained in `outer`. Every target is contained in itself and in the cluster. A member is
 * contained in a group if that is the only group in which it votes. A PD member is therefore contained in `pd`, but a
 * store is not contained in any region, because it votes in many.
 */
export function isTargetWithin(target: Target, outer: Target, { groups }: QuorumState): boolean {
  if (target === outer || outer === CLUSTER_TARGET) return true;
  const votesIn = groups.filter(({ voters }) => voters.includes(target));
  return votesIn.length > 0 && votesIn.every(({ id }) => id === outer);
}
