import type { Change } from '../domain/changes/change.js';
import {
  type ChangeSite,
  type HostChange,
  isHostChange,
  isPathChange,
  type PreparedChange,
} from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import type { HostMembers, KindRules } from '../policy/changes/classify-change.js';
import { affectsLogin } from '../policy/changes/login-paths.js';
import { checkPathChange, type PathLimits } from '../policy/changes/path-guard.js';
import { forbidSelf, type Refusal } from '../policy/changes/refusal.js';
import { getHostKind } from './kinds.js';

/** Returns the reason why a change is always forbidden, judging by its kind and fields. */
export function checkHostChange(change: HostChange, site: ChangeSite, limits: PathLimits): Refusal | null {
  if (limits.confinedTo && (change.kind === 'mount' || !(isPathChange(change) || site.unit?.member)))
    return forbidSelf("the lab runs on Medic's own machine, so only lab nodes and their files may be changed");
  const refusal = getHostKind(change).guard?.(change, site, limits.self) ?? null;
  return refusal ?? (isPathChange(change) ? checkPathChange(change, site, limits) : null);
}

/** Lists the members that a change on a host, or its rollback, may take out of service. */
export function listDisruptedMembers(prepared: PreparedChange, members: HostMembers): readonly Target[] {
  const { change, site, before, isRollback = false } = prepared;
  if (!site || !isHostChange(change)) return [];
  return getHostKind(change).listDisrupted?.({ change, site, before, isRollback }, members) ?? [];
}

/** Checks whether a change takes no member out of service, whatever the state of the cluster. */
export function disruptsNoMember(prepared: PreparedChange): boolean {
  const { change, site } = prepared;
  if (!site || !(isPathChange(change) || change.kind === 'control-unit')) return false;
  const target = site.unit?.member ?? '';
  return listDisruptedMembers(prepared, { target, neighbours: [target], unimpaired: [target] }).length === 0;
}

/** Checks whether a change deletes an entry that can only ever block traffic, such as a rule that drops packets. */
export const removesBlock = (change: Change): boolean =>
  isHostChange(change) && getHostKind(change).removesBlock?.(change) === true;

/** If a change could make the host unreachable, the host must be able to roll it back without Medic. */
export const canCutOffHost = (change: HostChange, site: ChangeSite): boolean =>
  isPathChange(change) ? affectsLogin(change, site) : getHostKind(change).canCutOffHost?.(change, site) === true;

/** Gives the policy what a change's kind says about it. */
export function getKindRules(prepared: PreparedChange): KindRules {
  const { change, site } = prepared;
  return {
    guard: (limits) => (site && isHostChange(change) ? checkHostChange(change, site, limits) : null),
    listDisrupted: (members) => listDisruptedMembers(prepared, members),
    removesBlock: removesBlock(change),
  };
}
