import type { RegionReport } from '../../model.js';
import { movePeer } from '../build.js';
import { computeWeightedRegionScore, type StoreSnapshot } from '../cluster-snapshot.js';
import { checkPeerSource, checkPeerTarget } from '../filters.js';
import { breaksIsolation, computeDistinctScore, getLocationLabels } from '../isolation.js';
import type { OperatorDraft } from '../operator.js';
import { getRegionStores, selectNextLeader } from '../placement.js';
import { listIdleRegions, type SchedulingRound } from '../scheduler.js';
import { isInJointState } from '../step.js';

/** The scheduler's name in PD. */
export const BALANCE_REGION = 'balance-region-scheduler';
/**
 * Multiplier for the size of replica moves in progress when comparing stores. A high value discourages another move
 * until those finish (PD: `influenceAmp`).
 */
const INFLUENCE_AMPLIFICATION = 100;
/**
 * Tolerated imbalance, as a fraction of the highest region count on any store (PD: `adjustRatio`). At least one region
 * is always tolerated.
 */
const TOLERANCE_RATIO = 0.005;

/**
 * Moves one peer from the fullest store to the emptiest suitable store (PD: `balance_region.go`). The region's replicas
 * must stay at least as well spread across zones, racks and hosts. Followers are moved before leaders.
 */
export function balanceRegions(round: SchedulingRound): OperatorDraft[] {
  const { survey, limits } = round;
  const byFullness = (a: StoreSnapshot, b: StoreSnapshot) =>
    getAdjustedRegionScore(round, b) - getAdjustedRegionScore(round, a);
  const sources = survey.stores.filter((store) => checkPeerSource(store, { survey, limits }) === null).sort(byFullness);
  for (const [index, source] of sources.entries()) {
    const emptier = sources.slice(index + 1).reverse();
    for (const report of listMovableRegions(round, source)) {
      const draft = buildMoveDraft(round, { report, source, targets: emptier });
      if (draft !== null) return [draft];
    }
  }
  return [];
}

/**
 * Returns the fully replicated regions on a store, in PD's order. Regions with a pending peer on the store come first,
 * and those led by the store come last.
 */
function listMovableRegions(round: SchedulingRound, { id }: StoreSnapshot): RegionReport[] {
  const maxReplicas = Number(round.survey.replication['max-replicas']);
  const here = listIdleRegions(round).filter(
    (report) =>
      report.downPeers.length === 0 &&
      !isInJointState(report) &&
      report.region.peers.length === maxReplicas &&
      report.region.peers.some(({ storeId }) => storeId === id),
  );
  const rank = (report: RegionReport) => {
    if (report.pendingPeers.some(({ storeId }) => storeId === id)) return 0;
    return report.leader?.storeId === id ? 2 : 1;
  };
  const whole = here.filter((report) => rank(report) === 0 || report.pendingPeers.length === 0);
  return whole.sort((a, b) => rank(a) - rank(b));
}

interface MoveCandidates {
  readonly report: RegionReport;
  readonly source: StoreSnapshot;
  /** Candidate stores, emptiest first. */
  readonly targets: readonly StoreSnapshot[];
}

function buildMoveDraft(round: SchedulingRound, { report, source, targets }: MoveCandidates): OperatorDraft | null {
  const target = targets.find(
    (store) => isValidTarget(round, { report, source, store }) && shouldMove(round, source, store),
  );
  const peerId = target === undefined ? null : round.allocatePeerId();
  if (target === undefined || peerId === null) return null;
  return movePeer(
    { desc: BALANCE_REGION, kinds: ['region'], priority: 'balance', report },
    {
      from: source.id,
      to: { storeId: target.id, peerId },
      newLeader: selectNextLeader(round, report, source.id),
      joint: round.survey.isEnabled('enable-joint-consensus') ? 'on' : 'off',
    },
  );
}

function isValidTarget(
  round: SchedulingRound,
  { report, source, store }: Pick<MoveCandidates, 'report' | 'source'> & { readonly store: StoreSnapshot },
): boolean {
  const { survey, limits } = round;
  if (report.region.peers.some(({ storeId }) => storeId === store.id)) return false;
  if (checkPeerTarget(store, { survey, limits }) !== null) return false;
  const others = getRegionStores(round, report, { except: source.id });
  const labels = getLocationLabels(survey);
  return (
    !breaksIsolation(store, { survey, others }) &&
    computeDistinctScore(labels, store, others) >= computeDistinctScore(labels, source, others)
  );
}

function getAdjustedRegionScore({ influences }: SchedulingRound, store: StoreSnapshot): number {
  return computeWeightedRegionScore(store, influences.get(store.id).sizeMib);
}

/** Checks whether moving a peer would improve the balance by size (PD: `solver.shouldBalance`). */
function shouldMove({ survey, influences }: SchedulingRound, source: StoreSnapshot, target: StoreSnapshot): boolean {
  const maxRegionCount = Math.max(...survey.stores.map(({ totals }) => totals.regionCount));
  const ratio = survey.getNumericSetting('tolerant-size-ratio') || Math.max(1, maxRegionCount * TOLERANCE_RATIO);
  const tolerance = Math.trunc(survey.averageRegionMib * ratio);
  const giving = -Math.abs(influences.get(source.id).sizeMib) * INFLUENCE_AMPLIFICATION - tolerance;
  const taking = Math.abs(influences.get(target.id).sizeMib) * INFLUENCE_AMPLIFICATION + tolerance;
  return computeWeightedRegionScore(source, giving) > computeWeightedRegionScore(target, taking);
}
