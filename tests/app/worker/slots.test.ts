import { expect, it } from '@jest/globals';
import { getWorkflowCacheSize, watchHeartbeatMs, watchSlots } from '../../../app/worker/slots.js';

it.each([1, 101, 1_000])('each of %i subjects has a slot of its own to be watched in', (subjects) => {
  expect(watchSlots(subjects).maxConcurrentActivityTaskExecutions).toBeGreaterThan(subjects);
});

it('a few subjects are taken up again within seconds of a death, many beat less often', () => {
  expect([watchHeartbeatMs(1), watchHeartbeatMs(200)]).toEqual([5_000, 12_000]);
});

it('patrol, desk and a ticket of each subject stay in memory, up to a bound', () => {
  expect(getWorkflowCacheSize(200)).toBeGreaterThanOrEqual(600);
  expect(getWorkflowCacheSize(100_000)).toBe(2_000);
});
