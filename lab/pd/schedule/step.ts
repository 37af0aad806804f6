import type { Peer, PeerRole, RegionReport } from '../model.js';

/** Identifies a peer and its store. */
export interface PeerRef {
  readonly storeId: number;
  readonly peerId: number;
}

/** The peers that change roles in one joint consensus step. */
interface JointChange {
  readonly promote: readonly PeerRef[];
  readonly demote: readonly PeerRef[];
}

/** A single action that PD requests from a region's leader (PD: `operator.OpStep`). */
export type Step =
  /** Transfers leadership to store `to`. A transfer to any of `candidates` also counts as success. */
  | {
      readonly kind: 'transfer-leader';
      readonly from: number;
      readonly to: number;
      readonly candidates: readonly number[];
    }
  | ({ readonly kind: 'add-learner' } & PeerRef)
  | ({ readonly kind: 'promote-learner' } & PeerRef)
  | ({ readonly kind: 'enter-joint' } & JointChange)
  | ({ readonly kind: 'leave-joint' } & JointChange)
  | ({ readonly kind: 'remove-peer' } & PeerRef);

/** Returns all peers whose role changes. */
export const listChangedPeers = ({ promote, demote }: JointChange): readonly PeerRef[] => [...promote, ...demote];

/**
 * Checks whether the region report shows the step as finished. A step that adds or promotes a peer is not finished
 * while that peer is pending.
 */
export function isFinished(step: Step, report: RegionReport): boolean {
  switch (step.kind) {
    case 'transfer-leader':
      return report.leader !== null && [step.to, ...step.candidates].includes(report.leader.storeId);
    case 'add-learner':
      return hasRole(report, step, ['Learner']) && !isPending(report, step);
    case 'promote-learner':
      return hasRole(report, step, ['Voter']) && !isPending(report, step);
    case 'enter-joint':
      return hasEnteredJoint(step, report) && !step.promote.some((peer) => isPending(report, peer));
    case 'leave-joint':
      return (
        hasLeftJoint(step, report) && !isInJointState(report) && !step.promote.some((peer) => isPending(report, peer))
      );
    case 'remove-peer':
      return findPeerOnStore(report, step.storeId) === undefined;
  }
}

/** Returns how much the step has increased the region's `conf_ver` (membership version) so far. */
export function getConfVerIncrease(step: Step, report: RegionReport): number {
  switch (step.kind) {
    case 'transfer-leader':
      return 0;
    case 'add-learner':
      return Number(findPeerOnStore(report, step.storeId)?.id === step.peerId);
    case 'promote-learner':
      return Number(hasRole(report, step, ['Voter', 'IncomingVoter', 'DemotingVoter']));
    case 'enter-joint':
      return hasEnteredJoint(step, report) ? listChangedPeers(step).length : 0;
    case 'leave-joint':
      return hasLeftJoint(step, report) ? listChangedPeers(step).length : 0;
    case 'remove-peer':
      return Number(findPeerOnStore(report, step.storeId)?.id !== step.peerId);
  }
}

/** Returns the reason why the step can no longer run on this region, or `null` if it can (PD: `CheckInProgress`). */
export function validateStep(step: Step, report: RegionReport): string | null {
  switch (step.kind) {
    case 'transfer-leader':
      return isVoterOn(report, step.to) ? null : 'peer does not exist or is a learner';
    case 'add-learner': {
      const there = findPeerOnStore(report, step.storeId);
      if (there === undefined) return null;
      if (there.id !== step.peerId) return `peer ${there.id} is already in store ${step.storeId}`;
      return there.role === 'Learner' ? null : 'peer already is a voter';
    }
    case 'promote-learner':
      return hasPeer(report, step) ? null : 'peer does not exist';
    case 'enter-joint':
    case 'leave-joint':
      if (step.demote.some(({ storeId }) => storeId === report.leader?.storeId)) return 'cannot demote leader peer';
      return listChangedPeers(step).every((peer) => hasPeer(report, peer)) ? null : 'peer does not exist';
    case 'remove-peer':
      return report.leader?.storeId === step.storeId ? 'cannot remove leader peer' : null;
  }
}

/** Returns the target stores of a step, which must be alive for it to proceed. */
export function listTargetStores(step: Step): readonly number[] {
  switch (step.kind) {
    case 'transfer-leader':
    case 'remove-peer':
      return step.kind === 'transfer-leader' ? [step.to] : [];
    case 'add-learner':
    case 'promote-learner':
      return [step.storeId];
    case 'enter-joint':
    case 'leave-joint':
      return step.promote.map(({ storeId }) => storeId);
  }
}

export function findPeerOnStore({ region }: RegionReport, storeId: number): Peer | undefined {
  return region.peers.find((peer) => peer.storeId === storeId);
}

export function isVoterOn(report: RegionReport, storeId: number): boolean {
  const role = findPeerOnStore(report, storeId)?.role;
  return role !== undefined && role !== 'Learner';
}

export function isInJointState({ region }: RegionReport): boolean {
  return region.peers.some(({ role }) => role === 'IncomingVoter' || role === 'DemotingVoter');
}

function hasEnteredJoint({ promote, demote }: JointChange, report: RegionReport): boolean {
  return (
    promote.every((peer) => hasRole(report, peer, ['Voter', 'IncomingVoter'])) &&
    demote.every((peer) => hasRole(report, peer, ['Learner', 'DemotingVoter']))
  );
}

function hasLeftJoint({ promote, demote }: JointChange, report: RegionReport): boolean {
  return (
    promote.every((peer) => hasRole(report, peer, ['Voter'])) &&
    demote.every((peer) => hasRole(report, peer, ['Learner']))
  );
}

function hasRole(report: RegionReport, { storeId, peerId }: PeerRef, roles: readonly PeerRole[]): boolean {
  const there = findPeerOnStore(report, storeId);
  return there?.id === peerId && roles.includes(there.role);
}

function hasPeer(report: RegionReport, { storeId, peerId }: PeerRef): boolean {
  return findPeerOnStore(report, storeId)?.id === peerId;
}

function isPending({ pendingPeers }: RegionReport, { peerId }: PeerRef): boolean {
  return pendingPeers.some(({ id }) => id === peerId);
}
