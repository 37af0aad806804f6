import { expect, it } from '@jest/globals';
import { memoize } from '../../../src/domain/memoize.js';

it('computes each result once, until the cache is full', () => {
  const computed: string[] = [];
  const count = memoize((key: string) => computed.push(key), 2);
  expect(['a', 'b', 'a', 'c', 'a'].map(count)).toEqual([1, 2, 1, 3, 4]);
});
