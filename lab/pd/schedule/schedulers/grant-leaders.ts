import { transferLeader } from '../build.js';
import type { OperatorDraft } from '../operator.js';
import { isHealthy, listFollowerStoreIds, listIdleRegions, type SchedulingRound } from '../scheduler.js';

/** The scheduler's name in PD. */
export const GRANT_LEADER = 'grant-leader-scheduler';

/**
 * Moves one leader per round to each of the given stores, regardless of balance (PD: `grant_leader.go`). As in PD, the
 * balance-leader scheduler moves the leaders back unless that scheduler is paused.
 */
export function grantLeaders(round: SchedulingRound, storeIds: readonly number[]): OperatorDraft[] {
  const taken = new Set<number>();
  return storeIds.flatMap((to) => {
    const report = listIdleRegions(round).find(
      (each) => isHealthy(each) && listFollowerStoreIds(each).includes(to) && !taken.has(each.region.id),
    );
    if (report === undefined) return [];
    taken.add(report.region.id);
    return [transferLeader({ desc: GRANT_LEADER, kinds: ['leader'], priority: 'balance', report }, { to })];
  });
}
