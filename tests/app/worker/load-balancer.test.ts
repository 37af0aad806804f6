import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { createWatchLoadBalancer, type WatchLoadBalancer } from '../../../app/worker/load-balancer.js';
import { until } from '../../support/until.js';

/** Runs `use` with a worker that watches six subjects. `workers` returns the number of workers. */
async function withSixSubjects(
  { workers }: { readonly workers: () => Promise<number> },
  use: (share: WatchLoadBalancer, clock: { now: number }) => Promise<void>,
): Promise<void> {
  const clock = { now: 1_000_000 };
  const share = createWatchLoadBalancer({
    subjects: 6,
    countWorkers: workers,
    onChange: () => {},
    now: () => clock.now,
    everyMs: 1,
  });
  for (const subject of ['a', 'b', 'c', 'd', 'e', 'f']) share.begin(subject);
  const end = new AbortController();
  const running = share.run(end.signal);
  try {
    await use(share, clock);
  } finally {
    end.abort();
    await running;
  }
}

describe("a worker's share of subjects", () => {
  it('shrinks to an even share once the number of workers is stable', () =>
    withSixSubjects({ workers: async () => 3 }, async (share, clock) => {
      await until('some looks', () => (share.isOverloaded() ? undefined : true));
      clock.now += 91_000;
      const ends: (() => void)[] = ['a', 'b', 'c', 'd'].map((subject) => () => share.begin(subject)());
      await until('a watch may end', () => share.isOverloaded() || undefined);
      for (const end of ends) end();
      clock.now += 91_000;
      await until('two of six are its share', () => (share.isOverloaded() ? undefined : true));
      expect(['a', 'b', 'c', 'd', 'e', 'f'].filter((subject) => share.has(subject))).toEqual(['e', 'f']);
    }));

  it('includes every subject while the number of workers is unknown', () =>
    withSixSubjects({ workers: () => Promise.reject(new Error('no answer')) }, async (share, clock) => {
      clock.now += 91_000;
      await sleep(20);
      expect(share.isOverloaded()).toBe(false);
    }));
});
