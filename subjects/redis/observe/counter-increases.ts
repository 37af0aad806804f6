import type { Counts, RecentCounters } from '../state.js';
import { REFUSALS } from '../state.js';

/**
 * Time windows over which counter increases are measured. Full syncs need a longer window, because each takes a while
 * and repeated syncs are only apparent over time.
 */
export interface CounterWindows {
  readonly countsMs: number;
  readonly syncsMs: number;
}

interface Sample {
  readonly atMs: number;
  readonly counts: Counts;
}

/** Tracks how much one server's counters have increased. The counters reset when its process restarts. */
export function createCounterTracker({ countsMs, syncsMs }: CounterWindows) {
  let samples: readonly Sample[] = [];
  let process = '';
  return (runId: string, { atMs, counts }: Sample): RecentCounters | null => {
    if (runId !== process) samples = [];
    process = runId;
    const before = (ms: number) => (samples.findLast((sample) => sample.atMs <= atMs - ms) ?? samples[0])?.counts;
    const [short, long] = [before(countsMs), before(syncsMs)];
    samples = [...samples.filter((sample) => sample.atMs >= atMs - syncsMs), { atMs, counts }];
    if (!short || !long) return null;
    return {
      ...subtractCounts(short, counts),
      fullSyncs: getIncrease(long.fullSyncs, counts.fullSyncs),
      streamBytes: getIncrease(long.streamBytes, counts.streamBytes),
    };
  };
}

/** Returns a counter's increase. A lower value means that the counter was reset, for example by `CONFIG RESETSTAT`. */
const getIncrease = (before = 0, now = 0): number => (now < before ? now : now - before);

const subtractCounts = (before: Counts, now: Counts): Omit<RecentCounters, 'fullSyncs'> => ({
  evictedKeys: getIncrease(before.evictedKeys, now.evictedKeys),
  rejectedClients: getIncrease(before.rejectedClients, now.rejectedClients),
  authFailures: getIncrease(before.authFailures, now.authFailures),
  writes: getIncrease(before.writes, now.writes),
  refused: Object.fromEntries(
    REFUSALS.map((word) => [word, getIncrease(before.refused[word], now.refused[word])]),
  ) as RecentCounters['refused'],
});
