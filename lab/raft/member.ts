import type { Message } from './messages.js';
import type { Entry, HardState, IndexedMembership, Membership, MembershipChange, NodeId, Snapshot } from './types.js';

/*
 * Inputs and outputs of the Raft algorithm, which has no side effects. The caller provides the clock, disk, network and
 * state machine.
 */

export interface RaftOptions {
  id: NodeId;
  /**
   * The group's initial voters, including `id`. Empty for a member that joins a running group. Persisted state takes
   * precedence over this list.
   *
   * If membership will ever change, every initial voter must start with a snapshot at an index above 0. No log entry
   * records the initial voters, so a joining member can learn them only from a snapshot.
   */
  voters: NodeId[];
  /**
   * Election timeout in ticks. A follower without a leader starts an election after a random delay of one to two times
   * this value. Must be at least 3 and greater than `heartbeatTicks`.
   */
  electionTicks: number;
  heartbeatTicks: number;
  /** Returns a uniform random number in [0, 1). Tests use a seeded generator. */
  random: () => number;
  /**
   * Maximum number of log entries in one append message.
   *
   * @default 64
   */
  maxEntriesPerMessage?: number;
  /**
   * Number of entries before the snapshot index that stay in memory after compaction, so that a slightly lagging
   * follower does not need the snapshot. These entries are not persisted.
   *
   * @default 64
   */
  trailingEntries?: number;
  /**
   * Maximum ratio between the tick rates of two members. A higher value shortens the lease.
   *
   * @default 1.1
   */
  maxClockDrift?: number;
}

/**
 * A batch of work that the caller must do in this order:
 *
 * 1. Persist `snapshot`, `compacted`, `entries` and `hardState`, with fsync if `mustSync` is set.
 * 2. Send `messages`.
 * 3. Restore `snapshot` into the state machine.
 * 4. Apply `committed`.
 * 5. Call `advance()`.
 *
 * `step`, `tick` and `propose` may be called in between. `ready()` returns `null` until `advance()` is called.
 */
export interface Ready {
  /** The term, vote and commit index to persist. Present only if one of them changed. */
  hardState?: HardState;
  /** Entries to append. They replace any existing entries from `entries[0].index` onwards. */
  entries: Entry[];
  /** A snapshot from the leader, which replaces the whole log and the state machine. */
  snapshot?: Snapshot;
  /**
   * A local snapshot created by `compact`. It replaces the log up to its index and does not affect the state machine.
   */
  compacted?: Snapshot;
  /** Messages to send, but only after the fields above are durable. */
  messages: Message[];
  /** Entries to apply in order, after persisting and after restoring `snapshot`. Skip entries with `data === ''`. */
  committed: Entry[];
  /**
   * The resulting configuration for each entry in `committed` that has a `change`. It takes effect on this member at
   * `advance()`.
   */
  changes: IndexedMembership[];
  /**
   * True if the write needs an fsync. False if losing the write in a power failure is harmless, because only the commit
   * index moved or there is nothing to persist. Committing a membership change always needs an fsync. Without the
   * fsync, a power failure could restore the old configuration, in which an election may need the vote of a removed
   * member.
   */
  mustSync: boolean;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/**
 * Replication state of a follower.
 *
 * - `probe`: the leader is searching for the point where the logs match, one message at a time.
 * - `replicate`: the leader is streaming entries.
 * - `snapshot`: a snapshot is in flight.
 */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** A leader's view of one other member, voter or learner. */
export interface PeerProgress {
  /** Highest index known to be on the peer, or 0 if a new leader has not heard from it yet. */
  match: number;
  next: number;
  /** Highest index that the peer has reported as applied, or 0 if a new leader has not heard from it yet. */
  applied: number;
  /** True if the peer responded within the last `electionTicks`. */
  recentActive: boolean;
  state: ReplicationState;
}

/**
 * Result of proposing a log entry. On failure, `leader` names the member to ask instead. If `leader` is `null`, retry
 * later: no leader is known, or a leadership transfer is in progress.
 */
export type ProposeResult = { ok: true; index: number; term: number } | { ok: false; leader: NodeId | null };

export type TransferResult =
  | { ok: true }
  | { ok: false; reason: 'not-leader' | 'already-leader' | 'unknown-member' | 'not-voter' | 'transfer-in-progress' };

/**
 * Reason why a membership change is invalid for the current configuration.
 *
 * - `joint`: the joint configuration must be exited first.
 * - `not-joint`: there is no joint configuration to exit.
 * - `no-effect`: a member already has the role that a step would give it.
 * - `repeated-member`: two steps name the same member.
 * - `no-voter-left`: the change would remove the last voter.
 */
export type ChangeRefusal = 'joint' | 'not-joint' | 'no-effect' | 'repeated-member' | 'no-voter-left';

/**
 * Result of proposing a membership change.
 *
 * - `not-ready`: no entry from this leader's term is committed, or an earlier change may not be applied yet. Retry
 *   later.
 * - `no-snapshot`: the log has never been truncated, so a joining member would get no snapshot. See
 *   `RaftOptions.voters`.
 */
export type ChangeResult =
  | { ok: true; index: number; term: number }
  | { ok: false; reason: 'not-leader' | 'transfer-in-progress' | 'not-ready' | 'no-snapshot' | ChangeRefusal };

/**
 * The interface of `RaftNode` (node.ts), created with `new RaftNode(options, restored)`.
 *
 * Drive `tick()` from a monotonic clock. After a pause (SIGSTOP, a busy loop), replay all missed ticks *before* calling
 * `step`, `leaseValid` or `readIndex`, so that a leader does not trust an expired lease.
 */
export interface RaftMember {
  readonly id: NodeId;
  readonly role: Role;
  readonly leader: NodeId | null;
  readonly term: number;
  readonly commitIndex: number;
  /** Index of the last entry that the caller has applied and then confirmed by calling `advance()`. */
  readonly appliedIndex: number;
  readonly lastIndex: number;
  /** Index of the latest snapshot, or 0 if there is none. */
  readonly snapshotIndex: number;
  /**
   * Index up to which the log is truncated. A peer that has not replicated the log this far needs a snapshot, and TiKV
   * reports it as a pending (lagging) peer.
   */
  readonly truncatedIndex: number;
  /**
   * The configuration in effect on this member, from the last applied change or installed snapshot. Lagging members may
   * be one or more changes behind.
   */
  readonly membership: Membership;
  tick(): void;
  step(message: Message): void;
  /**
   * Proposes a log entry. The proposal has succeeded once an entry with both the returned index and the returned term
   * appears in `Ready.committed`. Throws if `data` is `''`.
   */
  propose(data: string): ProposeResult;
  /**
   * Proposes a membership change. The change is complete when it appears in `Ready.committed` with the returned index
   * and term. `Ready.changes` then contains the new configuration. Further changes are refused until this member has
   * applied the change. If the change removes the leader from the voters, the leader notifies the other members and
   * steps down when it applies the change.
   *
   * Members that have not yet learned of a removal may still need the removed member's vote. Keep that member running
   * until `progress()` shows that all remaining members have applied the removal, and never reuse its name.
   */
  proposeChange(change: MembershipChange): ChangeResult;
  /**
   * Transfers leadership to a voter. The target cannot be a learner, or a member that is only among the old voters of a
   * joint configuration.
   */
  transferLeader(to: NodeId): TransferResult;
  /**
   * Returns the next batch of work, or `null` if there is no work or `advance()` has not been called for the previous
   * batch.
   */
  ready(): Ready | null;
  advance(): void;
  /**
   * Truncates the log up to `upTo`, which must already be applied. `data` is the applied state at that index. The next
   * call to `ready()` returns the resulting snapshot in `compacted`.
   */
  compact(upTo: number, data: string): void;
  /** Reports that the transport lost messages to `peer`. */
  reportUnreachable(peer: NodeId): void;
  /**
   * Starts an election now, beginning with a pre-vote. Ignored on a leader, and while a leader's lease may still be
   * valid.
   */
  campaign(): void;
  /**
   * Checks whether this member is the leader with a valid lease, so that no other leader can exist. This is not
   * sufficient for a read. See `readIndex`.
   */
  leaseValid(): boolean;
  /**
   * Returns the index that the state machine must apply before serving a read, or `null` if this member cannot serve
   * reads now.
   */
  readIndex(): number | null;
  /** Returns each peer's replication progress. Empty unless this member is the leader. */
  progress(): Map<NodeId, PeerProgress>;
}
