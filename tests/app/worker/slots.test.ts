import { expect, it } from '@jest/globals';
import { getWorkflowCacheSize, watchHeartbeatMs, watchSlots } from '../../../app/worker/slots.js';

it.each([1, 101, 1_000])('each of %i subjects has a slot of its own to be watched in', (subjects) => {
  expect(watchSlots(subjects).maxConcurrentActivityTaskExecutions).toBeGreaterThan(subjects);
});

it('sends heartbeats less often when there are many subjects', () => {
  expect(watchHeartbeatMs(200)).toBeGreaterThan(watchHeartbeatMs(1));
});

it('patrol, desk and a ticket of each subject stay in memory, up to a bound', () => {
  expect(getWorkflowCacheSize(200)).toBeGreaterThanOrEqual(600);
  expect(getWorkflowCacheSize(100_000)).toBe(getWorkflowCacheSize(1_000_000));
});
