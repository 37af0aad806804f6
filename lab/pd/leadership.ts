import type { ClusterTimes } from '../../subjects/tikv/profiles.js';
import type { LeaderKey } from './state.js';

/** Inputs to a member's leadership decisions. Times come from the member's own monotonic clock. */
export interface LeadershipInput {
  readonly nowMs: number;
  readonly isRaftLeader: boolean;
  /** Name of the Raft leader, or `null` while the Raft group has none. */
  readonly raftLeader: string | null;
  readonly raftTerm: number;
  /**
   * The key that names the current PD leader and expires with that leader's lease. It reflects the Raft log entries
   * that this member has applied so far.
   */
  readonly key: LeaderKey | null;
}

/**
 * The change to the leader key that should be appended to the Raft log, if any. Only the Raft leader can append, so any
 * other member sends the change to the Raft leader.
 */
export type LeaderKeyAction =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'take'; readonly key: LeaderKey }
  | { readonly kind: 'leave'; readonly key: LeaderKey };

const NO_ACTION: LeaderKeyAction = { kind: 'nothing' };

export interface LeadershipOptions {
  readonly self: string;
  readonly times: Pick<ClusterTimes, 'pdLeaseMs' | 'pdElectionMs'>;
}

/**
 * PD leadership, implemented as a leased key on top of the Raft group (PD: `member.EmbeddedEtcdMember`,
 * `election.Lease`). Only the Raft leader tries to acquire the key, and only while no key exists.
 *
 * The key of a dead leader remains until its lease expires. A new Raft leader cannot know when the lease was last
 * renewed, so like etcd it waits for the full lease time plus one election timeout.
 *
 * A killed leader is therefore still reported as leader for the sum of three periods: the election (one to two times
 * `pdElectionMs`, randomised by Raft), `pdLeaseMs`, and another `pdElectionMs`. The total is 11 to 14 s in the `real`
 * timing profile, matching measurements of a real PD (11.3-12.8 s), and 20% of that in `fast`.
 */
export class Leadership {
  readonly #options: LeadershipOptions;
  #held: { readonly key: LeaderKey; readonly untilMs: number } | null = null;
  #raftTerm = -1;
  /** Expiry time of a leader key left by another member. Only the Raft leader tracks this time. */
  #othersUntilMs = 0;

  constructor(options: LeadershipOptions) {
    this.#options = options;
  }

  /**
   * Checks whether this member is serving as the PD leader. It stops serving as soon as another member becomes the Raft
   * leader. While there is no Raft leader, it serves until its lease expires.
   */
  isServing({ nowMs, isRaftLeader, raftLeader, key }: LeadershipInput): boolean {
    if (this.#held === null || key?.lease !== this.#held.key.lease || nowMs >= this.#held.untilMs) return false;
    return isRaftLeader || raftLeader === null;
  }

  /**
   * Returns the name of the PD leader according to the leader key. Returns `null` if there is no key, or if the key
   * names this member but this member has stopped serving as leader.
   */
  getReportedLeader(view: LeadershipInput): string | null {
    const holder = view.key?.member ?? null;
    return holder === this.#options.self && !this.isServing(view) ? null : holder;
  }

  /**
   * Returns the next change to the leader key. Call this on every tick and whenever the key or the Raft leader changes.
   */
  getNextKeyChange(view: LeadershipInput): LeaderKeyAction {
    this.#noticeTerm(view);
    const { key } = view;
    if (key === null) return view.isRaftLeader ? { kind: 'take', key: this.#newKey(view) } : NO_ACTION;
    if (this.isServing(view)) return NO_ACTION;
    if (key.member === this.#options.self) return { kind: 'leave', key };
    return view.isRaftLeader && view.nowMs >= this.#othersUntilMs ? { kind: 'leave', key } : NO_ACTION;
  }

  /** Records that this member acquired the leader key with a proposal made at `requestedAtMs`. */
  recordAcquired(key: LeaderKey, requestedAtMs: number): void {
    this.#held = { key, untilMs: requestedAtMs + this.#options.times.pdLeaseMs };
  }

  /** Extends the lease. A majority must have confirmed this member's leadership at some time after `requestedAtMs`. */
  renewLease(requestedAtMs: number): void {
    if (this.#held === null || requestedAtMs >= this.#held.untilMs) return;
    this.#held = { ...this.#held, untilMs: requestedAtMs + this.#options.times.pdLeaseMs };
  }

  #noticeTerm({ nowMs, isRaftLeader, raftTerm }: LeadershipInput): void {
    if (!isRaftLeader || raftTerm === this.#raftTerm) return;
    this.#raftTerm = raftTerm;
    const { pdLeaseMs, pdElectionMs } = this.#options.times;
    this.#othersUntilMs = nowMs + pdLeaseMs + pdElectionMs;
  }

  /**
   * Creates a leader key with a unique lease ID. Within a Raft term a member holds at most one lease at a time, so the
   * timestamp distinguishes its leases.
   */
  #newKey({ nowMs, raftTerm }: LeadershipInput): LeaderKey {
    return { member: this.#options.self, lease: `${this.#options.self}/${raftTerm}/${Math.floor(nowMs)}` };
  }
}
