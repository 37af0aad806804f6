import type { RaftOptions, Ready } from '../../../lab/raft/member.js';
import type { Message } from '../../../lab/raft/messages.js';
import { QuorumConfig } from '../../../lab/raft/quorum.js';
import type { NodeId, RaftRestored } from '../../../lab/raft/types.js';
import type { ViolationKind } from './checker.js';
import { InspectableNode } from './inspectable-node.js';
import type { MemberBehaviour } from './member.js';

/**
 * A deliberately broken implementation that the checker must detect. It does not count as detected if it only fails one
 * of its own internal assertions.
 */
export interface Mutant extends Partial<MemberBehaviour> {
  Node?: typeof InspectableNode;
  options?: Partial<RaftOptions>;
}

/** A deliberately buggy node that votes for every candidate, even twice in the same term. */
class VotesTwice extends InspectableNode {
  override step(message: Message): void {
    if (message.type === 'vote' && message.term === this.core.term && this.role !== 'leader') this.core.vote = null;
    super.step(message);
  }
}

/** A deliberately buggy node that treats every candidate's log as up to date. */
class VotesForOldLogs extends InspectableNode {
  override step(message: Message): void {
    const best = { lastTerm: Number.MAX_SAFE_INTEGER, lastIndex: Number.MAX_SAFE_INTEGER };
    super.step(message.type === 'vote' || message.type === 'pre-vote' ? { ...message, ...best } : message);
  }
}

/**
 * A deliberately buggy node that votes for a new leader straight after restarting, while the old leader's lease still
 * relies on this node not voting.
 */
class ForgetsPromise extends InspectableNode {
  constructor(options: RaftOptions, restored: RaftRestored) {
    super(options, restored);
    this.core.sinceLeader = options.electionTicks;
  }
}

/**
 * A deliberately buggy leader that starts its lease when a heartbeat's reply arrives, instead of when the heartbeat was
 * sent.
 */
class StartsLeaseOnReply extends InspectableNode {
  override step(message: Message): void {
    super.step(message.type === 'heartbeat-reply' ? { ...message, sentAt: this.core.now } : message);
  }
}

/**
 * A deliberately buggy node that serves reads whenever it believes it is the leader, without checking that it still has
 * a quorum.
 */
class NoCheckQuorum extends InspectableNode {
  override tick(): void {
    for (const peer of this.core.peers.values()) peer.heardAt = this.core.now;
    super.tick();
  }

  override leaseValid(): boolean {
    return this.role === 'leader' && this.core.log.commit >= this.core.readsFrom;
  }

  override readIndex(): number | null {
    return this.leaseValid() ? this.commitIndex : null;
  }
}

/**
 * A deliberately buggy node that, on becoming leader, serves reads at its current commit index before it has committed
 * an entry in its own term.
 */
class ReadsTooEarly extends InspectableNode {
  override leaseValid(): boolean {
    return this.withoutReadBarrier(() => super.leaseValid());
  }

  override readIndex(): number | null {
    return this.withoutReadBarrier(() => super.readIndex());
  }

  private withoutReadBarrier<T>(callback: () => T): T {
    const { readsFrom } = this.core;
    this.core.readsFrom = 0;
    const answer = callback();
    this.core.readsFrom = readsFrom;
    return answer;
  }
}

/** Runs `work` with the node's quorum configuration temporarily replaced. */
function withElectorate(
  node: { electorate: QuorumConfig },
  other: (real: QuorumConfig) => QuorumConfig,
  work: () => void,
): void {
  const real = node.electorate;
  const counted = other(real);
  node.electorate = counted;
  work();
  if (node.electorate === counted) node.electorate = real;
}

/**
 * A deliberately buggy node that, during a membership change (Raft joint consensus), commits entries with a majority of
 * the new voters only, ignoring the old voters.
 */
class CommitsByNewHalf extends InspectableNode {
  override step(message: Message): void {
    const newHalf = ({ membership: { voters } }: QuorumConfig) => new QuorumConfig({ voters });
    if (message.type !== 'append-reply') super.step(message);
    else withElectorate(this.core, newHalf, () => super.step(message));
  }
}

/** A deliberately buggy quorum that counts learners' responses, although its size is based on the voters alone. */
class LearnerCountingElectorate extends QuorumConfig {
  override getQuorumValue(reachedBy: (voter: NodeId) => number): number {
    const need = (this.membership.voters.length >> 1) + 1;
    return this.members.map(reachedBy).sort((a, b) => b - a)[need - 1] ?? 0;
  }
}

class CommitsByLearners extends InspectableNode {
  override step(message: Message): void {
    if (message.type !== 'append-reply') super.step(message);
    else
      withElectorate(
        this.core,
        ({ membership }) => new LearnerCountingElectorate(membership),
        () => super.step(message),
      );
  }
}

/** A deliberately buggy node that remains leader after applying a change that removes it from the group. */
class LeadsAfterRemoval extends InspectableNode {
  override advance(): void {
    const { role, term, peers } = this.core;
    const kept = new Map(peers);
    super.advance();
    if (role !== 'leader' || this.core.term !== term || this.isVoter) return;
    this.core.role = 'leader';
    this.core.leader = this.id;
    this.core.peers = kept;
  }
}

/** A deliberately buggy node that does not sync the commit of a membership change to disk. */
class LeavesChangeUnsynced extends InspectableNode {
  override ready(): Ready | null {
    const { term, vote } = this.core.lastHardState;
    const ready = super.ready();
    if (!ready || ready.changes.length === 0 || ready.entries.length > 0 || ready.snapshot || ready.compacted)
      return ready;
    const isPromise = ready.hardState && (ready.hardState.term !== term || ready.hardState.vote !== vote);
    return isPromise ? ready : { ...ready, mustSync: false };
  }
}

/** A deliberately buggy node that ignores the commit index in vote messages. */
class IgnoresCommitInVotes extends InspectableNode {
  override step(message: Message): void {
    super.step('commitTerm' in message ? { ...message, commit: 0 } : message);
  }
}

/** A deliberately buggy node that stands for election before applying a committed membership change. */
class CampaignsBeforeApplying extends InspectableNode {
  override tick(): void {
    this.asIfApplied(() => super.tick());
  }

  override step(message: Message): void {
    this.asIfApplied(() => super.step(message));
  }

  private asIfApplied(work: () => void): void {
    const { log } = this.core;
    const { applied } = log;
    log.applied = Number.MAX_SAFE_INTEGER;
    work();
    log.applied = applied;
  }
}

export interface KnownMutant extends Mutant {
  /**
   * The kinds of violation that the checker may report for this deliberately buggy implementation when all checks run.
   */
  shows: ViolationKind[];
  /** True if this implementation's bug must be detectable from client responses alone. */
  clientsSee?: true;
  /**
   * The seed at which to start searching for this mutant's bug. Lower seeds are known not to expose the bug, as long as
   * the simulation is unchanged.
   */
  from?: number;
}

/** Deliberately broken Raft implementations, keyed by a description of their bug. */
export const MUTANTS = {
  'sends before its log is durable': {
    sync: 'never',
    shows: ['leader-lacks-committed', 'states-differ', 'stale-read', 'two-leaders', 'logs-differ', 'write-lost'],
    clientsSee: true,
  },
  'votes twice in a term': { Node: VotesTwice, shows: ['two-leaders'] },
  'votes for outdated logs': { Node: VotesForOldLogs, shows: ['leader-lacks-committed', 'states-differ'] },
  'votes right after a restart, while a lease may be active': {
    Node: ForgetsPromise,
    from: 164,
    shows: ['lease-broken', 'stale-read'],
  },
  'starts its lease at the heartbeat response': {
    Node: StartsLeaseOnReply,
    from: 78,
    shows: ['lease-broken', 'stale-read'],
    clientsSee: true,
  },
  'keeps its lease after voters may vote again': {
    options: { maxClockDrift: 0.5 },
    from: 78,
    shows: ['lease-broken', 'stale-read'],
  },
  'reads under its lease without asking for a majority': {
    Node: NoCheckQuorum,
    shows: ['lease-broken', 'stale-read'],
    clientsSee: true,
  },
  'reads before anything of its own term is committed': {
    Node: ReadsTooEarly,
    from: 28,
    shows: ['stale-read', 'not-linearizable'],
    clientsSee: true,
  },
  'serves a read before applying earlier commits': {
    answers: 'at-once',
    from: 26,
    shows: ['stale-read', 'not-linearizable'],
    clientsSee: true,
  },
  "acknowledges a write when another leader's entry was applied in its place": {
    acknowledges: 'any-entry',
    from: 55,
    shows: ['not-linearizable'],
    clientsSee: true,
  },
  'commits with only the new voters of a joint configuration': {
    Node: CommitsByNewHalf,
    from: 26,
    shows: ['leader-lacks-committed', 'states-differ', 'write-lost', 'stale-read', 'stuck'],
    clientsSee: true,
  },
  'counts learners towards a commit': {
    Node: CommitsByLearners,
    shows: ['leader-lacks-committed', 'states-differ', 'write-lost', 'stale-read', 'stuck'],
    clientsSee: true,
  },
  'remains leader after its removal': { Node: LeadsAfterRemoval, shows: ['outsider-stands'] },
  'stands for election with a committed change unapplied': {
    Node: CampaignsBeforeApplying,
    from: 130,
    shows: ['outsider-stands', 'two-leaders', 'leader-lacks-committed', 'states-differ', 'lease-broken'],
  },
  'leaves the commit of a change unsynced': { Node: LeavesChangeUnsynced, from: 142, shows: ['stuck'] },
  'ignores the commit index in votes': { Node: IgnoresCommitInVotes, from: 45, shows: ['stuck'] },
} satisfies Record<string, KnownMutant>;
