import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { minimise } from '../../../../bench/lab/raft/shrink.js';

describe('minimise', () => {
  it('keeps exactly the required items when each is required independently', () => {
    fc.assert(
      fc.property(fc.uniqueArray(fc.nat(500), { minLength: 1 }), fc.infiniteStream(fc.boolean()), (items, coins) => {
        const needed = items.filter(() => coins.next().value);
        const fails = (some: number[]) => needed.every((item) => some.includes(item));
        expect(minimise({ items, fails, maxRuns: 100_000 }).items).toEqual(needed);
      }),
    );
  });

  it('returns a failing set from which no single item can be removed, for any failure predicate', () => {
    const masks = fc.array(fc.array(fc.nat(12), { maxLength: 4 }), { minLength: 1, maxLength: 4 });
    fc.assert(
      fc.property(masks, (failingSets) => {
        const items = Array.from({ length: 13 }, (_, at) => at);
        const fails = (some: number[]) =>
          failingSets.some((failingSet) => failingSet.every((item) => some.includes(item)));
        const { items: kept } = minimise({ items, fails, maxRuns: 100_000 });
        expect(fails(kept)).toBe(true);
        for (const item of kept) expect(fails(kept.filter((other) => other !== item))).toBe(false);
      }),
    );
  });

  it('stops at the run limit and returns its best result so far', () => {
    const items = Array.from({ length: 100 }, (_, at) => at);
    let callCount = 0;
    const fails = (some: number[]) => {
      callCount += 1;
      return some.includes(7) && some.includes(93);
    };
    const { items: kept, runs } = minimise({ items, fails, maxRuns: 10 });
    expect([callCount, runs]).toEqual([10, 10]);
    expect(kept).toEqual(expect.arrayContaining([7, 93]));
  });
});
