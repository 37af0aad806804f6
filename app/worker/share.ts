import { setTimeout as pause } from 'node:timers/promises';
import type { WatchShare } from '../../activities/watch.js';

export interface ShareOptions {
  /** Under care, of all workers together. */
  readonly subjects: number;
  /** Workers that take watches now. */
  readonly workers: () => Promise<number>;
  /** A watch of this worker began or ended. */
  readonly onChange: (subject: string, isWatched: boolean) => void;
  readonly now: () => number;
  /** Default 15 s. */
  readonly everyMs?: number;
}

/** The subjects that this worker watches, and whether they are more than its share. */
export interface Share extends WatchShare {
  has(subject: string): boolean;
  /** Compares until it is stopped. */
  run(signal: AbortSignal): Promise<void>;
}

const EVERY_MS = 15_000;
/** A worker that is lost counts for so long, and those who took over from it would give up what they have just got. */
const SETTLED_MS = 90_000;

/**
 * Whoever starts first takes all there is to watch. A worker that has more than its share gives some of it up; who gets them is
 * Temporal's choice, so it may take a few rounds.
 */
export function createShare({ subjects, workers, onChange, now, everyMs = EVERY_MS }: ShareOptions): Share {
  const watched = new Set<string>();
  let tooMany = 0;
  let lastBegunMs = 0;
  return {
    begin(subject) {
      watched.add(subject);
      lastBegunMs = now();
      onChange(subject, true);
      return () => {
        watched.delete(subject);
        onChange(subject, false);
      };
    },
    has: (subject) => watched.has(subject),
    isOneTooMany() {
      if (tooMany <= 0) return false;
      tooMany -= 1;
      return true;
    },
    async run(signal) {
      while (!signal.aborted) {
        const count = await workers().catch(() => 1);
        tooMany = now() - lastBegunMs < SETTLED_MS ? 0 : watched.size - Math.ceil(subjects / Math.max(1, count));
        await pause(everyMs, undefined, { signal }).catch(() => {});
      }
    },
  };
}
