import type { Peer, RegionReport } from '../../model.js';
import { addPeer, movePeer, promotePeer, removePeer, type Wish } from '../build.js';
import { type Fit, fitRegion } from '../fit.js';
import { distance, locationLabels } from '../isolation.js';
import type { Draft } from '../operator.js';
import { heir, leastLedHeir, storesOf, storeToAdd } from '../placement.js';
import { isHealthy, type Round } from '../scheduler.js';

/**
 * Checks a region against the default placement rule (PD: `rule_checker.go`), and returns one fix at a time. In order,
 * it looks for an extra peer, a missing peer, a peer on a Down or Offline store, a learner that should be a voter, and
 * a peer that could be better isolated.
 *
 * @returns `null` if the region satisfies the rule or nothing can be done now.
 */
export function checkRule(round: Round, report: RegionReport): Draft | null {
  const fit = fitRegion(round.survey, report);
  return (
    removeOrphan(round, { report, fit }) ??
    replaceByOrphan(round, { report, fit }) ??
    addMissing(round, { report, fit }) ??
    replaceDown(round, { report, fit }) ??
    replaceOffline(round, { report, fit }) ??
    promoteLearner({ report, fit }) ??
    improvePlace(round, { report, fit })
  );
}

interface Case {
  readonly report: RegionReport;
  readonly fit: Fit;
}

/** Removes an extra peer, but only once the others are healthy. Until then, it may be needed. */
function removeOrphan(round: Round, { report, fit }: Case): Draft | null {
  const [orphan] = fit.orphans;
  if (orphan === undefined || fit.kept.some((peer) => isAiling(report, peer))) return null;
  const wish = wishFor(report, 'remove-orphan-peer');
  return removePeer({ ...wish, kinds: [] }, { from: orphan.storeId, newLeader: heir(round, report, orphan.storeId) });
}

/** Replaces a down peer with a learner left by an earlier operator, instead of adding a new one. */
function replaceByOrphan(round: Round, { report, fit }: Case): Draft | null {
  const learner = fit.orphans.find((peer) => peer.role === 'Learner' && !isAiling(report, peer));
  const down = downPeer(round, { report, fit });
  if (learner === undefined || down === undefined) return null;
  return movePeer(wishFor(report, 'replace-down-peer-with-orphan-peer'), {
    from: down.storeId,
    to: { storeId: learner.storeId, peerId: learner.id },
    newLeader: heir(round, report, down.storeId),
    joint: jointOf(round),
  });
}

function addMissing(round: Round, { report, fit }: Case): Draft | null {
  if (fit.missing === 0) return null;
  const store = storeToAdd(round, report);
  const peerId = store === null ? null : round.peerId();
  if (store === null || peerId === null) return null;
  return addPeer(wishFor(report, 'add-rule-peer'), { storeId: store.id, peerId, role: 'Voter' });
}

function replaceDown(round: Round, { report, fit }: Case): Draft | null {
  const down = downPeer(round, { report, fit });
  return down === undefined ? null : replace(round, { report, peer: down, because: 'down' });
}

/**
 * Finds a peer that is down according to both the region's leader and PD. PD requires the store to have sent no
 * heartbeat for `max-store-down-time`.
 */
function downPeer({ survey }: Round, { report, fit }: Case): Peer | undefined {
  const isReported = ({ id }: Peer) => report.downPeers.some(({ peer }) => peer.id === id);
  return fit.kept.find((peer) => isReported(peer) && survey.store(peer.storeId)?.hearing === 'down');
}

function replaceOffline(round: Round, { report, fit }: Case): Draft | null {
  const leaving = fit.kept.find(({ storeId }) => round.survey.store(storeId)?.meta.state === 'Offline');
  return leaving === undefined ? null : replace(round, { report, peer: leaving, because: 'offline' });
}

function promoteLearner({ report, fit }: Case): Draft | null {
  const learner = fit.kept.find(({ role }) => role === 'Learner');
  return learner === undefined ? null : promotePeer(wishFor(report, 'fix-peer-role'), learner);
}

/**
 * Moves a peer to a better-isolated store (PD: `enable-location-replacement`). Does nothing while any peer is down or
 * pending.
 */
function improvePlace(round: Round, { report, fit }: Case): Draft | null {
  const { survey } = round;
  const labels = locationLabels(survey);
  if (labels.length === 0 || !survey.isOn('enable-location-replacement') || !isHealthy(report)) return null;
  const apart = ({ storeId }: Peer) => {
    const store = survey.store(storeId);
    return store === undefined ? 0 : distance(labels, store, storesOf(round, report, { except: storeId }));
  };
  const [worst] = [...fit.kept].sort((a, b) => apart(a) - apart(b));
  if (worst === undefined) return null;
  const store = storeToAdd(round, report, { replaces: worst.storeId });
  const gain = store === null ? 0 : distance(labels, store, storesOf(round, report, { except: worst.storeId }));
  return gain > apart(worst) ? moveTo(round, { report, peer: worst, desc: 'move-to-better-location' }) : null;
}

interface Replacement {
  readonly report: RegionReport;
  readonly peer: Peer;
  readonly because: 'down' | 'offline';
}

function replace(round: Round, { report, peer, because }: Replacement): Draft | null {
  const led = report.leader?.id === peer.id ? '-leader' : '';
  return moveTo(round, { report, peer, desc: `replace-rule-${because}${led}-peer` });
}

function moveTo(
  round: Round,
  { report, peer, desc }: Pick<Replacement, 'report' | 'peer'> & { readonly desc: string },
): Draft | null {
  const store = storeToAdd(round, report, { replaces: peer.storeId });
  const peerId = store === null ? null : round.peerId();
  if (store === null || peerId === null) return null;
  return movePeer(wishFor(report, desc), {
    from: peer.storeId,
    to: { storeId: store.id, peerId },
    newLeader: leastLedHeir(round, report, peer.storeId),
    joint: jointOf(round),
  });
}

function jointOf({ survey }: Round): 'on' | 'off' {
  return survey.isOn('enable-joint-consensus') ? 'on' : 'off';
}

function isAiling({ downPeers, pendingPeers }: RegionReport, { id }: Peer): boolean {
  return [...downPeers.map(({ peer }) => peer), ...pendingPeers].some((peer) => peer.id === id);
}

function wishFor(report: RegionReport, desc: string): Wish {
  return { desc, kinds: ['replica'], priority: 'repair', report };
}
