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
 * A Ready that the adapter is processing, with the indexes that the disk and state machine will have reached when it
 * finishes.
 */
export interface InFlight {
  durable: number;
  applied: number;
  changes: IndexedMembership[];
}

/** A message without its sender. `term` defaults to the member's current term. */
type OutgoingMessage<M> = M extends Message ? Omit<M, 'from' | 'term'> & { term?: number; from?: NodeId } : never;

/**
 * The state of one Raft member. The functions in neighbouring files implement its behaviour. Adapters see only
 * `RaftNode`.
 */
export class Core {
  readonly id: NodeId;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /**
   * Lease duration in leader ticks. Within the allowed clock drift, it is shorter than any follower's `electionTicks -
   * 1`.
   */
  readonly leaseTicks: number;
  readonly maxEntriesPerMessage: number;
  readonly trailingEntries: number;
  readonly random: () => number;
  readonly log: RaftLog;
  /** Configurations since the latest snapshot, starting with the snapshot's own. The last one is in effect. */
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
   * Ticks since this member last responded to a leader. While this is below `electionTicks`, the member refuses votes
   * in any term, because that leader's lease may depend on it. The value is not persisted, so after a restart it counts
   * from start-up.
   */
  sinceLeader: number;
  /** Votes received in this member's current campaign. */
  votes = new Map<NodeId, boolean>();
  /** True if the leader requested this campaign as part of a transfer. */
  handover = false;
  /** Replication progress of the other members. Used only by a leader. */
  peers = new Map<NodeId, Progress>();
  /**
   * Index of an entry from the leader's own term that must be committed before it serves reads. Used only by a leader.
   */
  readsFrom = 0;
  /**
   * Index that must be applied before the next membership change, because an earlier change may be at or before it.
   * Used only by a leader.
   */
  changesFrom = 0;
  transfer: Transfer | null = null;
  outbox: Message[] = [];
  /** Snapshot to include in the next Ready. */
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

  /** Completes a draft in place and queues it as a message. The caller must not reuse the draft. */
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
