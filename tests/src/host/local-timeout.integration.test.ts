import { afterEach, expect, it, jest } from '@jest/globals';
import { createLocalHost } from '../../../src/host/local.js';

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

// This test has its own file, because an earlier command would leave the responsive clock running on a real timer.
it('sends SIGTERM at the timeout and SIGKILL after the grace period, and reports the total duration', async () => {
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
  const kill = jest.spyOn(process, 'kill');
  let nowMs = 0;
  const getSignalsAt = (atMs: number) => {
    jest.advanceTimersByTime(atMs - nowMs);
    nowMs = atMs;
    return kill.mock.calls.map(([, signal]) => signal);
  };
  const host = createLocalHost({ name: 'here', path: '/usr/bin:/bin', clock: () => nowMs });
  const outcome = host.run({ command: "trap '' TERM; sleep 60", timeoutMs: 1_000, killAfterMs: 300 });
  const signals = [999, 1_000, 1_299, 1_300].map(getSignalsAt);
  jest.useRealTimers();
  expect(signals).toEqual([[], ['SIGTERM'], ['SIGTERM'], ['SIGTERM', 'SIGKILL']]);
  expect(await outcome).toMatchObject({ timedOut: true, durationMs: 1_300 });
});
