import { expect, it } from '@jest/globals';
import { summarizeLimiterState } from '../../../subjects/rate-limiter/state/summary.js';
import { buildLimiterState, node } from './states.js';

it.each([
  [5_000, '5000 ms ahead'],
  [-5_000, '5000 ms behind'],
])('describes a clock offset of %d ms as "%s"', (clockAheadMs, text) => {
  const state = buildLimiterState({ nodes: [node('limiter-0', { clockAheadMs })] });
  expect(summarizeLimiterState(state)).toContain(`the clock on limiter-0 is ${text}`);
});
