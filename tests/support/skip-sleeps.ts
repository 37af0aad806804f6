import timers from 'node:timers/promises';
import { afterEach, beforeEach, jest } from '@jest/globals';

/**
 * Replaces `performance.now()` with a clock that starts at 0 in each test. A sleep from `node:timers/promises` advances
 * that clock instead of waiting, which Jest's fake timers do not support. Concurrent sleeps add up.
 *
 * The test file must run in Jest's sandbox, and load the code under test with `import()` after this call.
 */
export function withSkippedSleeps(): { nowMs: number } {
  const clock = { nowMs: 0 };
  jest.unstable_mockModule('node:timers/promises', () => ({
    ...timers,
    async setTimeout(delayMs: number) {
      await timers.setImmediate();
      clock.nowMs += delayMs;
    },
  }));
  beforeEach(() => {
    clock.nowMs = 0;
    jest.spyOn(performance, 'now').mockImplementation(() => clock.nowMs);
  });
  afterEach(() => void jest.restoreAllMocks());
  return clock;
}
