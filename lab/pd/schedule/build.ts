import type { Peer, RegionReport } from '../model.js';
import { normaliseKinds } from './kind.js';
import type { OperatorDraft } from './operator.js';
import { findPeerOnStore, isInJointState, type PeerRef, type Step } from './step.js';

/** Fields that the caller must supply when proposing a scheduling task. The functions below add the task's steps. */
export type DraftBase = Pick<OperatorDraft, 'desc' | 'kinds' | 'report' | 'priority'>;

/**
 * Proposes a PD scheduling operator that transfers leadership to the voter on store `to`. A transfer to any of
 * `candidates` also counts as success.
 */
export function transferLeader(
  spec: DraftBase,
  { to, candidates = [] }: { readonly to: number; readonly candidates?: readonly number[] },
): OperatorDraft {
  const from = spec.report.leader?.storeId ?? 0;
  const brief =
    candidates.length === 0
      ? `transfer leader: store ${from} to ${to}`
      : `evict leader: from store ${from} to one in [${candidates.join(' ')}], or to ${to} (for compatibility)`;
  return { ...spec, brief, steps: [{ kind: 'transfer-leader', from, to, candidates }] };
}

/**
 * Proposes a PD scheduling operator that adds a peer. A voter joins as a learner first, so that it does not count
 * towards quorum before it has its data.
 */
export function addPeer(spec: DraftBase, peer: PeerRef & { readonly role: 'Voter' | 'Learner' }): OperatorDraft {
  const { storeId, peerId, role } = peer;
  const steps: Step[] = [{ kind: 'add-learner', storeId, peerId }];
  if (role === 'Voter') steps.push({ kind: 'promote-learner', storeId, peerId });
  return { ...withRegionKind(spec), brief: `add peer: store [${storeId}]`, steps };
}

/** Proposes a PD scheduling operator that promotes an existing learner to voter. */
export function promotePeer(spec: DraftBase, { id, storeId }: Peer): OperatorDraft {
  const steps: Step[] = [{ kind: 'promote-learner', storeId, peerId: id }];
  return { ...withRegionKind(spec), brief: `promote peer: store [${storeId}]`, steps };
}

/**
 * Proposes a PD scheduling operator that removes the peer on store `from`. If that peer is the leader, leadership first
 * moves to `newLeader`.
 */
export function removePeer(
  spec: DraftBase,
  { from, newLeader }: { readonly from: number; readonly newLeader: number | null },
): OperatorDraft | null {
  const gone = findPeerOnStore(spec.report, from);
  const handOver = buildLeaderTransferSteps(spec.report, { from, newLeader });
  if (gone === undefined || handOver === null) return null;
  return {
    ...withRegionKind(spec, handOver),
    brief: `rm peer: store [${from}]`,
    steps: [...handOver, { kind: 'remove-peer', storeId: from, peerId: gone.id }],
  };
}

export interface MovePeerOptions {
  readonly from: number;
  readonly to: PeerRef;
  /** Store that takes over leadership if the moved peer is the leader, or `null` if no store can. */
  readonly newLeader: number | null;
  /**
   * Whether to use joint consensus (PD: `enable-joint-consensus`). `off` uses two simple membership changes instead of
   * a joint one.
   */
  readonly joint: 'on' | 'off';
}

/**
 * Proposes a PD scheduling operator that replaces the peer on store `from` with a new peer or an existing learner.
 * Returns `null` if the peer to replace is the leader and no other peer can take over leadership.
 */
export function movePeer(spec: DraftBase, { from, to, newLeader, joint }: MovePeerOptions): OperatorDraft | null {
  const old = findPeerOnStore(spec.report, from);
  const handOver = buildLeaderTransferSteps(spec.report, { from, newLeader });
  if (old === undefined || handOver === null) return null;
  const gone = { storeId: from, peerId: old.id };
  const hasPeer = findPeerOnStore(spec.report, to.storeId)?.id === to.peerId;
  const roles = { promote: [to], demote: [gone] };
  const exchange: Step[] =
    joint === 'on'
      ? [...handOver, { kind: 'enter-joint', ...roles }, { kind: 'leave-joint', ...roles }]
      : [{ kind: 'promote-learner', ...to }, ...handOver];
  return {
    ...withRegionKind(spec, handOver),
    brief: `mv peer: store [${from}] to [${to.storeId}]`,
    steps: [
      ...(hasPeer ? [] : [{ kind: 'add-learner', ...to } as const]),
      ...(old.role === 'Learner' ? [] : exchange),
      { kind: 'remove-peer', ...gone },
    ],
  };
}

/**
 * Proposes a PD scheduling operator that takes a region out of joint consensus, for use when the operator that began
 * the membership change no longer exists. A leader that is being demoted transfers leadership first.
 */
export function leaveJoint(spec: DraftBase, newLeader: number | null): OperatorDraft | null {
  const { report } = spec;
  if (!isInJointState(report)) return null;
  const withRole = (role: Peer['role']) =>
    report.region.peers.filter((peer) => peer.role === role).map(({ id, storeId }) => ({ storeId, peerId: id }));
  const roles = { promote: withRole('IncomingVoter'), demote: withRole('DemotingVoter') };
  const from = roles.demote.find(({ storeId }) => storeId === report.leader?.storeId)?.storeId ?? 0;
  const handOver = buildLeaderTransferSteps(report, { from, newLeader });
  if (handOver === null) return null;
  return {
    ...withRegionKind(spec, handOver),
    brief: 'leave joint state',
    steps: [...handOver, { kind: 'leave-joint', ...roles }],
  };
}

/**
 * Returns the step that moves leadership off store `from`, or no steps if the leader is on another store. Returns
 * `null` if a transfer is needed but no other store can take over.
 */
function buildLeaderTransferSteps(
  { leader }: RegionReport,
  { from, newLeader }: { readonly from: number; readonly newLeader: number | null },
): Step[] | null {
  if (leader?.storeId !== from) return [];
  return newLeader === null ? null : [{ kind: 'transfer-leader', from, to: newLeader, candidates: [] }];
}

function withRegionKind(spec: DraftBase, handOver: readonly Step[] = []): DraftBase {
  const moved = handOver.length === 0 ? [] : (['leader'] as const);
  return { ...spec, kinds: normaliseKinds([...spec.kinds, 'region', ...moved]) };
}
