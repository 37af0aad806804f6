import type { Target } from '../../domain/ids.js';
import type { HostMembers } from '../../policy/changes/classify-change.js';
import type { HostChangeInput } from './kind.js';

interface TrafficEffect {
  /** True if the step, which may be a rollback, is known to block traffic. */
  readonly blocks: boolean;
  /** True if the change could disturb the traffic of a working member. */
  readonly mayDisturb: boolean;
}

/** Lists the members that a change to the host's network may cut off. */
export function listCutOff(
  { site, isRollback }: HostChangeInput & { readonly isRollback: boolean },
  { target, neighbours, unimpaired }: HostMembers,
  { blocks, mayDisturb }: TrafficEffect,
): readonly Target[] {
  if (!blocks) return !isRollback && !site.restoresHealthy && mayDisturb ? unimpaired : [];
  // Rolling back a repair brings back the original fault, which affected only the target, so list only the target.
  return isRollback ? neighbours.filter((member) => member === target) : neighbours;
}
