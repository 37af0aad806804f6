import { describe, expect, it } from '@jest/globals';
import { createRefusalCache } from '../../limiter/node/cache.js';
import { createDecider } from '../../limiter/node/decider.js';
import { LIMITER_COUNTERS } from '../../limiter/node/status.js';
import { createRecentCounters } from '../../limiter/recent-counters.js';

/**
 * Makes ten concurrent rate limit calls for one key and returns the limiter's counters. The refusals in `kept` are
 * added to the cache one second before the calls.
 */
async function makeTenCalls(kept: readonly (readonly [string, number])[], run: () => Promise<readonly number[]>) {
  let at = 0;
  const now = () => at;
  const cache = createRefusalCache({ capacity: 1, now });
  for (const [key, forMs] of kept) cache.set(key, forMs);
  at = 1_000;
  const counts = createRecentCounters(LIMITER_COUNTERS, now);
  const getLiveConfig = () => ({ window: '', limits: { keys: { a: { limit: 5, windowMs: 1_000 } } } }) as never;
  const decide = createDecider({ getLiveConfig, store: { run }, cache, counts, clock: now });
  await Promise.all(Array.from({ length: 10 }, () => decide('a')));
  return counts.sums();
}

describe('calls for a key whose cached refusal has expired', () => {
  it('query Redis one at a time until one is refused again', async () => {
    const answers = [[1], [1], [0, 200]];
    expect(await makeTenCalls([['a', 100]], async () => answers.shift() ?? [])).toMatchObject({
      allowed: 2,
      refused: 8,
      redisCalls: 3,
    });
  });

  it('fail together when Redis is not responding', async () => {
    expect(await makeTenCalls([['a', 100]], () => Promise.reject(new Error('silent')))).toMatchObject({
      failed: 10,
      redisCalls: 1,
    });
  });

  it('all query Redis when the cache had no room for the refusal', async () => {
    expect(
      await makeTenCalls(
        [
          ['blocked', 86_400_000],
          ['a', 100],
        ],
        async () => [0, 200],
      ),
    ).toMatchObject({ refused: 10, redisCalls: 10 });
  });
});
