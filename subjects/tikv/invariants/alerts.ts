import type { Target } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { TikvPicture } from '../picture.js';
import { storeReachable, storeUp } from './stores.js';

/** Rules that TiDB ships: `instance` is the PD that counted stores or peers, and is well itself. */
const TOLD_BY_PD = /^alert:PD_(cluster_\w+|no_store\w*|\w+_peer_region\w*)$/;
/** Of them, those that tell of stores that are gone. */
const OF_LOST_STORES = /tikv_nums$|_peer_region/;

/**
 * What an alert is about: the store that is lost, where PD counted it. `null`: the cluster as a whole has the symptom.
 *
 * @param picture - the last one; `null`: nothing was seen yet
 */
export function aboutOf({ invariant, target }: Violation, picture: TikvPicture | null): Target | null {
  if (!TOLD_BY_PD.test(invariant)) return target;
  if (picture === null || !OF_LOST_STORES.test(invariant)) return null;
  const [lost] = [storeUp, storeReachable].flatMap(({ check }) => check(picture).broken);
  return lost?.target ?? null;
}
