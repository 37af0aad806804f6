import { buildStoreProblem, type SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import { repeat } from '../../src/util/pause.js';

export interface StoreWatchOptions {
  /** Location of the shared store, for use in messages. */
  readonly place: string;
  /** Performs a test write, and throws if it fails. */
  readonly write: () => Promise<void>;
  readonly now: () => number;
  /** Interval between test writes. Defaults to 20 s. */
  readonly everyMs?: number;
}

/** Tracks whether the shared store accepts writes from this worker. */
export interface StoreWatch {
  /** Returns the shared store's current problem, or `null` if the store accepts writes or has failed only briefly. */
  getProblem(): SelfProblem | null;
  run(signal: AbortSignal): Promise<void>;
}

const CHECK_INTERVAL_MS = 20_000;
/** Writes must fail for this long, so that a restart of the storage server raises no alarm. */
const OUTAGE_THRESHOLD_MS = 30_000;

export function createStoreWatch({ place, write, now, everyMs = CHECK_INTERVAL_MS }: StoreWatchOptions): StoreWatch {
  let failingMs: number | null = null;
  let problem: SelfProblem | null = null;

  async function probeStore(): Promise<void> {
    const at = now();
    try {
      await write();
      failingMs = problem = null;
    } catch (error) {
      failingMs ??= at;
      if (now() - failingMs >= OUTAGE_THRESHOLD_MS) problem = buildStoreProblem(place, (error as Error).message);
    }
  }

  return {
    getProblem: () => problem,
    run: (signal) => repeat(everyMs, signal, probeStore),
  };
}
