import type { PeerProgress } from '../raft/member.js';
import type { PeerMeta, RegionMeta } from './layout.js';

/** A region leader's knowledge of its followers. */
export interface PeerHealthInput {
  readonly region: RegionMeta;
  /** The leader's own peer ID, which is excluded from the result. */
  readonly selfPeerId: number;
  /** Replication progress by peer ID. */
  readonly progress: ReadonlyMap<string, Pick<PeerProgress, 'match'>>;
  /** Index up to which the leader's log is truncated. */
  readonly truncatedIndex: number;
  /** Returns the milliseconds since this leader last received a message from the given peer. */
  readonly silentMs: (peerId: number) => number;
  readonly peerDownMs: number;
}

/** A peer that a region leader reports as down, and for how long. */
export interface DownPeer {
  readonly peer: PeerMeta;
  readonly downSeconds: number;
}

export interface PeerHealth {
  readonly pending: readonly PeerMeta[];
  readonly down: readonly DownPeer[];
}

/**
 * Returns the peers that a region leader reports to PD as pending or down. A peer is pending if it is too far behind to
 * catch up from the leader's log (TiKV: `matched` below the truncated index).
 *
 * A newly elected leader treats every follower as pending until that follower responds. A dead peer therefore becomes
 * pending after an election, but not while the leader stays the same. When a store dies, only the regions that it led
 * hold elections, so PD counts a pending peer for those regions only.
 */
export function getPeerHealth(question: PeerHealthInput): PeerHealth {
  const { region, selfPeerId, progress, truncatedIndex, silentMs, peerDownMs } = question;
  const others = region.peers.filter((peer) => peer.id !== selfPeerId);
  const isPending = (peer: PeerMeta) => (progress.get(String(peer.id))?.match ?? 0) < truncatedIndex;
  const down = others
    .map((peer) => ({ peer, silent: silentMs(peer.id) }))
    .filter(({ silent }) => silent >= peerDownMs)
    .map(({ peer, silent }) => ({ peer, downSeconds: Math.floor(silent / 1000) }));
  return { pending: others.filter(isPending), down };
}
