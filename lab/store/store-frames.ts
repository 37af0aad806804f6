import type { Message } from '../raft/messages.js';
import type { NodeId } from '../raft/types.js';
import type { ClientRequest } from './client-protocol.js';

/**
 * Asks whether the sender is still a member of the region. A peer sends this message if it has no leader or is missing
 * from its own copy of the membership configuration.
 */
export interface MembershipQuery {
  readonly type: 'am-i-member';
  readonly from: NodeId;
  readonly to: NodeId;
}

/** The leader's notice to a removed peer that its vote and responses are no longer needed. */
export interface RemovalNotice {
  readonly type: 'dismissed';
  readonly from: NodeId;
  readonly to: NodeId;
}

/** A message between the peers of a region. */
export type PeerMessage = Message | MembershipQuery | RemovalNotice;

/** A peer message with the region information needed to deliver it. */
export interface RaftEnvelope {
  readonly regionId: number;
  /**
   * The version (`conf_ver`) of the sender's current membership configuration. A leader sends messages only to members
   * of that configuration.
   */
  readonly confVer: number;
  readonly message: PeerMessage;
}

/** A frame that batches the messages of many regions from one store to another. */
export interface RaftFrame {
  readonly kind: 'raft';
  readonly fromStore: number;
  readonly letters: readonly RaftEnvelope[];
}

/** A network probe from another store, answered immediately with the same `seq`. */
export interface PingFrame {
  readonly kind: 'ping';
  readonly seq: number;
}

export interface PongFrame {
  readonly kind: 'pong';
  readonly seq: number;
}

/** Any frame received on a store's port. */
export type IncomingFrame = RaftFrame | PingFrame | ClientRequest;

/** Checks whether a JSON value is a valid frame for a store. The caller closes connections that send anything else. */
export function isIncomingFrame(message: unknown): message is IncomingFrame {
  if (typeof message !== 'object' || message === null) return false;
  const frame = message as Record<string, unknown>;
  switch (frame.kind) {
    case 'raft':
      return typeof frame.fromStore === 'number' && Array.isArray(frame.letters);
    case 'ping':
      return typeof frame.seq === 'number';
    case 'get':
      return isRequest(frame);
    case 'put':
      return isRequest(frame) && typeof frame.value === 'string';
    default:
      return false;
  }
}

function isRequest({ id, regionId, key }: Record<string, unknown>): boolean {
  return typeof id === 'number' && typeof regionId === 'number' && typeof key === 'string';
}
