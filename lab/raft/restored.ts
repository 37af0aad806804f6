import type { Ready } from './member.js';
import type { RaftRestored } from './types.js';

/** The Raft state changes that must be written to disk. */
export type Persistable = Pick<Ready, 'hardState' | 'entries' | 'snapshot' | 'compacted'>;

/**
 * Returns the disk state of a member that has never run. No leader's lease depends on such a member, so it may vote
 * immediately.
 */
export function createEmptyRestored(): RaftRestored {
  return { hardState: { term: 0, vote: null, commit: 0 }, entries: [], snapshot: null };
}

/** Applies the writes in `ready` to `disk` in place. Replaying all writes in order gives the state after a restart. */
export function persist(disk: RaftRestored, ready: Persistable): void {
  if (ready.snapshot) {
    disk.snapshot = ready.snapshot;
    disk.entries = [];
  }
  if (ready.compacted) {
    const { index } = ready.compacted;
    disk.snapshot = ready.compacted;
    disk.entries = disk.entries.filter((entry) => entry.index > index);
  }
  append(disk, ready.entries);
  if (ready.hardState) disk.hardState = ready.hardState;
}

function append(disk: RaftRestored, entries: Persistable['entries']): void {
  const first = entries[0];
  if (!first) return;
  const kept = first.index - 1 - (disk.snapshot?.index ?? 0);
  if (kept < 0 || kept > disk.entries.length) {
    throw new Error(`entry ${first.index} does not follow a log of ${disk.entries.length} entries`);
  }
  disk.entries.length = kept;
  disk.entries.push(...entries);
}
