import type { RegionReport } from '../model.js';
import type { ClusterSnapshot } from './cluster-snapshot.js';
import type { Influences } from './influence.js';
import type { StoreLimits } from './limits.js';
import type { OperatorDraft } from './operator.js';

/** The inputs and resources available to a scheduler or checker in one round. */
export interface SchedulingRound {
  readonly survey: ClusterSnapshot;
  /** Expected changes in each store's leader count and data size from running and newly proposed scheduling tasks. */
  readonly influences: Influences;
  readonly limits: StoreLimits;
  /** Returns the store's leader count from the previous round. */
  readonly previousLeaderCount: (storeId: number) => number;
  /** Checks whether the region already has a scheduling task. */
  readonly isBusy: (regionId: number) => boolean;
  /**
   * Returns an ID for a new peer, or `null` during the few milliseconds that it takes to reserve a new block of IDs.
   */
  readonly allocatePeerId: () => number | null;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
}

/** Returns the operators that one scheduler proposes in this round, if any. */
export type Scheduler = (round: SchedulingRound) => readonly OperatorDraft[];

/** Checks that the region has no down or pending peers. Balancers skip unhealthy regions. */
export function isHealthy({ pendingPeers, downPeers }: RegionReport): boolean {
  return pendingPeers.length === 0 && downPeers.length === 0;
}

/** Returns the regions that have a leader and no scheduling task, shuffled because PD picks regions at random. */
export function listIdleRegions({ survey, isBusy, random }: SchedulingRound): RegionReport[] {
  const idle = survey.reports.filter(({ region, leader }) => leader !== null && !isBusy(region.id));
  return idle
    .map((report) => ({ report, at: random() }))
    .sort((a, b) => a.at - b.at)
    .map(({ report }) => report);
}

/** Returns the store IDs of the region's voters, excluding the leader. */
export function listFollowerStoreIds({ region, leader }: RegionReport): number[] {
  const voters = region.peers.filter(({ role }) => role === 'Voter' || role === 'IncomingVoter');
  return voters.map(({ storeId }) => storeId).filter((storeId) => storeId !== leader?.storeId);
}
