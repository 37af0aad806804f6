import type { Target } from '../domain/ids.js';
import type { CommandClass } from './classifier.js';
import type { Classification } from './classify.js';
import type { QuorumState } from './quorum-state.js';

/**
 * Translates member aliases into the names used in the cluster state. A classifier sees only the call, and an API may
 * use a different name for a member. Unrecognized names are left unchanged.
 */
export function resolveMemberAliases(found: Classification, { members }: QuorumState): Classification {
  const own = new Map(members.flatMap(({ id, aka = [] }) => aka.map((other): [Target, Target] => [other, id])));
  return own.size === 0 ? found : { ...found, worst: renameTargets(found.worst, own) };
}

function renameTargets(verdict: CommandClass, own: ReadonlyMap<Target, Target>): CommandClass {
  if (verdict.kind !== 'mutate') return verdict;
  const named = (targets: readonly Target[]) => targets.map((target) => own.get(target) ?? target);
  const { influence } = verdict;
  return {
    ...verdict,
    influence: { ...influence, touches: named(influence.touches), takesAway: named(influence.takesAway) },
  };
}
