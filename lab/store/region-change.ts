import { getMemberRole } from '../raft/membership.js';
import type { ChangeStep, Entry, Membership, MembershipChange } from '../raft/types.js';
import type { PeerLocation, PeerMeta, PeerRole, RegionMeta } from './layout.js';

/** One change requested by PD. `add-voter` also promotes a learner, and `add-learner` also demotes a voter. */
export interface PeerChange {
  readonly kind: ChangeStep['kind'];
  readonly peer: PeerLocation;
}

/** The change to append to the region's log, or the reason for refusing it. */
export type ChangePlan =
  | { readonly ok: true; readonly change: MembershipChange }
  | { readonly ok: false; readonly why: string };

export interface ChangeRequest {
  readonly meta: RegionMeta;
  /** Peer ID of the leader that received the request. */
  readonly leader: number;
  /**
   * The requested peer changes. A single change is applied directly. Several changes start a joint Raft configuration,
   * and an empty list ends that configuration.
   */
  readonly changes: readonly PeerChange[];
}

/**
 * Validates PD's changes as TiKV does before proposing them to Raft (TiKV: `check_conf_change`).
 *
 * - A leader cannot remove itself, or demote itself in a single step.
 * - A joint change can demote a voter but cannot remove it directly.
 * - A store can have only one peer of a region.
 * - A joint change must affect at least one voter.
 */
export function planChange({ meta, leader, changes }: ChangeRequest): ChangePlan {
  const why = getRefusalReason({ meta, leader, changes });
  if (why !== undefined) return { ok: false, why };
  const added = changes.filter(({ kind, peer }) => kind !== 'remove' && findPeer(meta, peer.id) === undefined);
  const steps = changes.map(({ kind, peer }): ChangeStep => ({ kind, id: String(peer.id) }));
  return {
    ok: true,
    change: { steps, data: added.length > 0 ? encodePeerLocations(added.map(({ peer }) => peer)) : '' },
  };
}

/**
 * Returns the region after a membership change is applied, with roles taken from the Raft configuration. `conf_ver`
 * increases by one per changed peer, including when a joint configuration is exited.
 *
 * @param membership - The configuration in effect after `entry`.
 */
export function applyMembershipChange(meta: RegionMeta, entry: Entry, membership: Membership): RegionMeta {
  const peerLocations: PeerLocation[] = [...meta.peers, ...(entry.data === '' ? [] : decodePeerLocations(entry.data))];
  const moved = entry.change?.length || meta.peers.filter(isJoint).length;
  const peers = peerLocations.flatMap(({ id, storeId }): PeerMeta[] => {
    const role = getPeerRole(id, membership);
    return role === null ? [] : [{ id, storeId, role }];
  });
  return { ...meta, confVer: meta.confVer + moved, peers };
}

function getRefusalReason({ meta, leader, changes }: ChangeRequest): string | undefined {
  if (changes.length === 0) {
    const self = findPeer(meta, leader);
    return self?.role === 'DemotingVoter' ? 'ignore leave joint command that demoting leader' : undefined;
  }
  const isEntering = changes.length > 1;
  if (new Set(changes.map(({ peer }) => peer.storeId)).size < changes.length) return 'multiple changes of one store';
  if (isEntering && !changes.some((change) => isVoterChange(meta, change))) return 'no voter would change';
  for (const { kind, peer } of changes) {
    const known = findPeer(meta, peer.id);
    const onStore = meta.peers.find(({ storeId }) => storeId === peer.storeId);
    const isLeader = peer.id === leader;
    if (kind === 'remove' && isLeader) return 'ignore remove leader';
    if (kind === 'add-learner' && isLeader && !isEntering) return 'ignore demote leader';
    if (kind === 'remove' && isEntering && known?.role === 'Voter') return 'can not remove voter directly';
    if (kind !== 'remove' && onStore !== undefined && onStore.id !== peer.id) return 'store has a peer already';
    if (kind !== 'remove' && known !== undefined && known.storeId !== peer.storeId) return 'peer is on another store';
  }
  return undefined;
}

/** Checks whether a change adds or demotes a voter. A request with several changes must include one that does. */
function isVoterChange(meta: RegionMeta, { kind, peer }: PeerChange): boolean {
  const isVoter = findPeer(meta, peer.id)?.role === 'Voter';
  return kind === 'add-voter' ? !isVoter : kind === 'add-learner' && isVoter;
}

const ROLES = {
  voter: 'Voter',
  'incoming-voter': 'IncomingVoter',
  'demoting-voter': 'DemotingVoter',
  learner: 'Learner',
} as const;

function getPeerRole(id: number, membership: Membership): PeerRole | null {
  const role = getMemberRole(membership, String(id));
  if (role === 'leaving-voter') throw new Error(`peer ${id} would leave without having been demoted`);
  return role === null ? null : ROLES[role];
}

function isJoint({ role }: PeerMeta): boolean {
  return role === 'IncomingVoter' || role === 'DemotingVoter';
}

function findPeer({ peers }: RegionMeta, id: number): PeerMeta | undefined {
  return peers.find((peer) => peer.id === id);
}

function encodePeerLocations(peerLocations: readonly PeerLocation[]): string {
  return JSON.stringify(peerLocations.map(({ id, storeId }) => [id, storeId]));
}

function decodePeerLocations(data: string): PeerLocation[] {
  return (JSON.parse(data) as [number, number][]).map(([id, storeId]) => ({ id, storeId }));
}
