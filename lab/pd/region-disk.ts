import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Region } from './model.js';

/** Minimum interval between writes of the regions to disk. The next heartbeats restore anything lost in a crash. */
const SAVE_INTERVAL_MS = 3_000;
const FILE = 'regions.json';

/**
 * Persists region metadata on this member's disk, so that regions are known after a cold start before any store
 * reports.
 */
export class RegionDisk {
  readonly #dir: string;
  readonly #regions: () => readonly Region[];
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(options: { readonly dir: string; readonly regions: () => readonly Region[] }) {
    this.#dir = options.dir;
    this.#regions = options.regions;
  }

  /**
   * Loads the saved regions. Returns an empty list if the file is unreadable, in which case heartbeats supply the
   * regions.
   */
  async load(): Promise<Region[]> {
    try {
      return JSON.parse(await readFile(join(this.#dir, FILE), 'utf8')) as Region[];
    } catch {
      return [];
    }
  }

  /** Schedules a save. Call this when a region's range, peers or leader change. */
  scheduleSave(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      void this.#save();
    }, SAVE_INTERVAL_MS);
  }

  /** Flushes pending writes to disk. */
  async close(): Promise<void> {
    const due = this.#timer !== undefined;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (due) await this.#save();
  }

  #save(): Promise<void> {
    this.#writing = this.#writing.then(() => this.#write()).catch(() => undefined);
    return this.#writing;
  }

  async #write(): Promise<void> {
    await mkdir(this.#dir, { recursive: true });
    const path = join(this.#dir, FILE);
    await writeFile(`${path}.new`, JSON.stringify(this.#regions()));
    await rename(`${path}.new`, path);
  }
}
