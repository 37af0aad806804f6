/* Types for a Raft group's membership, log and persisted state. */

/** The caller's name for one member of a Raft group, such as `1001` (a peer of a region) or `pd-0`. */
export type NodeId = string;

/**
 * The members of a group. Omitted fields are empty, so a group that never changed is just `{voters}`.
 *
 * If `outgoing` is present, the configuration is joint (Raft dissertation, section 4.3). Elections, commits and leases
 * then need a majority of both `voters` (the new half) *and* `outgoing` (the old half).
 */
export interface Membership {
  /**
   * The voting members. Empty on a member that joins a running group, until it receives the leader's first snapshot.
   */
  voters: NodeId[];
  /** Members that receive the log and snapshots, but do not vote or count towards quorum. */
  learners?: NodeId[];
  outgoing?: NodeId[];
  /** Members of `outgoing` that become learners when the joint configuration is exited. */
  learnersNext?: NodeId[];
}

/** One step of a membership change. `add-voter` also promotes a learner, and `add-learner` also demotes a voter. */
export interface ChangeStep {
  kind: 'add-voter' | 'add-learner' | 'remove';
  id: NodeId;
}

/**
 * A request to change a Raft group's members (raft-rs: `ConfChangeV2`). A single step is applied directly. Several
 * steps start a joint configuration, which needs a majority of both the old and the new voters. To end the joint
 * configuration, propose a change with no steps.
 */
export interface MembershipChange {
  steps: ChangeStep[];
  /** Extra data for the state machine, e.g. the store of a new peer. */
  data: string;
}

/** The configuration in effect from the entry at `index` onwards. */
export interface IndexedMembership {
  index: number;
  membership: Membership;
}

/**
 * One log entry. `data` is opaque text, and `change` contains the steps of a membership change. An entry with `''` as
 * data and no `change` is a leader's no-op, which must have no effect when applied.
 */
export interface Entry {
  term: number;
  index: number;
  data: string;
  change?: ChangeStep[];
}

/**
 * State that a member must persist. After a crash, `commit` may be stale, but `term` and `vote` must not be. A new
 * group starts at term 0.
 */
export interface HardState {
  term: number;
  vote: NodeId | null;
  commit: number;
}

/**
 * The applied state at `index`, with the membership configuration in effect at that point. `data` is opaque text
 * created by the caller.
 */
export interface Snapshot extends Membership {
  index: number;
  term: number;
  data: string;
}

/**
 * State restored from disk. A new group has term 0, a `null` vote, no entries, and a commit index equal to its snapshot
 * index or 0.
 */
export interface RaftRestored {
  hardState: HardState;
  /** Entries after `snapshot`, without gaps. */
  entries: Entry[];
  snapshot: Snapshot | null;
}
