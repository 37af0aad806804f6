import type { PeerProgress, ReplicationState } from './member.js';
import type { NodeId } from './types.js';

/**
 * Local references to the `Math` functions. Looking up a global is slow in the sandbox that runs the simulation tests.
 */
const { max } = Math;

/** Maximum number of unacknowledged entries that a leader sends to one follower. */
const MAX_INFLIGHT_ENTRIES = 512;

/** A leader's replication state for one other member. Times are in leader ticks. */
export class Progress {
  readonly id: NodeId;
  match = 0;
  applied = 0;
  next: number;
  state: ReplicationState = 'probe';
  /** Time of the last response of any kind. */
  heardAt: number;
  /** Time at which the latest acknowledged heartbeat was sent. The leader's lease is measured from this time. */
  leaseAt = Number.NEGATIVE_INFINITY;
  /**
   * True while the leader is waiting for the response to a probe, which is an append sent to find where the two logs
   * match. No further probe is sent in the meantime.
   */
  probing = false;
  /**
   * True if the peer has not acknowledged entries that were already sent. An append may have been lost, so the leader
   * sends an empty append to find out.
   */
  doubted = false;
  /** Highest commit index sent to the peer. */
  commitSent = 0;
  snapshotSentAt = 0;

  constructor({ id, next, now }: { id: NodeId; next: number; now: number }) {
    this.id = id;
    this.next = next;
    this.heardAt = now;
  }

  get hasRoom(): boolean {
    return this.next - this.match <= MAX_INFLIGHT_ENTRIES;
  }

  recordMatch(match: number): void {
    this.match = max(this.match, match);
    this.next = max(this.next, this.match + 1);
    this.probing = false;
  }

  /** Restarts replication from `next`, one message at a time. */
  becomeProbe(next: number): void {
    this.state = 'probe';
    this.next = max(next, this.match + 1);
    this.probing = false;
  }

  becomeReplicate(): void {
    if (this.state !== 'replicate') this.next = this.match + 1;
    this.state = 'replicate';
    this.probing = false;
  }

  becomeSnapshot(now: number): void {
    this.state = 'snapshot';
    this.snapshotSentAt = now;
  }

  /** Checks whether a rejection of `prevIndex` refers to the latest append, as opposed to a stale one. */
  isCurrentRejection(prevIndex: number): boolean {
    return this.state === 'probe' ? prevIndex === this.next - 1 : prevIndex > this.match;
  }

  view({ now, electionTicks }: { now: number; electionTicks: number }): PeerProgress {
    const { match, next, applied, state } = this;
    return { match, next, applied, state, recentActive: now - this.heardAt < electionTicks };
  }
}
