import { afterEach, expect, it, jest } from '@jest/globals';
import { DefaultLogger } from '@temporalio/worker/lib/logger.js';
import { NativeLogCollector } from '@temporalio/worker/lib/runtime-logger.js';
import { flushLessOften } from '../../../src/telemetry/temporal.js';

afterEach(() => void jest.useRealTimers());

it("replaces the SDK's log timer, and still writes each line once", () => {
  jest.useFakeTimers();
  const lines: string[] = [];
  const { logger } = new NativeLogCollector(new DefaultLogger('INFO', ({ message }) => lines.push(message)));
  flushLessOften(logger);
  logger.warn('late');
  jest.advanceTimersByTime(900);
  expect(lines).toEqual([]);
  jest.advanceTimersByTime(2_000);
  expect(lines).toEqual(['late']);
  expect(jest.getTimerCount()).toBe(1);
});
