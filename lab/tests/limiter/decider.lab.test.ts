import { describe, expect, it } from '@jest/globals';
import { countLately } from '../../limiter/lately.js';
import { createRefusalCache } from '../../limiter/node/cache.js';
import { createDecider } from '../../limiter/node/decider.js';
import { COUNTS } from '../../limiter/node/status.js';

/** Ten calls of one key at once, with a cache that held these refusals a second ago. */
async function tenCalls(kept: readonly (readonly [string, number])[], run: () => Promise<readonly number[]>) {
  let at = 0;
  const now = () => at;
  const cache = createRefusalCache({ capacity: 1, now });
  for (const [key, forMs] of kept) cache.keep(key, forMs);
  at = 1_000;
  const counts = countLately(COUNTS, now);
  const live = () => ({ window: '', limits: { keys: { a: { limit: 5, windowMs: 1_000 } } } }) as never;
  const decide = createDecider({ live, store: { run }, cache, counts, clock: now });
  await Promise.all(Array.from({ length: 10 }, () => decide('a')));
  return counts.sums();
}

describe('calls of a key whose refusal is over', () => {
  it('ask Redis one after the other, until one is refused again', async () => {
    const answers = [[1], [1], [0, 200]];
    expect(await tenCalls([['a', 100]], async () => answers.shift() ?? [])).toMatchObject({
      allowed: 2,
      refused: 8,
      redisCalls: 3,
    });
  });

  it('fail together when Redis does not answer', async () => {
    expect(await tenCalls([['a', 100]], () => Promise.reject(new Error('silent')))).toMatchObject({
      failed: 10,
      redisCalls: 1,
    });
  });

  it('all ask when the cache had no room for it', async () => {
    expect(
      await tenCalls(
        [
          ['blocked', 86_400_000],
          ['a', 100],
        ],
        async () => [0, 200],
      ),
    ).toMatchObject({ refused: 10, redisCalls: 10 });
  });
});
