import type { RegionReport } from '../model.js';
import { computeWeightedRegionScore, type StoreSnapshot } from './cluster-snapshot.js';
import { checkLeaderTarget, checkLongTermPeerTarget, checkPeerTarget } from './filters.js';
import { breaksIsolation, computeDistinctScore, getLocationLabels } from './isolation.js';
import type { SchedulingRound } from './scheduler.js';

/** Returns the stores of a region's peers, excluding the store `except`. */
export function getRegionStores(round: SchedulingRound, report: RegionReport, { except = 0 } = {}): StoreSnapshot[] {
  const ids = report.region.peers.map(({ storeId }) => storeId).filter((storeId) => storeId !== except);
  return ids.map((id) => round.survey.store(id)).filter((store) => store !== undefined);
}

/**
 * Selects the store for a new peer of the region, or returns `null` if no store is suitable (PD:
 * `ReplicaStrategy.SelectStoreToAdd`).
 *
 * First finds the stores whose locations are best separated from the region's other replicas, including stores that are
 * temporarily unavailable. Then picks the emptiest of those stores that can accept a peer now. If all of them are
 * temporarily unavailable, PD waits instead of choosing a worse location.
 */
export function selectStoreToAdd(
  round: SchedulingRound,
  report: RegionReport,
  { replaces = 0 } = {},
): StoreSnapshot | null {
  const { survey, limits } = round;
  const others = getRegionStores(round, report, { except: replaces });
  const candidateStores = survey.stores.filter(
    (store) =>
      !report.region.peers.some(({ storeId }) => storeId === store.id) &&
      checkLongTermPeerTarget(store, survey) === null &&
      !breaksIsolation(store, { survey, others }),
  );
  const labels = getLocationLabels(survey);
  const best = Math.max(...candidateStores.map((store) => computeDistinctScore(labels, store, others)));
  const open = candidateStores
    .filter((store) => computeDistinctScore(labels, store, others) === best)
    .filter((store) => checkPeerTarget(store, { survey, limits }) === null);
  const score = (store: StoreSnapshot) => computeWeightedRegionScore(store, round.influences.get(store.id).sizeMib);
  return open.sort((a, b) => score(a) - score(b))[0] ?? null;
}

/**
 * Selects the store that takes over leadership when the peer on `from` is removed (PD:
 * `Builder.setTargetLeaderIfNotExist`). Returns the first store that has a healthy voter and accepts leaders, or `null`
 * if there is none.
 */
export function selectNextLeader(round: SchedulingRound, report: RegionReport, from: number): number | null {
  return listLeaderCandidates(round, report, from)[0]?.id ?? null;
}

/**
 * Selects the store for a region's next leader when the current leader's store is being drained. Picks the store with
 * the fewest leaders, so that no single store receives all the moved leaders (PD: `RuleChecker`).
 */
export function selectStoreWithFewestLeaders(
  round: SchedulingRound,
  report: RegionReport,
  from: number,
): number | null {
  const count = ({ id, totals }: StoreSnapshot) => totals.leaderCount + round.influences.get(id).leaders;
  return listLeaderCandidates(round, report, from).sort((a, b) => count(a) - count(b))[0]?.id ?? null;
}

/** Returns the stores that could take over leadership, sorted by ID. */
function listLeaderCandidates(round: SchedulingRound, report: RegionReport, from: number): StoreSnapshot[] {
  const lacking = [...report.pendingPeers, ...report.downPeers.map(({ peer }) => peer)].map(({ id }) => id);
  const voters = report.region.peers.filter(
    ({ id, storeId, role }) =>
      (role === 'Voter' || role === 'IncomingVoter') && storeId !== from && !lacking.includes(id),
  );
  const stores = voters.map(({ storeId }) => round.survey.store(storeId)).filter((store) => store !== undefined);
  return stores.filter((store) => checkLeaderTarget(store) === null).sort((a, b) => a.id - b.id);
}
