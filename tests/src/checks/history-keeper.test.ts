import { afterEach, expect, it, jest } from '@jest/globals';
import { CheckHistory } from '../../../src/checks/history.js';
import { HistoryKeeper } from '../../../src/checks/history-keeper.js';

afterEach(() => void jest.useRealTimers());

it('holds up only the first sample while the store hangs, and takes the stored past when it arrives', async () => {
  jest.useFakeTimers();
  const reads = [];
  const historyMemory = { read: () => new Promise((resolve) => reads.push(resolve)), async write() {} };
  const history = new CheckHistory();
  const restore = jest.spyOn(history, 'restore');
  const keeper = new HistoryKeeper(history, [], { historyMemory, now: Date.now, warn() {} });
  for (const waitMs of [10_000, 0]) {
    const sample = jest.fn();
    void keeper.load(() => []).then(sample);
    await jest.advanceTimersByTimeAsync(waitMs);
    expect(sample).toHaveBeenCalled();
  }
  expect(reads).toHaveLength(1);
  reads[0]({ atMs: 1, terms: [] });
  await jest.advanceTimersByTimeAsync(0);
  expect(restore).toHaveBeenCalledTimes(1);
});
