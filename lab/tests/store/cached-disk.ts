import { setImmediate as turn } from 'node:timers/promises';
import { type GroupWrite, replay, type StoredGroup } from '../../raft/storage.js';

/** A simulated disk with a write cache. A crash may lose any number of the most recent unsynced writes. */
export class CachedDisk {
  #platter = new Map<string, StoredGroup>();
  #cache: GroupWrite[][] = [];
  #life = 0;

  /** Saves batches in order like the write-ahead log, and syncs if any write in the batch requires it. */
  async save(batch: GroupWrite[]): Promise<void> {
    const life = this.#life;
    this.#cache.push(structuredClone(batch));
    await turn();
    if (life !== this.#life) return;
    if (batch.some(({ ready }) => ready.mustSync)) this.#sync(this.#cache.length);
  }

  /**
   * Simulates a power cut. The unsynced batches reach the disk in order up to a random point, and the rest are lost.
   */
  crash(random: () => number): void {
    this.#life += 1;
    this.#sync(Math.floor(random() * (this.#cache.length + 1)));
    this.#cache = [];
  }

  /** Returns the data that a new process would find. */
  read(): Map<string, StoredGroup> {
    return structuredClone(this.#platter);
  }

  #sync(batches: number): void {
    for (const batch of this.#cache.splice(0, batches)) replay(this.#platter, batch);
  }
}
