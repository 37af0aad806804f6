import { describe, expect, it } from '@jest/globals';
import { waitForEviction } from '../../store/eviction.js';
import { createLog } from '../../store/log.js';

interface Case {
  /** Returns the store's leader count, given the number of times that it has notified PD so far (`notifyCount`). */
  readonly leaders: (notifyCount: number) => number;
  readonly listens?: (notifyCount: number) => boolean;
  readonly timeoutMs?: number;
}

async function runEvictionWait({ leaders, listens = () => true, timeoutMs = 60_000 }: Case) {
  const lines: string[] = [];
  let notifyCount = 0;
  await waitForEviction({
    countLeaders: () => leaders(notifyCount),
    notifyPd: async () => {
      notifyCount += 1;
      return listens(notifyCount);
    },
    timeoutMs,
    monotonicMs: () => performance.now(),
    log: createLog({ now: () => new Date(), write: (line) => lines.push(line) }),
  });
  const counts = lines.flatMap((line) => /Waiting for leader eviction.*leaders_count=(\d+)/.exec(line)?.[1] ?? []);
  return { notifyCount, counts, last: lines.at(-1) };
}

describe('a store that is shutting down', () => {
  it('does not wait if it has no leaders', async () => {
    const { notifyCount, last } = await runEvictionWait({ leaders: () => 0 });
    expect(notifyCount).toBe(0);
    expect(last).toContain('All leaders evicted');
  });

  it('notifies PD and waits until its last leader has moved', async () => {
    const { counts, last } = await runEvictionWait({ leaders: (notifyCount) => Math.max(0, 3 - notifyCount) });
    expect(counts).toEqual(['3', '2', '1']);
    expect(last).toContain('All leaders evicted');
  });

  it('exits with leaders if they are not moved in time', async () => {
    const { notifyCount, last } = await runEvictionWait({ leaders: () => 2, timeoutMs: 500 });
    expect(notifyCount).toBeGreaterThan(1);
    expect(last).toContain('Graceful shutdown ends with leaders');
    expect(last).toContain('leaders_count=2');
  });

  it('does not wait for an unresponsive PD, but waits through a PD election', async () => {
    expect((await runEvictionWait({ leaders: () => 2, listens: () => false })).notifyCount).toBe(3);
    const electing = await runEvictionWait({
      leaders: (notifyCount) => (notifyCount < 6 ? 2 : 0),
      listens: (notifyCount) => notifyCount !== 2 && notifyCount !== 3,
    });
    expect(electing.last).toContain('All leaders evicted');
  });
});
