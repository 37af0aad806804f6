import type { Ready } from '../../../lab/raft/member.js';
import { createEmptyRestored, persist } from '../../../lab/raft/restored.js';
import type { RaftRestored } from '../../../lab/raft/types.js';

/** A simulated disk with a write cache. A crash can lose any number of the most recent unsynced writes. */
export class Disk {
  private readonly platter: RaftRestored;
  private cache: Ready[] = [];

  constructor(platter: RaftRestored = createEmptyRestored()) {
    this.platter = platter;
  }

  write(ready: Ready): void {
    this.cache.push(ready);
  }

  sync(): void {
    for (const ready of this.cache) persist(this.platter, ready);
    this.cache = [];
  }

  /** Simulates a power cut. The first `kept` unsynced writes survive and the rest are lost. */
  crash(kept: number): void {
    for (const ready of this.cache.slice(0, kept)) persist(this.platter, ready);
    this.cache = [];
  }

  get unsynced(): number {
    return this.cache.length;
  }

  read(): RaftRestored {
    const { hardState, entries, snapshot } = this.platter;
    return { hardState, entries: [...entries], snapshot };
  }
}
