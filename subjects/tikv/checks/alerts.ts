import type { Target } from '../../../src/domain/ids.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { TikvState } from '../state.js';
import { storeReachableCheck, storeUpCheck } from './stores.js';

/**
 * Matches those of TiDB's default alerts that are based on PD's counts of stores or peers. Their `instance` label names
 * the healthy PD member that reported the count, not the faulty node.
 */
const PD_REPORTED_ALERTS = /^alert:PD_(cluster_\w+|no_store\w*|\w+_peer_region\w*)$/;
/** Matches the alerts in `PD_REPORTED_ALERTS` that indicate lost stores. */
const LOST_STORE_ALERTS = /tikv_nums$|_peer_region/;

/**
 * Returns the node that an alert is about. PD's alerts about lost stores name the PD member that reported them, so for
 * those this returns the lost store instead.
 *
 * @param state - The latest cluster state, or `null` if there is none yet.
 * @returns `null` if the alert applies to the whole cluster.
 */
export function resolveAlertTarget({ invariant, target }: Violation, state: TikvState | null): Target | null {
  if (!PD_REPORTED_ALERTS.test(invariant)) return target;
  if (state === null || !LOST_STORE_ALERTS.test(invariant)) return null;
  const [lost] = [storeUpCheck, storeReachableCheck].flatMap(({ check }) => check(state).broken);
  return lost?.target ?? null;
}
