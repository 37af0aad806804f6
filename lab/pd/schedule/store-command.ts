import type { Peer, RegionReport } from '../model.js';
import { findPeerOnStore, type PeerRef, type Step } from './step.js';

/** A command sent to a region's leader. An empty `changes` list exits the joint consensus state. */
export type Command =
  | { readonly kind: 'transfer-leader'; readonly peer: Peer; readonly peers: readonly Peer[] }
  | { readonly kind: 'change-peers'; readonly changes: readonly PeerChange[] };

/**
 * A membership change, using the names from raft-rs. `AddNode` also promotes a learner, and `AddLearnerNode` also
 * demotes a voter.
 */
export interface PeerChange {
  readonly type: 'AddNode' | 'RemoveNode' | 'AddLearnerNode';
  readonly peer: Peer;
}

/** A command addressed to the store of the region's leader, with the region epoch known to PD. */
export interface StoreCommand {
  readonly storeId: number;
  readonly regionId: number;
  readonly epoch: RegionReport['region']['epoch'];
  readonly target: Peer;
  readonly command: Command;
}

/** A stream for sending commands to a store. */
export interface StoreCommandStream {
  /** Sends a command. Does nothing if the stream has ended. */
  send(order: StoreCommand): void;
}

/** Builds the command for a step. Returns `null` if the region has no leader or the step's peers no longer exist. */
export function buildStoreCommand(step: Step, report: RegionReport): StoreCommand | null {
  const { region, leader } = report;
  const command = buildStepCommand(step, report);
  if (leader === null || command === null) return null;
  return { storeId: leader.storeId, regionId: region.id, epoch: region.epoch, target: leader, command };
}

function buildStepCommand(step: Step, report: RegionReport): Command | null {
  switch (step.kind) {
    case 'transfer-leader':
      return buildTransferCommand(step, report);
    case 'add-learner':
      return buildChangePeersCommand({ type: 'AddLearnerNode', peer: toLearner(step) });
    case 'promote-learner':
      return buildChangePeersCommand({ type: 'AddNode', peer: toVoter(step) });
    case 'enter-joint':
      return buildChangePeersCommand(
        ...step.promote.map((peer) => ({ type: 'AddNode', peer: toVoter(peer) }) as const),
        ...step.demote.map((peer) => ({ type: 'AddLearnerNode', peer: toLearner(peer) }) as const),
      );
    case 'leave-joint':
      return buildChangePeersCommand();
    case 'remove-peer': {
      const peer = findPeerOnStore(report, step.storeId);
      return peer === undefined ? null : buildChangePeersCommand({ type: 'RemoveNode', peer });
    }
  }
}

function buildTransferCommand(
  { to, candidates }: Extract<Step, { kind: 'transfer-leader' }>,
  report: RegionReport,
): Command | null {
  const peer = findPeerOnStore(report, to);
  if (peer === undefined) return null;
  const peers = candidates.map((storeId) => findPeerOnStore(report, storeId)).filter((each) => each !== undefined);
  return { kind: 'transfer-leader', peer, peers };
}

function buildChangePeersCommand(...changes: readonly PeerChange[]): Command {
  return { kind: 'change-peers', changes };
}

function toVoter({ peerId, storeId }: PeerRef): Peer {
  return { id: peerId, storeId, role: 'Voter' };
}

function toLearner({ peerId, storeId }: PeerRef): Peer {
  return { id: peerId, storeId, role: 'Learner' };
}
