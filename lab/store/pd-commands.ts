import type { PeerLocation } from './layout.js';
import type { ChangePeerMessage, IncomingPeer, RegionHeartbeatResponse } from './pd-messages.js';
import type { PeerChange } from './region-change.js';

interface PdCommandTarget {
  readonly regionId: number;
  /** The version of the region's member list, as PD last saw it. */
  readonly confVer: number;
  readonly version: number;
  /** Peer ID of the leader according to PD. */
  readonly leader: number;
}

/** A scheduling command from PD, as received on the region heartbeat stream. */
export type PdCommand =
  /** Transfers leadership to any one of `targets`. */
  | (PdCommandTarget & { readonly kind: 'transfer leader'; readonly targets: readonly PeerLocation[] })
  /**
   * Changes the region's peers. A single change is applied directly. Several changes put the region into a joint Raft
   * configuration, and an empty list takes the region out of that configuration.
   */
  | (PdCommandTarget & { readonly kind: 'change peer'; readonly changes: readonly PeerChange[] });

/**
 * Extracts the command from a heartbeat response. Returns `null` for keep-alives and for operations that lab regions do
 * not support (split, merge).
 */
export function parsePdCommand(message: RegionHeartbeatResponse): PdCommand | null {
  const { region_id, region_epoch, target_peer, transfer_leader, change_peer, change_peer_v2 } = message;
  if (region_epoch === null || target_peer === null) return null;
  const to = {
    regionId: Number(region_id),
    confVer: Number(region_epoch.conf_ver),
    version: Number(region_epoch.version),
    leader: Number(target_peer.id),
  };
  if (change_peer_v2 !== null)
    return { ...to, kind: 'change peer', changes: change_peer_v2.changes.flatMap(parsePeerChange) };
  if (change_peer !== null) return { ...to, kind: 'change peer', changes: parsePeerChange(change_peer) };
  if (transfer_leader === null) return null;
  const { peer, peers } = transfer_leader;
  const targets = peers.length > 0 ? peers : [peer];
  return { ...to, kind: 'transfer leader', targets: targets.flatMap(parsePeerLocation) };
}

const CHANGE_KINDS = { AddNode: 'add-voter', AddLearnerNode: 'add-learner', RemoveNode: 'remove' } as const;

function parsePeerChange({ peer, change_type }: ChangePeerMessage): PeerChange[] {
  return parsePeerLocation(peer).map((peerLocation) => ({ kind: CHANGE_KINDS[change_type], peer: peerLocation }));
}

function parsePeerLocation(peer: IncomingPeer | null): PeerLocation[] {
  return peer === null ? [] : [{ id: Number(peer.id), storeId: Number(peer.store_id) }];
}
