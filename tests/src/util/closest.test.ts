import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { editDistance, findClosestMatch } from '../../../src/util/closest.js';

describe('the spelling suggestion', () => {
  it.each([
    ['autonmy', 'autonomy'],
    ['enviroment', 'environment'],
    ['verison', 'version'],
    ['Autonomy', 'autonomy'],
    ['pre-approved', 'preApproved'],
  ])('for %s is %s', (word, expectedMatch) => {
    expect(findClosestMatch(word, ['version', 'environment', 'autonomy', 'preApproved'])).toBe(expectedMatch);
  });

  it('restores a missing prefix', () => {
    expect(findClosestMatch('leader_kill', ['node_kill', 'pd_leader_kill'])).toBe('pd_leader_kill');
  });

  it('is null for a word that is much shorter or longer than every candidate', () => {
    expect(findClosestMatch('xxxxx', ['leader_concentration'])).toBeNull();
    expect(findClosestMatch('x'.repeat(1_000_000), ['version'])).toBeNull();
  });

  it('is null when no word is close', () => {
    expect(findClosestMatch('colour', ['version', 'autonomy'])).toBeNull();
    expect(findClosestMatch('x', [])).toBeNull();
  });
});

describe('the edit distance', () => {
  it('counts a wrong, missing, added or swapped letter as one edit', () => {
    expect(['tikv', 'tkv', 'ttikv', 'tkiv', 'titv'].map((word) => editDistance('tikv', word))).toEqual([0, 1, 1, 1, 1]);
  });

  it('is symmetric, 0 only for equal words, and at most the length of the longer word', () => {
    const word = fc.stringMatching(/^[abc]{0,8}$/);
    fc.assert(
      fc.property(word, word, (a, b) => {
        expect(editDistance(a, b)).toBe(editDistance(b, a));
        expect(editDistance(a, b) === 0).toBe(a === b);
        expect(editDistance(a, b)).toBeLessThanOrEqual(Math.max(a.length, b.length));
        expect(editDistance(a, b)).toBeGreaterThanOrEqual(Math.abs(a.length - b.length));
      }),
    );
  });
});
