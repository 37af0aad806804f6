import type { RegionReport } from '../../model.js';
import { transferLeader } from '../build.js';
import { checkLeaderTarget } from '../filters.js';
import type { OperatorDraft } from '../operator.js';
import { isHealthy, listFollowerStoreIds, listIdleRegions, type SchedulingRound } from '../scheduler.js';

export interface Eviction {
  /** Name of the scheduler that requests the eviction. */
  readonly desc: string;
  readonly storeIds: readonly number[];
  /** The scheduler's `batch` setting. Each round proposes at most `batch + 1` leader transfers. */
  readonly batch: number;
}

/**
 * Moves leaders off the given stores, regardless of balance (PD: `evict_leader.go`). The target can be any voter on a
 * store that accepts leaders. Regions with a down or pending peer come last, and that peer is never the target.
 */
export function evictLeaders(round: SchedulingRound, { desc, storeIds, batch }: Eviction): OperatorDraft[] {
  if (storeIds.length === 0) return [];
  const led = listIdleRegions(round).filter(({ leader }) => leader !== null && storeIds.includes(leader.storeId));
  const inOrder = [...led.filter(isHealthy), ...led.filter((report) => !isHealthy(report))];
  const drafts: OperatorDraft[] = [];
  for (const report of inOrder) {
    if (drafts.length > batch) break;
    const candidates = listLeaderCandidateIds(round, report);
    const to = candidates[Math.floor(round.random() * candidates.length)];
    if (to === undefined) continue;
    const operatorSpec = { desc, kinds: ['leader'], priority: 'balance', report } as const;
    drafts.push(transferLeader(operatorSpec, { to, candidates }));
  }
  return drafts;
}

/** Returns the stores that could take over leadership of the region. */
function listLeaderCandidateIds({ survey }: SchedulingRound, report: RegionReport): number[] {
  const lacking = [...report.pendingPeers, ...report.downPeers.map(({ peer }) => peer)].map(({ storeId }) => storeId);
  return listFollowerStoreIds(report).filter((storeId) => {
    const store = survey.store(storeId);
    return store !== undefined && checkLeaderTarget(store) === null && !lacking.includes(storeId);
  });
}
