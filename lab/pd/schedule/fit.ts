import type { Peer, RegionReport } from '../model.js';
import type { ClusterSnapshot } from './cluster-snapshot.js';
import { computeIsolationScore, getLocationLabels } from './isolation.js';

/** Result of matching a region's peers against the default placement rule (PD: `placement.FitRegion`). */
export interface Fit {
  /** Peers that count as replicas, up to the number that the rule requires. */
  readonly kept: readonly Peer[];
  readonly missing: number;
  /** Extra peers beyond the required number. */
  readonly orphans: readonly Peer[];
}

/**
 * Chooses which of a region's peers to keep as its replicas. In order, it prefers voters over learners, better-isolated
 * stores, healthy peers, and older peers.
 */
export function fitRegion(survey: ClusterSnapshot, report: RegionReport): Fit {
  const count = Number(survey.replication['max-replicas']);
  const peers = [...report.region.peers].sort(
    (a, b) => scorePeerHealth(report, b) - scorePeerHealth(report, a) || a.id - b.id,
  );
  const kept = pickBestPeerSet(survey, listCombinations(peers, count));
  return {
    kept,
    missing: Math.max(0, count - peers.length),
    orphans: peers.filter((peer) => !kept.includes(peer)),
  };
}

function pickBestPeerSet(survey: ClusterSnapshot, sets: readonly (readonly Peer[])[]): readonly Peer[] {
  const [only, ...more] = sets;
  if (more.length === 0) return only ?? [];
  const labels = getLocationLabels(survey);
  const getIsolationScore = (peers: readonly Peer[]) =>
    computeIsolationScore(
      labels,
      peers.map(({ storeId }) => survey.store(storeId)).filter((store) => store !== undefined),
    );
  const voters = (peers: readonly Peer[]) => peers.filter(({ role }) => role !== 'Learner').length;
  const better = (a: readonly Peer[], b: readonly Peer[]) =>
    voters(b) - voters(a) || getIsolationScore(b) - getIsolationScore(a);
  return [...sets].sort(better)[0] ?? [];
}

/** Returns all combinations of `count` peers, starting with those that include the earliest peers. */
function listCombinations(peers: readonly Peer[], count: number): (readonly Peer[])[] {
  if (peers.length <= count) return [peers];
  const [first, ...rest] = peers;
  if (first === undefined || count === 0) return [[]];
  return [...listCombinations(rest, count - 1).map((others) => [first, ...others]), ...listCombinations(rest, count)];
}

/** Scores a peer's health as 2 if healthy, 1 if pending and 0 if down. */
function scorePeerHealth({ downPeers, pendingPeers }: RegionReport, { id }: Peer): number {
  if (downPeers.some(({ peer }) => peer.id === id)) return 0;
  return pendingPeers.some((peer) => peer.id === id) ? 1 : 2;
}
