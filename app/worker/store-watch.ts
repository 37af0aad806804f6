import { setTimeout as pause } from 'node:timers/promises';
import { storeAway, type Trouble } from '../../src/domain/monitor/oversight.js';

export interface StoreWatchOptions {
  /** Where the store is, for people. */
  readonly place: string;
  /** Writes something there, or throws why it cannot be. */
  readonly write: () => Promise<void>;
  readonly now: () => number;
  /** Default 20 s. */
  readonly everyMs?: number;
}

/** Whether the store that workers share takes what they write, as one of them sees it. */
export interface StoreWatch {
  /** `null`: it does, or has not for a moment only. */
  trouble(): Trouble | null;
  /** Tries until it is stopped. */
  run(signal: AbortSignal): Promise<void>;
}

const EVERY_MS = 20_000;
/** A server that is started again is no trouble. */
const AWAY_MS = 30_000;

export function createStoreWatch({ place, write, now, everyMs = EVERY_MS }: StoreWatchOptions): StoreWatch {
  let failingMs: number | null = null;
  let trouble: Trouble | null = null;

  async function look(): Promise<void> {
    const at = now();
    try {
      await write();
      failingMs = trouble = null;
    } catch (error) {
      failingMs ??= at;
      if (now() - failingMs >= AWAY_MS) trouble = storeAway(place, (error as Error).message);
    }
  }

  return {
    trouble: () => trouble,
    async run(signal) {
      while (!signal.aborted) {
        await look();
        await pause(everyMs, undefined, { signal }).catch(() => {});
      }
    },
  };
}
