import type { Entry, NodeId, Snapshot } from './types.js';

/* Fields common to all Raft messages. */

interface Envelope {
  from: NodeId;
  to: NodeId;
  /**
   * The sender's term. In `pre-vote` and a granted `pre-vote-reply`, this is the term that the candidate wants to lead.
   */
  term: number;
}

/** The position of the last entry in a candidate's log. A voter rejects a candidate whose log is behind its own. */
export interface LogEnd {
  lastIndex: number;
  lastTerm: number;
}

/** An entry that the sender knows is committed. A receiver that has this entry can commit it too. */
export interface CommitPoint {
  commit: number;
  commitTerm: number;
}

/**
 * Asks whether the receiver would vote for the sender in a real election. A pre-vote does not change any member's term,
 * so a member that returns from a network partition cannot force a healthy leader to step down.
 */
export interface PreVote extends Envelope, LogEnd, CommitPoint {
  type: 'pre-vote';
}

export interface PreVoteReply extends Envelope, CommitPoint {
  type: 'pre-vote-reply';
  granted: boolean;
}

/**
 * A vote request. `handover` is true if the leader requested this election, in which case voters do not wait for its
 * lease to expire.
 */
export interface Vote extends Envelope, LogEnd, CommitPoint {
  type: 'vote';
  handover: boolean;
}

export interface VoteReply extends Envelope, CommitPoint {
  type: 'vote-reply';
  granted: boolean;
}

/**
 * A leader's request to append entries after the entry at (`prevIndex`, `prevTerm`). It also carries the leader's
 * commit index.
 */
export interface Append extends Envelope {
  type: 'append';
  prevIndex: number;
  prevTerm: number;
  entries: Entry[];
  commit: number;
}

/** Confirms that the follower's log matches the leader's up to and including `match`. */
export interface AppendAccepted extends Envelope {
  type: 'append-reply';
  outcome: 'appended';
  match: number;
}

/**
 * Rejects an append because the follower's entry at `prevIndex` is missing or has a different term from the leader's
 * entry at that index. The logs may match at (`hintIndex`, `hintTerm`), but not after it.
 */
export interface AppendRefused extends Envelope {
  type: 'append-reply';
  outcome: 'refused';
  prevIndex: number;
  hintIndex: number;
  hintTerm: number;
}

/**
 * A leader's heartbeat. `sentAt` is the leader's tick count when it sent the heartbeat. The reply echoes this value,
 * because the leader's lease is measured from the time of sending.
 */
export interface Heartbeat extends Envelope {
  type: 'heartbeat';
  commit: number;
  sentAt: number;
}

export interface HeartbeatReply extends Envelope {
  type: 'heartbeat-reply';
  sentAt: number;
  /** The sender's applied index. */
  applied: number;
}

/**
 * A message that carries a snapshot. The leader sends it when a follower needs entries that are no longer in the
 * leader's log.
 */
export interface InstallSnapshot extends Envelope {
  type: 'snapshot';
  snapshot: Snapshot;
}

/**
 * Tells the target of a leadership transfer to start an election now. `lastIndex` is the index of the leader's last log
 * entry, which the target already has.
 */
export interface TimeoutNow extends Envelope {
  type: 'timeout-now';
  lastIndex: number;
}

/** Notifies a leader from an older term that a newer term exists. */
export interface StaleTermNotice extends Envelope {
  type: 'outdated';
}

/** Any message between members. Messages are plain JSON, and the network may lose, duplicate, delay or reorder them. */
export type Message =
  | PreVote
  | PreVoteReply
  | Vote
  | VoteReply
  | Append
  | AppendAccepted
  | AppendRefused
  | Heartbeat
  | HeartbeatReply
  | InstallSnapshot
  | TimeoutNow
  | StaleTermNotice;
