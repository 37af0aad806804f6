import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { newcombeInterval, wilsonInterval } from '../../../../app/eval/scoring/wilson.js';

const rounded = ({ low, high }: { low: number; high: number }) =>
  [low, high].map((rate) => Math.round(1000 * rate) / 1000);

describe('the confidence interval of a rate', () => {
  // Published reference values for the Wilson interval, from Table I of each of Newcombe's two 1998 papers.
  it.each([
    [{ wins: 81, of: 263 }, [0.255, 0.366]],
    [{ wins: 15, of: 148 }, [0.062, 0.16]],
    [{ wins: 0, of: 20 }, [0, 0.161]],
    [{ wins: 1, of: 29 }, [0.006, 0.172]],
  ])('for %j is %j', (share, interval) => {
    expect(rounded(wilsonInterval(share))).toEqual(interval);
  });

  it('can be computed for the difference between two rates', () => {
    expect(rounded(newcombeInterval({ wins: 56, of: 70 }, { wins: 48, of: 80 }))).toEqual([0.052, 0.334]);
  });

  it('contains the rate, and lies between 0 and 1', () => {
    const shares = fc
      .integer({ min: 1, max: 500 })
      .chain((total) => fc.record({ of: fc.constant(total), wins: fc.nat(total) }));
    fc.assert(
      fc.property(shares, (share) => {
        const { low, high } = wilsonInterval(share);
        expect(0 <= low && low <= share.wins / share.of && share.wins / share.of <= high && high <= 1).toBe(true);
      }),
      { seed: 27 },
    );
  });
});
