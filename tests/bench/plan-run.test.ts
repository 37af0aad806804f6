import { expect, it } from '@jest/globals';
import { listStepsInEffect } from '../../bench/durability/plan-run.js';

it.each([
  ['+1 +2 +3', [1, 2, 3]],
  ['+1 +2 -2', [1]],
  ['+1 +2 -2 -1', []],
  ['+1 +1', null],
  ['+1 +3', null],
  ['+1 +2 -1', null],
  ['+1 +2 -2 -2', null],
  ['+1 -1 +1', null],
])('judges the effects %s', (effects, inEffect) => {
  expect(listStepsInEffect(effects.split(' '))).toEqual(inEffect);
});
