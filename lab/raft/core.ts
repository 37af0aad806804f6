import { RaftLog } from './log.js';
import type { RaftOptions, Role } from './member.js';
import { pickMembership } from './membership.js';
import type { Message } from './messages.js';
import type { Progress } from './progress.js';
import { QuorumConfig } from './quorum.js';
import type { HardState, IndexedMembership, NodeId, RaftRestored, Snapshot } from './types.js';

/**
 * A leadership transfer in progress. `startedAt` is in ticks. `sent` is true if the target may have been told to start
 * an election.
 */
export interface Transfer {
  to: NodeId;
  startedAt: number;
  sent: boolean;
}

/**
 * A batch of work (`Ready`) that the caller is processing, with the log indexes that the disk and state machine will
 * have reached when the batch is done.
 */
export interface InFlight {
  durable: number;
  applied: number;
  changes: IndexedMembership[];
}

/** A message without its sender. `term` defaults to the member's current term. */
type OutgoingMessage<M> = M extends Message ? Omit<M, 'from' | 'term'> & { term?: number; from?: NodeId } : never;

/**
 * The state of one Raft member. The functions in neighbouring files implement its behaviour. Code outside this
 * directory sees only `RaftNode`.
 */
export class Core {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * Duration of the leader's lease, in the leader's ticks. As long as clock drift stays within the allowed limit, the
   * lease expires before any follower has counted `electionTicks - 1` of its own ticks.
   */
  readonly leaseTicks: number;
  readonly maxEntriesPerMessage: number;
  readonly trailingEntries: number;
  readonly random: () => number;
  readonly log: RaftLog;
  /**
   * Membership configurations since the latest snapshot, starting with the snapshot's own. The last one is in effect.
   */
  memberships: [IndexedMembership, ...IndexedMembership[]];
  electorate: QuorumConfig;

  term: number;
  vote: NodeId | null;
  role: Role = 'follower';
  leader: NodeId | null = null;
  /** Ticks since the start of this process. */
  now = 0;
  /** Ticks counted towards the next election, heartbeat or vote request retry. */
  elapsed = 0;
  timeout = 0;
  /**
   * Ticks since this member last heard from a leader. While this is below `electionTicks`, the member votes only in a
   * leadership transfer, because the leader's lease assumes that no other leader can be elected. The count is not
   * persisted, so it starts again after a restart.
   */
  sinceLeader: number;
  /** Votes received in the election or pre-vote that this member is currently running. */
  votes = new Map<NodeId, boolean>();
  /** True if the leader asked this member to start the current election, as part of a leadership transfer. */
  handover = false;
  /** Replication progress of the other members. Used only by a leader. */
  peers = new Map<NodeId, Progress>();
  /**
   * Index of the log entry that must be committed before the leader serves reads. The entry is from the leader's own
   * term. Used only by a leader.
   */
  readsFrom = 0;
  /**
   * Highest log index that may hold a pending membership change. The leader refuses new membership changes until it has
   * applied this index.
   */
  changesFrom = 0;
  transfer: Transfer | null = null;
  outbox: Message[] = [];
  /** Snapshot to pass to the caller in the next batch of work (`Ready`). */
  pending: { kind: 'install' | 'own'; snapshot: Snapshot } | null = null;
  inFlight: InFlight | null = null;
  lastHardState: HardState;

  constructor(options: RaftOptions, restored: RaftRestored) {
    checkOptions(options);
    this.id = options.id;
    this.electionTicks = options.electionTicks;
    this.heartbeatTicks = options.heartbeatTicks;
    this.leaseTicks = Math.floor((options.electionTicks - 1) / (options.maxClockDrift ?? 1.1));
    this.maxEntriesPerMessage = options.maxEntriesPerMessage ?? 64;
    this.trailingEntries = options.trailingEntries ?? 64;
    this.random = options.random;
    this.log = new RaftLog(restored);
    const membership = pickMembership(restored.snapshot ?? options);
    this.memberships = [{ index: this.log.base.index, membership }];
    this.electorate = new QuorumConfig(membership);
    this.term = restored.hardState.term;
    this.vote = restored.hardState.vote;
    this.sinceLeader = this.term === 0 ? this.electionTicks : 0;
    this.lastHardState = this.hardState;
    this.resetTimer();
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.commit };
  }

  /** True if this member is a voter in its current configuration. */
  get isVoter(): boolean {
    return this.electorate.voters.has(this.id);
  }

  /** Fills in the sender and term of `draft` in place and queues it for sending. The caller must not reuse `draft`. */
  send(draft: OutgoingMessage<Message>): void {
    draft.term ??= this.term;
    draft.from = this.id;
    this.outbox.push(draft as Message);
  }

  resetTimer(): void {
    this.elapsed = 0;
    this.timeout = this.electionTicks + Math.floor(this.random() * this.electionTicks);
  }
}

function checkOptions({ id, voters, electionTicks, heartbeatTicks }: RaftOptions): void {
  if (voters.length > 0 && !voters.includes(id)) {
    throw new RangeError(`member ${id} is not one of the voters ${voters.join(', ')}`);
  }
  if (heartbeatTicks < 1) throw new RangeError(`heartbeatTicks is ${heartbeatTicks}, must be at least 1`);
  if (electionTicks < 3 || electionTicks <= heartbeatTicks) {
    throw new RangeError(`electionTicks is ${electionTicks}, must be at least 3 and above heartbeatTicks`);
  }
}
