import type { RaftMember } from '../raft/member.js';
import type { PeerBody, PeerMessage } from './peer-messages.js';

export interface LinearizableReadsOptions {
  readonly raft: RaftMember;
  /** Returns the other current members of the group. */
  readonly listOtherMembers: () => readonly string[];
  readonly send: (to: string, body: PeerBody) => void;
  /** Monotonic clock. */
  readonly nowMs: () => number;
}

/**
 * How long the leader waits for a majority to answer a request to confirm its leadership. Older requests are discarded,
 * because any read that was waiting has been retried by then.
 */
const ROUND_EXPIRY_MS = 10_000;

interface ConfirmationRound {
  readonly term: number;
  readonly startedMs: number;
  readonly index: number;
  readonly agreed: Set<string>;
  readonly done: (confirmed: LeaderConfirmation) => void;
}

interface PendingRead {
  readonly id: number;
  readonly done: () => void;
  index: number | null;
}

/**
 * Confirmation by a majority, at some time after `askedAtMs`, that this member is the leader. All entries up to `index`
 * are committed.
 */
export interface LeaderConfirmation {
  readonly askedAtMs: number;
  readonly index: number;
}

/**
 * Linearizable reads, implemented as in etcd. The Raft leader confirms its leadership with all members, and a follower
 * queries the leader. Without a quorum there is no confirmation, so these reads hang.
 */
export class LinearizableReads {
  readonly #options: LinearizableReadsOptions;
  readonly #rounds = new Map<number, ConfirmationRound>();
  readonly #pending = new Map<number, PendingRead>();
  #next = 0;
  #readableTerm = -1;

  constructor(options: LinearizableReadsOptions) {
    this.#options = options;
  }

  /** Runs one leadership confirmation round. Never resolves if this member is not the leader or has no quorum. */
  confirm(): Promise<LeaderConfirmation> {
    const { raft, listOtherMembers, send, nowMs } = this.#options;
    const round = this.#next++;
    return new Promise((done) => {
      if (!this.#mayConfirm()) return;
      this.#rounds.set(round, {
        term: raft.term,
        startedMs: nowMs(),
        index: raft.commitIndex,
        agreed: new Set([raft.id]),
        done,
      });
      for (const name of listOtherMembers()) send(name, { kind: 'confirm', round, term: raft.term });
      // In a single-member group, this member alone is a majority, so the round can complete immediately.
      this.#close(round);
    });
  }

  /**
   * Resolves to `true` once this member's state is at least as recent as the group's was at the time of the call.
   * Resolves to `false` after `withinMs`.
   */
  waitForReadIndex(withinMs: number): Promise<boolean> {
    const id = this.#next++;
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#finish(id, () => resolve(false)), withinMs);
      const done = () => {
        clearTimeout(timer);
        resolve(true);
      };
      this.#pending.set(id, { id, done, index: null });
      this.#ask(id);
    });
  }

  /**
   * Retries pending reads against the current leader. Call this on every tick and after every change in the Raft group.
   */
  retry(): void {
    const { raft, nowMs } = this.#options;
    for (const [round, { term, startedMs }] of this.#rounds) {
      const over = raft.role !== 'leader' || raft.term !== term || nowMs() - startedMs > ROUND_EXPIRY_MS;
      if (over) this.#rounds.delete(round);
    }
    for (const { id, index, done } of this.#pending.values()) {
      if (index === null) this.#ask(id);
      else if (raft.appliedIndex >= index) this.#finish(id, done);
    }
  }

  handleMessage(message: PeerMessage): void {
    const { raft, send } = this.#options;
    if (message.kind === 'confirm' && raft.term === message.term && raft.leader === message.from) {
      send(message.from, { kind: 'confirmed', round: message.round, term: message.term });
    }
    if (message.kind === 'confirmed') this.#count(message);
    if (message.kind === 'read') {
      void this.confirm().then(({ index }) => send(message.from, { kind: 'read-at', id: message.id, index }));
    }
    if (message.kind === 'read-at') this.#settle(message.id, message.index);
  }

  /**
   * Checks whether this member is a leader that has committed an entry in its current term, which Raft requires for
   * linearizable reads. One non-null `raft.readIndex()` proves this for the rest of the term.
   */
  #mayConfirm(): boolean {
    const { raft } = this.#options;
    if (raft.readIndex() !== null) this.#readableTerm = raft.term;
    return raft.role === 'leader' && raft.term === this.#readableTerm;
  }

  #ask(id: number): void {
    const { raft, send } = this.#options;
    if (raft.role === 'leader') void this.confirm().then(({ index }) => this.#settle(id, index));
    else if (raft.leader !== null) send(raft.leader, { kind: 'read', id });
  }

  #count({ from, round, term }: { readonly from: string; readonly round: number; readonly term: number }): void {
    const open = this.#rounds.get(round);
    if (open === undefined || open.term !== term) return;
    open.agreed.add(from);
    this.#close(round);
  }

  /** Completes a confirmation round if a majority has confirmed this member's leadership. */
  #close(round: number): void {
    const open = this.#rounds.get(round);
    if (open === undefined || open.agreed.size * 2 <= this.#options.listOtherMembers().length + 1) return;
    this.#rounds.delete(round);
    open.done({ askedAtMs: open.startedMs, index: open.index });
  }

  #settle(id: number, index: number): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    pending.index = index;
    this.retry();
  }

  #finish(id: number, done: () => void): void {
    this.#pending.delete(id);
    done();
  }
}
