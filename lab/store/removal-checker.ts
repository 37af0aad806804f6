import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { RegionPeer } from './region-peer.js';
import type { PeerMessage, RaftEnvelope } from './store-frames.js';

export interface RemovalCheckerOptions {
  readonly times: ClusterTimes;
  readonly send: (storeId: number, letter: RaftEnvelope) => void;
  readonly monotonicMs: () => number;
  /**
   * Called when a peer has had no leader for a long time and has received no removal notice. PD may know whether the
   * peer is still a member of its region.
   */
  readonly onLeaderMissing: (region: RegionPeer) => void;
}

/**
 * The protocol by which a peer learns that it was removed from its region. A peer must not decide on its own to destroy
 * itself, because its vote may be needed until every voter has applied the removal. Instead it asks the other peers
 * whether it is still a member, and the leader sends a removal notice once destroying the peer is safe. A peer that
 * finds no leader asks PD.
 */
export interface RemovalChecker {
  /**
   * Asks the other peers whether this peer is still a member of the region. Called on every tick, but asks only if this
   * peer has no leader or is missing from its own copy of the membership configuration.
   */
  checkMembershipIfDue(region: RegionPeer): void;
  /**
   * Asks the other peers immediately whether this peer is still a member. Used when a newer peer of the region is about
   * to be placed on this store.
   */
  checkMembershipNow(region: RegionPeer): void;
}

/**
 * Number of election timeouts without a leader before a peer asks PD whether it was removed. TiKV waits two hours,
 * which is far too long for a lab.
 */
const MAX_LEADERLESS_TIMEOUTS = 4;

/** Creates the checker through which a peer learns that it was removed from its region. */
export function createRemovalChecker({
  times,
  send,
  monotonicMs,
  onLeaderMissing,
}: RemovalCheckerOptions): RemovalChecker {
  const electionMs = times.raftElectionTicks * times.raftTickMs;
  const heartbeatMs = times.raftHeartbeatTicks * times.raftTickMs;
  const lastCheckedAt = new WeakMap<RegionPeer, number>();

  function checkMembershipNow(region: RegionPeer): void {
    const listed = region.meta.peers.map(({ id, storeId }) => [String(id), storeId] as const);
    const everybody = new Map([...region.contacts.places, ...listed]);
    everybody.delete(String(region.peerId));
    for (const [to, storeId] of everybody) {
      send(storeId, region.wrapMessage({ type: 'am-i-member', from: String(region.peerId), to }));
    }
  }

  return {
    checkMembershipNow,
    checkMembershipIfDue(region) {
      const { contacts } = region;
      if (region.isLeader) return contacts.recordOwnLeadership();
      const isOutside = region.isInitialized && !region.isMember;
      const leaderlessMs = contacts.leaderlessMs();
      if (!isOutside && leaderlessMs < electionMs) return;
      const sinceMs = monotonicMs() - (lastCheckedAt.get(region) ?? Number.NEGATIVE_INFINITY);
      if (sinceMs < (isOutside ? heartbeatMs : electionMs)) return;
      lastCheckedAt.set(region, monotonicMs());
      checkMembershipNow(region);
      if (leaderlessMs >= MAX_LEADERLESS_TIMEOUTS * electionMs) onLeaderMissing(region);
    },
  };
}

/**
 * Builds the leader's removal notice for a peer that asked whether it is still a member. Returns `null` if the asking
 * peer is a member or may still be needed, or if the local peer is not an up-to-date leader.
 *
 * A peer exists only after the membership change that added it has been applied. A leader that has applied all
 * committed entries has therefore seen that change, so if the peer is missing from the leader's configuration, the peer
 * must have been removed since.
 */
export function buildRemovalNotice(region: RegionPeer | undefined, message: PeerMessage): RaftEnvelope | null {
  if (region === undefined || !isConfirmedLeader(region)) return null;
  if (region.meta.peers.some(({ id }) => String(id) === message.from) || !region.isSettled) return null;
  return region.wrapMessage({ type: 'dismissed', from: String(region.peerId), to: message.from });
}

function isConfirmedLeader({ node }: RegionPeer): boolean {
  const readIndex = node.readIndex();
  return readIndex !== null && readIndex <= node.appliedIndex;
}
