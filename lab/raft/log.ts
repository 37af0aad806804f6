import type { CommitPoint, LogEnd } from './messages.js';
import type { Entry, RaftRestored, Snapshot } from './types.js';

/**
 * Local references to the `Math` functions. Looking up a global is slow in the sandbox that runs the simulation tests.
 */
const { max, min } = Math;

/**
 * A position in the log, given as an entry's index and term. The start of a range of entries is given as the position
 * of the entry just before that range, as in `RaftLog.base`.
 */
export interface LogPoint {
  index: number;
  term: number;
}

/** Result of merging a leader's entries. `lastIndex` is the last entry known to match the leader's log. */
export type MergeResult = { ok: true; lastIndex: number } | { ok: false; hint: LogPoint };

/**
 * The in-memory Raft log. It contains the entries after `base`, the latest snapshot, the commit index, and the indexes
 * that have been persisted and applied. The snapshot may be ahead of `base`, because the entries between the two are
 * retained for slow followers.
 */
export class RaftLog {
  /** Position of the entry just before the first entry that is still in memory. */
  base: LogPoint;
  snapshot: Snapshot | null;
  commit: number;
  /** Index of the last entry that has been passed to the caller to write to disk. */
  handed: number;
  /** Highest index known to be on disk. A leader's own log counts towards a majority only up to this index. */
  durable: number;
  /** Index of the last entry that has been passed to the caller to apply to the state machine. */
  delivered: number;
  applied: number;
  private entries: Entry[];

  constructor({ hardState, entries, snapshot }: RaftRestored) {
    this.base = { index: snapshot?.index ?? 0, term: snapshot?.term ?? 0 };
    this.snapshot = snapshot;
    this.entries = [...entries];
    this.commit = max(hardState.commit, this.base.index);
    this.handed = this.durable = this.lastIndex;
    this.delivered = this.applied = this.base.index;
    if (this.commit > this.lastIndex) {
      throw new Error(`log ends at ${this.lastIndex}, before the commit index ${this.commit}: entries are missing`);
    }
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  get committed(): CommitPoint {
    return { commit: this.commit, commitTerm: this.termAt(this.commit) ?? 0 };
  }

  get end(): LogEnd {
    const last = this.entries.at(-1);
    return { lastIndex: this.lastIndex, lastTerm: last?.term ?? this.base.term };
  }

  /** Returns the term of an entry, or `null` if it has been compacted or does not exist yet. */
  termAt(index: number): number | null {
    if (index === this.base.index) return this.base.term;
    return this.entries[index - this.base.index - 1]?.term ?? null;
  }

  /** Returns up to `limit` retained entries with `from <= index <= to`. */
  slice({ from, to, limit }: { from: number; to: number; limit?: number }): Entry[] {
    if (from > to) return [];
    const start = max(0, from - this.base.index - 1);
    const end = to - this.base.index;
    return this.entries.slice(start, limit === undefined ? end : min(end, start + limit));
  }

  /**
   * Checks whether a candidate's log is at least as recent as this one. A log that ends in an older term, or earlier in
   * the same term, may lack committed entries.
   */
  isUpToDate({ lastIndex, lastTerm }: LogEnd): boolean {
    const own = this.end;
    return lastTerm > own.lastTerm || (lastTerm === own.lastTerm && lastIndex >= own.lastIndex);
  }

  /** Appends an entry that this member created as leader. */
  push(entry: Entry): void {
    this.entries.push(entry);
  }

  /**
   * Merges a leader's entries into a follower's log, keeping matching entries and dropping conflicting ones. Throws if
   * that would drop committed entries.
   */
  merge({ prevIndex, prevTerm, entries }: { prevIndex: number; prevTerm: number; entries: Entry[] }): MergeResult {
    // An append that starts before `base` refers to entries that are already committed. It is safe to acknowledge
    // everything up to the commit index, because committed entries match the log of any later leader.
    if (prevIndex < this.base.index) return { ok: true, lastIndex: this.commit };
    if (this.termAt(prevIndex) !== prevTerm) {
      this.assertNotCommitted(prevIndex);
      return { ok: false, hint: this.findConflictByTerm({ index: min(prevIndex, this.lastIndex), term: prevTerm }) };
    }
    const fresh = entries.findIndex((entry) => this.termAt(entry.index) !== entry.term);
    if (fresh >= 0) this.replaceFrom(prevIndex + 1 + fresh, entries.slice(fresh));
    return { ok: true, lastIndex: prevIndex + entries.length };
  }

  /**
   * Returns the last retained entry at or before `index` whose term is at most `term`. The leader's and the follower's
   * logs cannot match beyond that entry.
   */
  findConflictByTerm({ index, term }: LogPoint): LogPoint {
    let at = index;
    while (at > this.base.index && (this.termAt(at) ?? 0) > term) at -= 1;
    return { index: at, term: this.termAt(at) ?? 0 };
  }

  commitTo(index: number): void {
    if (index > this.lastIndex) {
      throw new Error(`told to commit ${index}, but the log ends at ${this.lastIndex}: acknowledged entries were lost`);
    }
    this.commit = max(this.commit, index);
  }

  /**
   * Advances the commit index to an entry that another member reports as committed, provided that this log contains the
   * entry.
   */
  learnCommit({ commit, commitTerm }: CommitPoint): void {
    if (commit > this.commit && this.termAt(commit) === commitTerm) this.commit = commit;
  }

  /**
   * Records a snapshot of the applied state and compacts the log. Up to `trailing` entries before `snapshot.index` stay
   * in memory.
   */
  compact(snapshot: Snapshot, trailing: number): void {
    this.snapshot = snapshot;
    const index = max(this.base.index, snapshot.index - trailing);
    const term = this.termAt(index) ?? snapshot.term;
    this.entries.splice(0, index - this.base.index);
    this.base = { index, term };
  }

  /** Replaces the whole log with a leader's snapshot. */
  restore(snapshot: Snapshot): void {
    this.snapshot = snapshot;
    this.base = { index: snapshot.index, term: snapshot.term };
    this.entries = [];
    this.commit = this.handed = this.durable = this.delivered = snapshot.index;
  }

  private replaceFrom(index: number, entries: Entry[]): void {
    this.assertNotCommitted(index);
    this.entries.length = index - this.base.index - 1;
    this.entries.push(...entries);
    this.handed = min(this.handed, index - 1);
    this.durable = min(this.durable, index - 1);
  }

  private assertNotCommitted(index: number): void {
    if (index <= this.commit)
      throw new Error(`entry ${index} conflicts with the leader's log, but the commit index is already ${this.commit}`);
  }
}
