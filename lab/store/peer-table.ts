import { isLeaderMessage } from './contacts.js';
import type { RegionPeer } from './region-peer.js';
import type { PeerMessage } from './store-frames.js';

/**
 * Describes whether the recipient of an incoming Raft message exists on this store.
 *
 * - `known`: the recipient exists.
 * - `stale`: the recipient was destroyed or never existed.
 * - `occupied`: this store has an older peer of the same region, which must be destroyed first.
 * - `unknown`: the recipient does not exist yet, and the sender is the region's leader.
 */
export type MessageAdmission =
  | { readonly kind: 'known'; readonly region: RegionPeer }
  | { readonly kind: 'occupied'; readonly region: RegionPeer }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'stale' };

/** A store's peers by region, plus the IDs of destroyed peers. */
export class PeerTable {
  readonly #byId: Map<number, RegionPeer>;
  readonly #gone: Map<number, number>;

  /** @param gone - ID of the last peer destroyed on this store, keyed by region ID. */
  constructor(peers: readonly RegionPeer[], gone: ReadonlyMap<number, number>) {
    this.#byId = new Map(peers.map((peer) => [peer.regionId, peer]));
    this.#gone = new Map(gone);
  }

  get all(): RegionPeer[] {
    return [...this.#byId.values()];
  }

  /** Peers that, as far as this store knows, are members of their regions. */
  get members(): RegionPeer[] {
    return this.all.filter(({ isMember }) => isMember);
  }

  get(regionId: number): RegionPeer | undefined {
    return this.#byId.get(regionId);
  }

  has(region: RegionPeer): boolean {
    return this.#byId.get(region.regionId) === region;
  }

  add(region: RegionPeer): void {
    this.#byId.set(region.regionId, region);
  }

  /** Removes a peer but remembers its ID, so that a late message cannot recreate it. */
  remove({ regionId, peerId }: RegionPeer): void {
    this.#byId.delete(regionId);
    this.#gone.set(regionId, peerId);
  }

  /**
   * Classifies an incoming message. Peer IDs increase within a region, so any peer older than the newest known one is
   * permanently gone.
   */
  admit(regionId: number, message: PeerMessage): MessageAdmission {
    const region = this.#byId.get(regionId);
    const to = Number(message.to);
    if (region?.peerId === to) return { kind: 'known', region };
    if (to <= (region?.peerId ?? this.#gone.get(regionId) ?? 0) || !isLeaderMessage(message)) return { kind: 'stale' };
    return region === undefined ? { kind: 'unknown' } : { kind: 'occupied', region };
  }
}
