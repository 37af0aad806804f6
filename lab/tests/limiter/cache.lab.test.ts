import { describe, expect, it } from '@jest/globals';
import { createRefusalCache } from '../../limiter/node/cache.js';

describe('the refusal cache', () => {
  it('keeps a refusal until it expires', () => {
    let at = 0;
    const cache = createRefusalCache({ capacity: 2, now: () => at });
    cache.set('a', 100);
    at = 60;
    expect(cache.refusedForMs('a')).toBe(40);
    at = 100;
    expect([cache.refusedForMs('a'), cache.size()]).toEqual([0, 0]);
  });

  it('cannot store a short refusal once it is full of long ones (its known flaw)', () => {
    const cache = createRefusalCache({ capacity: 2, now: () => 0 });
    for (const key of ['a', 'b']) cache.set(key, 86_400_000);
    cache.set('c', 1_000);
    expect([cache.refusedForMs('c'), cache.size()]).toEqual([0, 2]);
    cache.clear();
    cache.set('c', 1_000);
    expect(cache.refusedForMs('c')).toBe(1_000);
  });
});
