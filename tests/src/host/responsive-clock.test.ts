import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { countStallsDuring, totalStallMs } from '../../../src/host/responsive-clock.js';

describe('the stall counter', () => {
  afterEach(() => {
    jest.spyOn(performance, 'now').mockReturnValue(60_000);
    jest.runOnlyPendingTimers();
    jest.restoreAllMocks();
    jest.useRealTimers();
  });

  it('ticks for as long as work is measured, and stops soon afterwards', async () => {
    jest.useFakeTimers();
    void countStallsDuring(new Promise((resolve) => setTimeout(resolve, 3_000)));
    await jest.advanceTimersByTimeAsync(2_900);
    expect(jest.getTimerCount()).toBe(2);
    await jest.advanceTimersByTimeAsync(200);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('includes a stall both before and after the next tick', () => {
    jest.useFakeTimers();
    const now = jest.spyOn(performance, 'now').mockReturnValue(0);
    const beforeMs = totalStallMs();
    now.mockReturnValue(300);
    // The first 30 ms count as the normal time between two ticks.
    expect(totalStallMs() - beforeMs).toBe(270);
    jest.advanceTimersToNextTimer();
    expect(totalStallMs() - beforeMs).toBe(270);
  });
});
