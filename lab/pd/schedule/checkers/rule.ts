import type { Peer, RegionReport } from '../../model.js';
import { addPeer, type DraftBase, movePeer, promotePeer, removePeer } from '../build.js';
import { type Fit, fitRegion } from '../fit.js';
import { computeDistinctScore, getLocationLabels } from '../isolation.js';
import type { OperatorDraft } from '../operator.js';
import { getRegionStores, selectNextLeader, selectStoreToAdd, selectStoreWithFewestLeaders } from '../placement.js';
import { isHealthy, type SchedulingRound } from '../scheduler.js';

/**
 * Checks a region against the default placement rule (PD: `rule_checker.go`), and returns one fix at a time. In order,
 * it looks for an extra peer, a missing peer, a peer on a Down or Offline store, a learner that should be a voter, and
 * a peer that could be better isolated.
 *
 * @returns `null` if the region satisfies the rule or nothing can be done now.
 */
export function checkRule(round: SchedulingRound, report: RegionReport): OperatorDraft | null {
  const fit = fitRegion(round.survey, report);
  return (
    removeOrphan(round, { report, fit }) ??
    replaceByOrphan(round, { report, fit }) ??
    addMissingPeer(round, { report, fit }) ??
    replaceDownPeer(round, { report, fit }) ??
    replaceOfflinePeer(round, { report, fit }) ??
    promoteLearner({ report, fit }) ??
    improveIsolation(round, { report, fit })
  );
}

interface RegionFitContext {
  readonly report: RegionReport;
  readonly fit: Fit;
}

/**
 * Removes an extra peer, but only once the region's other peers are healthy. Until then, the extra peer may be needed.
 */
function removeOrphan(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  const [orphan] = fit.orphans;
  if (orphan === undefined || fit.kept.some((peer) => isDownOrPending(report, peer))) return null;
  const operatorSpec = buildRepairDraftBase(report, 'remove-orphan-peer');
  return removePeer(
    { ...operatorSpec, kinds: [] },
    { from: orphan.storeId, newLeader: selectNextLeader(round, report, orphan.storeId) },
  );
}

/** Replaces a down peer with a spare learner from an unfinished replica move, instead of adding a new peer. */
function replaceByOrphan(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  const learner = fit.orphans.find((peer) => peer.role === 'Learner' && !isDownOrPending(report, peer));
  const down = findDownPeer(round, { report, fit });
  if (learner === undefined || down === undefined) return null;
  return movePeer(buildRepairDraftBase(report, 'replace-down-peer-with-orphan-peer'), {
    from: down.storeId,
    to: { storeId: learner.storeId, peerId: learner.id },
    newLeader: selectNextLeader(round, report, down.storeId),
    joint: getJointMode(round),
  });
}

function addMissingPeer(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  if (fit.missing === 0) return null;
  const store = selectStoreToAdd(round, report);
  const peerId = store === null ? null : round.allocatePeerId();
  if (store === null || peerId === null) return null;
  return addPeer(buildRepairDraftBase(report, 'add-rule-peer'), { storeId: store.id, peerId, role: 'Voter' });
}

function replaceDownPeer(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  const down = findDownPeer(round, { report, fit });
  return down === undefined ? null : replacePeer(round, { report, peer: down, because: 'down' });
}

/**
 * Finds a peer that is down according to both the region's leader and PD. PD considers a peer down once its store has
 * sent no heartbeat for `max-store-down-time`.
 */
function findDownPeer({ survey }: SchedulingRound, { report, fit }: RegionFitContext): Peer | undefined {
  const isReported = ({ id }: Peer) => report.downPeers.some(({ peer }) => peer.id === id);
  return fit.kept.find((peer) => isReported(peer) && survey.store(peer.storeId)?.hearing === 'down');
}

function replaceOfflinePeer(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  const leaving = fit.kept.find(({ storeId }) => round.survey.store(storeId)?.meta.state === 'Offline');
  return leaving === undefined ? null : replacePeer(round, { report, peer: leaving, because: 'offline' });
}

function promoteLearner({ report, fit }: RegionFitContext): OperatorDraft | null {
  const learner = fit.kept.find(({ role }) => role === 'Learner');
  return learner === undefined ? null : promotePeer(buildRepairDraftBase(report, 'fix-peer-role'), learner);
}

/**
 * Moves a peer to a store that spreads the region's replicas over more locations, such as zones or racks (PD:
 * `enable-location-replacement`). Does nothing while any peer is down or pending.
 */
function improveIsolation(round: SchedulingRound, { report, fit }: RegionFitContext): OperatorDraft | null {
  const { survey } = round;
  const labels = getLocationLabels(survey);
  if (labels.length === 0 || !survey.isEnabled('enable-location-replacement') || !isHealthy(report)) return null;
  const apart = ({ storeId }: Peer) => {
    const store = survey.store(storeId);
    return store === undefined
      ? 0
      : computeDistinctScore(labels, store, getRegionStores(round, report, { except: storeId }));
  };
  const [worst] = [...fit.kept].sort((a, b) => apart(a) - apart(b));
  if (worst === undefined) return null;
  const store = selectStoreToAdd(round, report, { replaces: worst.storeId });
  const gain =
    store === null ? 0 : computeDistinctScore(labels, store, getRegionStores(round, report, { except: worst.storeId }));
  return gain > apart(worst) ? moveToBestStore(round, { report, peer: worst, desc: 'move-to-better-location' }) : null;
}

interface Replacement {
  readonly report: RegionReport;
  readonly peer: Peer;
  readonly because: 'down' | 'offline';
}

function replacePeer(round: SchedulingRound, { report, peer, because }: Replacement): OperatorDraft | null {
  const led = report.leader?.id === peer.id ? '-leader' : '';
  return moveToBestStore(round, { report, peer, desc: `replace-rule-${because}${led}-peer` });
}

function moveToBestStore(
  round: SchedulingRound,
  { report, peer, desc }: Pick<Replacement, 'report' | 'peer'> & { readonly desc: string },
): OperatorDraft | null {
  const store = selectStoreToAdd(round, report, { replaces: peer.storeId });
  const peerId = store === null ? null : round.allocatePeerId();
  if (store === null || peerId === null) return null;
  return movePeer(buildRepairDraftBase(report, desc), {
    from: peer.storeId,
    to: { storeId: store.id, peerId },
    newLeader: selectStoreWithFewestLeaders(round, report, peer.storeId),
    joint: getJointMode(round),
  });
}

function getJointMode({ survey }: SchedulingRound): 'on' | 'off' {
  return survey.isEnabled('enable-joint-consensus') ? 'on' : 'off';
}

function isDownOrPending({ downPeers, pendingPeers }: RegionReport, { id }: Peer): boolean {
  return [...downPeers.map(({ peer }) => peer), ...pendingPeers].some((peer) => peer.id === id);
}

function buildRepairDraftBase(report: RegionReport, desc: string): DraftBase {
  return { desc, kinds: ['replica'], priority: 'repair', report };
}
