import type { PeerLocation } from './layout.js';
import type { PeerMessage } from './store-frames.js';

/**
 * Tracks when this peer last heard from the other peers of its region, and which stores they are on. Times are
 * monotonic milliseconds.
 */
export interface Contacts {
  /** Records an incoming message. */
  recordMessage(message: PeerMessage, fromStore: number): void;
  /** Records which store another peer is on, even though no message has arrived from that peer. */
  recordPeerStore(peerId: string, storeId: number): void;
  /** Sets the time of last contact to now for each given peer that has no recorded time yet. */
  markActiveIfNew(peers: readonly PeerLocation[]): void;
  /**
   * Sets the time of last contact to now for all the given peers. A new leader does this because it cannot know how
   * long any of them has been unresponsive.
   */
  markAllActive(peers: readonly PeerLocation[]): void;
  /** Returns the milliseconds since the peer's last message. */
  silentMs(peerId: number): number;
  /** Returns the milliseconds since the last message from a leader. */
  leaderlessMs(): number;
  /** Resets `leaderlessMs()` to zero. Called while this peer is itself the leader. */
  recordOwnLeadership(): void;
  /**
   * Maps peer IDs to store IDs, as learned from messages. May include peers that are not in this peer's copy of the
   * region's member list.
   */
  readonly places: ReadonlyMap<string, number>;
}

/** Creates a tracker of when this peer last heard from each other peer of its region. */
export function createContacts(monotonicMs: () => number): Contacts {
  const lastMessageAt = new Map<string, number>();
  const storeByPeer = new Map<string, number>();
  let ledAt = monotonicMs();
  const markAllActive = (peers: readonly PeerLocation[]) => {
    for (const { id } of peers) lastMessageAt.set(String(id), monotonicMs());
  };
  return {
    recordMessage(message, fromStore) {
      lastMessageAt.set(message.from, monotonicMs());
      storeByPeer.set(message.from, fromStore);
      if (isLeaderMessage(message)) ledAt = monotonicMs();
    },
    recordPeerStore: (peerId, storeId) => void storeByPeer.set(peerId, storeId),
    markActiveIfNew: (peers) => markAllActive(peers.filter(({ id }) => !lastMessageAt.has(String(id)))),
    markAllActive,
    silentMs: (peerId) => monotonicMs() - (lastMessageAt.get(String(peerId)) ?? monotonicMs()),
    leaderlessMs: () => monotonicMs() - ledAt,
    recordOwnLeadership() {
      ledAt = monotonicMs();
    },
    places: storeByPeer,
  };
}

/**
 * Checks whether the message is of a type that only a leader sends. Receiving one shows that the leader considers the
 * receiver a member of the region.
 */
export function isLeaderMessage({ type }: PeerMessage): boolean {
  return type === 'append' || type === 'heartbeat' || type === 'snapshot';
}
